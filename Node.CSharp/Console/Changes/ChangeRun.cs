using System.Globalization;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Tasks;
using Kv.Client.Core.Text;

namespace Kv.Node.Console.Changes;

/// <summary>Previews or applies one order. The member keeps nothing in between: it makes the plan again from
/// the revision of the preview, and the cluster applies it only if its keys have not changed since.</summary>
internal sealed class ChangeRun : IDisposable
{
    private const int ListedMax = 500;
    private const int OverwrittenMax = 3;
    private const int PermanentMax = 10;
    private const int IdBytes = 16;
    private const int RevertedListedMax = 20;
    private const int RevertedCountedMax = 10_000;

    /// <summary>A larger change does not fit into a command line.</summary>
    private const int ShownBytesMax = 4_000;

    private readonly LocalLink _link;
    private readonly ChangeOrder _order;
    private readonly CancellationToken _stop;
    private readonly Call _call;
    private readonly ClusterClient _client;
    private readonly ChangeWriter _writer;

    public ChangeRun(LocalLink link, ChangeOrder order, CancellationToken stop)
    {
        (_link, _order, _stop, _call) = (link, order, stop, new Call(stop) { Comment = link.Comment });
        _client = link.NewClient();
        _writer = new(_client, maySplit: false);
    }

    /// <summary>Fails if the cluster would refuse the change.</summary>
    public async Task<ChangePreview> PreviewAsync(long revision, KeyQueries requests)
    {
        if (_order.Action == ChangeAction.Delete)
        {
            var removal = await PlanRemovalAsync(revision);
            var first = removal.Listed.Select(row => Describe(new(row, null), hasValue: false));
            return new(revision, [.. first]) { Deleted = removal.Count, OwnKeys = removal.OwnKeysLeftOut };
        }

        var (change, surprise) = await PlanForReviewAsync(revision);
        var isLarge = await CheckAsync(_writer.Secrets.ForCheck(change));
        var all = change.Differences;
        var isSmall = all.Sum(one => (long)one.Key.Length + (one.After?.Value.Length ?? 0)) <= ShownBytesMax;
        var listed = all.OrderBy(one => one.After is null).ThenBy(one => one.Key, KeyBytes.Order);
        var changed = all.Where(one => one is { Before: not null, After: not null }).ToList();
        var permanent = changed.FindAll(one => one.HadLease && one.After!.Lease == 0);
        return new(revision, [.. listed.Take(ListedMax).Select(one => Describe(one, isSmall))])
        {
            Added = all.Count(one => one.Before is null),
            Changed = changed.Count,
            Deleted = all.Count(one => one.After is null),
            IsLarge = isLarge,
            Skipped = change.ExpiringLeftOut,
            OwnKeys = change.OwnKeysLeftOut,
            SecretsLeftOut = change.SecretsLeftOut,
            Overwritten = [.. changed.Take(OverwrittenMax).Select(one => one.Key)],
            MadePermanent = [.. permanent.Take(PermanentMax).Select(one => one.Key)],
            MadePermanentCount = permanent.Count,
            Surprise = surprise,
            Reverted = _order.Action == ChangeAction.Restore
                ? await FindRevertedAsync(change, revision, requests)
                : null,
        };
    }

    public async Task<ChangeOutcome> ApplyAsync()
    {
        if (_order.Approval is not { Id: { Length: IdBytes } id, Revision: > 0 } approval)
        {
            throw _client.Fail(FailureKind.Refused, RpcCode.InvalidArgument, "the change needs a preview");
        }

        _link.Identity = (id, approval.Revision);
        try
        {
            if (_order.Action != ChangeAction.Delete)
            {
                return await WriteAsync(approval);
            }

            await _writer.RemoveAsync(await PlanRemovalAsync(approval.Revision), _call);
            return new(Conflict: null, IsCertain: true);
        }
        catch (ChangeException conflict) when (conflict.Is(FailureKind.Conflict))
        {
            return new(conflict.Message, _link.RecognizesRepeats);
        }
        catch (ChangeException large) when (large.Is(FailureKind.NeedsLarge))
        {
            var advice = "Change fewer keys at once, or confirm the warning of a new preview.";
            return new($"{large.Message} {advice}", _link.RecognizesRepeats);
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
        hasValue ? one.After?.Value : null)
    {
        SourceRevision = one.After?.ModRevision ?? 0,
        IsSecret = SecretValues.IsReference(one.Before?.Value) || SecretValues.IsReference(one.After?.Value),
    };

    /// <summary>Where the planner refuses a change that the user may not expect, this returns the forced
    /// change with the reason, which the user then has to confirm.</summary>
    private async Task<(KeyChange Change, string? Surprise)> PlanForReviewAsync(long revision)
    {
        string surprise;
        try
        {
            return (await PlanAsync(revision, isForced: false), null);
        }
        catch (ChangeException refusal)
            when (refusal.Is(FailureKind.NeedsForce) || refusal.Is(FailureKind.NeedsTakeover))
        {
            surprise = refusal.Message;
        }
        catch (ChangeException empty)
            when (_order.Action == ChangeAction.Restore && empty.Is(FailureKind.KeyNotFound))
        {
            surprise = $"There were no keys here at revision {_order.Revision}, so this only deletes keys.";
        }

        _link.ForgetReads();
        return (await PlanAsync(revision, isForced: true), surprise);
    }

    private async Task<RevertedChanges> FindRevertedAsync(
        KeyChange change, long revision, KeyQueries requests)
    {
        HashSet<string> written = [.. change.Differences.Select(one => KvText.Decode(one.Key))];
        var history = requests.HistoryOf(key => written.Contains(KvText.Decode(key.ToArray())));
        var range = ReadFolder();
        var query = new HistoryQuery
        {
            Key = range.Key,
            RangeEnd = range.RangeEnd!,
            After = _order.Revision,
            UpTo = revision,
            Limit = RevertedCountedMax,
        };
        var found = await history.ListAsync(query, _stop);
        var authors = found.Changes.Where(one => one.User != "").DistinctBy(one => (one.User, one.Principal));
        return new(
            [.. found.Changes.Take(RevertedListedMax)], [.. authors], found.Changes.Count, found.Next == 0);
    }

    /// <summary>Returns whether the cluster takes the change only as a large one.</summary>
    private async Task<bool> CheckAsync(KeyChange change)
    {
        try
        {
            await _writer.CheckAsync(change, _call);
            return false;
        }
        catch (ChangeException large) when (large.Is(FailureKind.NeedsLarge))
        {
            await _writer.CheckAsync(change with { AllowsLarge = true }, _call);
            return true;
        }
    }

    private async Task<ChangeOutcome> WriteAsync(Approval approval)
    {
        var change = await PlanAsync(approval.Revision, approval.IsForced);
        // Leases have no history, so they are the only input that can differ from the preview.
        if (change.Differences.Count != approval.Count)
        {
            return new("A lease of these keys has ended in the meantime.", IsCertain: false);
        }

        await _writer.Secrets.StoreAsync(new SecretClient(_client, _call), change);
        await _writer.WriteAsync(approval.AllowLarge ? change with { AllowsLarge = true } : change, _call);
        return new(Conflict: null, IsCertain: true);
    }

    private Task<KeyRemoval> PlanRemovalAsync(long revision)
    {
        _link.LimitsReads = false;
        var intent = new RemoveIntent(KeyRanges.OfPrefix(Required(_order.Key))) { IsReviewed = true };
        return new ChangePlanner(_client, _call, revision).PlanRemovalAsync(intent);
    }

    private async Task<KeyChange> PlanAsync(long revision, bool isForced)
    {
        if (_order.Action != ChangeAction.Write)
        {
            return await new ChangePlanner(_client, _call, revision).PlanAsync(ReadIntent(isForced));
        }

        var key = Required(_order.Key);
        var before = new KeyValue { Key = key, ModRevision = _order.ModRevision };
        var after = _order.Value switch
        {
            null => null,
            var earlier when _order.IsEarlierValue => new KeyValue { Key = key, Value = earlier },
            var typed => RowOf(key, typed, _order.SecretType),
        };
        after?.Lease = _order.Lease;
        // The editor writes what an ordinary put could write.
        return new([new(before, after)]) { AllowsLarge = true };
    }

    private Intent ReadIntent(bool isForced) => _order.Action switch
    {
        ChangeAction.Copy => ReadTransfer(isMove: false) with { SourceRevision = _order.Revision },
        ChangeAction.Rename => ReadTransfer(isMove: true),
        ChangeAction.Restore => new RestoreIntent(ReadFolder(), ReadRevision())
        {
            MayBeEmpty = isForced,
            Secrets = _order.IncludesSecrets switch
            {
                true => SecretChoice.Include,
                false => SecretChoice.Exclude,
                null => SecretChoice.None,
            },
        },
        ChangeAction.Undo => new UndoIntent(ReadRevision(), ReadFolder()) { IsForced = isForced },
        ChangeAction.Import => new ImportIntent(ReadRows())
        {
            KeepsExisting = _order.KeepsExisting,
            TakesOverExpiring = isForced,
        },
        _ => throw Invalid("unknown action"),
    };

    private RangeRequest ReadFolder() =>
        KeyRanges.OfPrefix(_order.Key ?? throw Invalid("a key is missing"));

    private long ReadRevision() =>
        _order.Revision > 0 ? _order.Revision : throw Invalid("a revision is missing");

    /// <summary>The user sees the overwritten keys in the preview.</summary>
    private TransferIntent ReadTransfer(bool isMove)
    {
        var renaming = new Renaming(Required(_order.Key), Required(_order.Target), _order.IsFolder);
        return new([renaming], isMove) { MayReplace = true };
    }

    private List<KeyValue> ReadRows()
    {
        var rows = (_order.Rows ?? [])
            .Select(row => RowOf(Required(row?.Key), row!.Value ?? [], row.SecretType)).ToList();
        var bytes = rows.Sum(row => (long)row.Key.Length + row.Value.Length);
        return KeyChange.ExceededLimit(rows.Count, bytes) is { } limit
            ? throw ChangeCall.TooLarge(_client, limit)
            : [.. rows.OrderBy(row => row.Key, KeyBytes.Order)];
    }

    private byte[] Required(byte[]? key) => key is { Length: > 0 } ? key : throw Invalid("a key is missing");

    private Exception Invalid(string message) =>
        _client.Fail(FailureKind.Refused, RpcCode.InvalidArgument, message);

    /// <param name="secretType">Null for a plain value.</param>
    private KeyValue RowOf(byte[] key, byte[] value, string? secretType)
    {
        if (secretType is not null)
        {
            return _writer.Secrets.RowOf(new() { Key = key, Value = value, Type = secretType });
        }

        if (SecretValues.IsReference(value))
        {
            var refusal = SecretValues.ReferenceRefusal(key);
            throw new ChangeException(new(FailureKind.Invalid, RpcCode.InvalidArgument, refusal));
        }

        return new() { Key = key, Value = value };
    }
}
