using System.Globalization;
using Kv.Client.Core;
using Kv.Client.Core.Messages;

namespace Kv.Node.Console.Changes;

/// <summary>Previews or applies one order. The member keeps nothing in between: it makes the plan again from
/// the revision of the preview, and the cluster applies it only if its keys have not changed since.</summary>
internal sealed class ChangeRun : IDisposable
{
    private const int ListedMax = 500;
    private const int OverwrittenMax = 3;
    private const int IdBytes = 16;

    /// <summary>A larger change does not fit into a command line.</summary>
    private const int ShownBytesMax = 4_000;

    private readonly LocalLink _link;
    private readonly ChangeOrder _order;
    private readonly Call _call;
    private readonly ClusterClient _client;
    private readonly ChangePlanner _planner;
    private readonly ChangeWriter _writer;

    public ChangeRun(LocalLink link, ChangeOrder order, CancellationToken stop)
    {
        (_link, _order, _call) = (link, order, stop);
        var options = new CoreOptions(
            [LocalLink.Address], _ => link, failure => new ChangeException(failure), new SystemRuntime());
        _client = new(options with { IsCommand = true });
        _planner = new(_client, link, order, _call);
        _writer = new(_client, maySplit: false);
    }

    /// <summary>Fails if the cluster would refuse the change.</summary>
    public async Task<ChangePreview> PreviewAsync(long revision)
    {
        _link.NewestRevision = revision;
        if (_order.Action == ChangeAction.Delete)
        {
            var first = _planner.Folder with { KeysOnly = true, Limit = ListedMax };
            var found = await _client.SendAsync(first, _call);
            return new(revision, [.. found.Kvs.Select(row => Describe(new(row, null), hasValue: false))])
            {
                Deleted = found.Count,
            };
        }

        var change = await _planner.PlanAsync();
        await _writer.CheckAsync(change, _call);
        var all = change.Differences;
        var isSmall = all.Sum(one => (long)one.Key.Length + (one.After?.Value.Length ?? 0)) <= ShownBytesMax;
        var listed = all.OrderBy(one => one.After is null).ThenBy(one => one.Key, KeyBytes.Order);
        var changed = all.Where(one => one is { Before: not null, After: not null }).ToList();
        return new(revision, [.. listed.Take(ListedMax).Select(one => Describe(one, isSmall))])
        {
            Added = all.Count(one => one.Before is null),
            Changed = changed.Count,
            Deleted = all.Count(one => one.After is null),
            Skipped = _planner.Skipped,
            Claims = _planner.Claims,
            Overwritten = [.. changed.Take(OverwrittenMax).Select(one => one.Key)],
        };
    }

    public async Task<ChangeOutcome> ApplyAsync()
    {
        if (_order.Approval is not { Id: { Length: IdBytes } id, Revision: > 0 } approval)
        {
            throw _client.Fail(FailureKind.Refused, RpcCode.InvalidArgument, "the change needs a preview");
        }

        _link.NewestRevision = approval.Revision;
        _link.Identity = (id, approval.Revision);
        try
        {
            return await (_order.Action == ChangeAction.Delete ? DeleteAsync() : WriteAsync(approval));
        }
        catch (ChangeException conflict) when (conflict.Is(FailureKind.Conflict))
        {
            return new(conflict.Message, _link.RecognizesRepeats);
        }
        catch (ChangeException compacted) when (compacted.Is(FailureKind.Compacted))
        {
            return new("The history has been compacted since the preview.", IsCertain: false);
        }
    }

    public void Dispose() => _client.Dispose();

    private static PlannedKey Describe(Difference one, bool hasValue) => new(
        one.Key,
        one.Before?.ModRevision ?? 0,
        IsDeleted: one.After is null,
        (one.After?.Lease ?? 0).ToString(CultureInfo.InvariantCulture),
        hasValue ? one.After?.Value : null);

    private async Task<ChangeOutcome> WriteAsync(Approval approval)
    {
        var change = await _planner.PlanAsync();
        // Leases have no history, so they are the only input that can differ from the preview.
        if (change.Differences.Count != approval.Count)
        {
            return new("A lease of these keys has ended in the meantime.", IsCertain: false);
        }

        // After a conflict, the writer reads the present keys in order to name those that have changed.
        _link.NewestRevision = long.MaxValue;
        await _writer.WriteAsync(change, _call);
        return new(Conflict: null, IsCertain: true);
    }

    /// <summary>One operation deletes the range, so a folder of any size fits into one revision.</summary>
    private async Task<ChangeOutcome> DeleteAsync()
    {
        var guarded = await _planner.GuardAsync(new([]));
        var keys = guarded.Scope!.Value.Keys;
        var txn = new TxnRequest
        {
            Compare = guarded.ToTransaction().Compare,
            Success = [new() { DeleteRange = new() { Key = keys.Key, RangeEnd = keys.RangeEnd } }],
        };
        var response = await new ChangeCall(_client).SendAsync(new() { Txn = txn, Counts = [keys] }, _call);
        return new(
            response.Succeeded ? null : "Keys in this folder have changed in the meantime.",
            _link.RecognizesRepeats);
    }
}
