using Kv.Client.Core;
using Kv.Client.Core.Messages;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Console.Changes;

/// <summary>Requests the next keys of an export.</summary>
/// <param name="RangeEnd">Null for a single key.</param>
/// <param name="Revision">0 for the newest.</param>
internal sealed record ExportOrder(byte[]? Key, byte[]? RangeEnd, long Revision, bool KeysOnly);

/// <param name="Value">For a secret, only its reference. The browser reads the text if the user chooses to
/// include it.</param>
internal sealed record ExportedKey(byte[] Key, byte[] Value, bool IsSecret);

/// <summary>Some keys of an export, which never contains Kv's own keys.</summary>
/// <param name="LeftOut">The number of those keys that this page leaves out.</param>
/// <param name="Next">The key at which the next page starts; null after the last page.</param>
internal sealed record ExportPage(long Revision, IReadOnlyList<ExportedKey> Keys, int LeftOut, byte[]? Next)
{
    private const int KeysMin = 5_000;
    private const int BytesMin = 1 << 20;

    /// <param name="store">Shows which keys are secrets, since a read of only keys does not.</param>
    public static async Task<ExportPage> ReadAsync(
        ClusterClient client, ReplicatedStore store, ExportOrder order, Call call)
    {
        var pager = new RangePager(client, new()
        {
            Key = order.Key ?? [],
            RangeEnd = order.RangeEnd,
            Revision = order.Revision,
            KeysOnly = order.KeysOnly,
        });
        List<KeyValue> rows = [];
        long bytes = 0;
        while (rows.Count < KeysMin && bytes < BytesMin
            && await OwnKeys.ReadPageAsync(client, pager, call) is { } page)
        {
            rows.AddRange(page);
            bytes += page.Sum(row => (long)row.Key.Length + row.Value.Length);
        }

        var keys = rows.Where(row => !OwnKeys.Contains(row))
            .Select(row => new ExportedKey(row.Key, row.Value, IsSecret(row))).ToList();
        return new(pager.Revision, keys, rows.Count - keys.Count, pager.IsDone ? null : [.. rows[^1].Key, 0]);

        bool IsSecret(KeyValue row) => order.KeysOnly
            ? RowFacts.HasSecret(store.State.Get(row.Key, pager.Revision))
            : SecretValues.IsReference(row.Value);
    }
}
