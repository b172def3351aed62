using Kv.Client.Core;
using Kv.Client.Core.Messages;

namespace Kv.Node.Console.Changes;

/// <summary>Finds the differences that an order causes at one revision, with the rules of the client
/// core.</summary>
internal sealed class ChangePlanner(ClusterClient client, LocalLink link, ChangeOrder order, Call call)
{
    /// <inheritdoc cref="ChangePreview.Skipped"/>
    public int Skipped { get; private set; }

    /// <inheritdoc cref="ChangePreview.Claims"/>
    public int Claims { get; private set; }

    public RangeRequest Folder => KeyBytes.PrefixRange(Required(order.Key));

    public async Task<KeyChange> PlanAsync() => order.Action switch
    {
        ChangeAction.Write => PlanWrite(),
        ChangeAction.Copy when order.Revision > 0 => await PlanCopyOfPastAsync(),
        ChangeAction.Copy => await PlanTransferAsync(isMove: false),
        ChangeAction.Rename when order.IsFolder => await GuardAsync(await PlanTransferAsync(isMove: true)),
        ChangeAction.Rename => await PlanTransferAsync(isMove: true),
        ChangeAction.Restore => await GuardAsync(await PlanRestoreAsync()),
        ChangeAction.Import => await PlanImportAsync(),
        _ => throw Invalid("unknown action"),
    };

    /// <summary>Adds the condition that no other key of the folder has changed either.</summary>
    public async Task<KeyChange> GuardAsync(KeyChange change)
    {
        var count = (await client.SendAsync(Folder with { CountOnly = true }, call)).Count;
        return change with { Scope = (new(Folder.Key, Folder.RangeEnd!, count), link.NewestRevision) };
    }

    private KeyChange PlanWrite()
    {
        var key = Required(order.Key);
        var before = new KeyValue { Key = key, ModRevision = order.ModRevision };
        var after = order.Value is { } value
            ? new KeyValue { Key = key, Value = value, Lease = order.Lease }
            : null;
        return new([new(before, after)]);
    }

    private async Task<KeyChange> PlanTransferAsync(bool isMove)
    {
        // The user sees the overwritten keys in the preview.
        var transfer = new KeyTransfer(client, isMove, mayReplace: true);
        var renaming = new Renaming(Required(order.Key), Required(order.Target), order.IsFolder);
        var change = await transfer.PlanAsync([renaming], call);
        Claims = transfer.Claims.Count;
        return change;
    }

    /// <summary>Leaves out expiring keys, because the lease of a past value may have ended.</summary>
    private async Task<KeyChange> PlanCopyOfPastAsync()
    {
        var present = link.NewestRevision;
        link.NewestRevision = order.Revision;
        var past = await PlanTransferAsync(isMove: false);
        link.NewestRevision = present;
        var rows = past.Differences.Select(one => one.After!).ToList();
        Skipped = rows.RemoveAll(row => row.Lease != 0);
        return new(await CompareAsync(rows));
    }

    private async Task<KeyChange> PlanRestoreAsync()
    {
        var pager = new RangePager(client, Folder with { Revision = order.Revision });
        var earlier = await pager.ReadAllAsync(call);
        if (earlier.Count == 0)
        {
            throw Invalid($"the folder had no keys at revision {order.Revision}");
        }

        (var differences, Skipped) = await KeyRestore.CompareAsync(client, Folder, earlier, call);
        return new(differences);
    }

    /// <summary>Existing keys keep their leases, because a file has none.</summary>
    private async Task<KeyChange> PlanImportAsync()
    {
        var rows = (order.Rows ?? [])
            .Select(row => new KeyValue { Key = Required(row?.Key), Value = row!.Value ?? [] });
        var differences = await CompareAsync([.. rows]);
        differences.ForEach(one => one.After!.Lease = one.Before?.Lease ?? 0);
        return new(differences.FindAll(one => one.Before is null || !order.KeepsExisting));
    }

    /// <summary>Pairs new rows with the keys that they replace.</summary>
    private async Task<List<Difference>> CompareAsync(List<KeyValue> rows)
    {
        var bytes = rows.Sum(row => (long)row.Key.Length + row.Value.Length);
        if (KeyChange.ExceededLimit(rows.Count, bytes) is { } limit)
        {
            throw ChangeCall.TooLarge(client, limit);
        }

        var ranges = rows.Select(row => new RangeRequest { Key = row.Key, KeysOnly = true });
        var stored = await new KeyReader(client, call).ReadAsync(ranges);
        return [.. Difference.Pairs(stored, rows.OrderBy(row => row.Key, KeyBytes.Order))];
    }

    private byte[] Required(byte[]? key) => key is { Length: > 0 } ? key : throw Invalid("a key is missing");

    private Exception Invalid(string message) =>
        client.Fail(FailureKind.Refused, RpcCode.InvalidArgument, message);
}
