using Kv.Client.Core.Calls;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Console.Changes;

/// <summary>Requests the next keys of an export.</summary>
/// <param name="RangeEnd">Null for a single key.</param>
/// <param name="Revision">0 for the newest.</param>
/// <param name="KeysOnly">Requests the names of the keys instead of the lines of the file.</param>
/// <param name="Folder">The prefix of the whole export, for the header.</param>
/// <param name="Saved">The number of keys in the earlier pages, for the footer.</param>
internal sealed record ExportOrder(
    byte[]? Key, byte[]? RangeEnd, long Revision, bool KeysOnly, byte[]? Folder, bool IncludesSecrets,
    long Saved);

internal sealed record ExportedKey(byte[] Key, bool IsSecret);

/// <summary>Lines of the file. It begins with the header of the first page, and ends with the footer of the
/// last.</summary>
/// <param name="Saved">The number of keys in this page and the earlier ones.</param>
internal sealed record ExportText(string Header, string Lines, string Footer, long Saved);

/// <summary>Some keys of an export, which never contains Kv's own keys.</summary>
/// <param name="LeftOut">The number of those keys that this page leaves out.</param>
/// <param name="Next">The key at which the next page starts; null after the last page.</param>
internal sealed record ExportPage(long Revision, IReadOnlyList<ExportedKey> Keys, int LeftOut, byte[]? Next)
{
    private const int KeysMin = 5_000;
    private const int BytesMin = 1 << 20;

    /// <summary>A row does not show how large its secret is.</summary>
    private const int SecretsMax = 100;

    /// <summary>Null if the order requests only keys.</summary>
    public ExportText? Text { get; init; }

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

        var isDone = pager.IsDone;
        if (order.IncludesSecrets && rows.Where(IsSecret).ElementAtOrDefault(SecretsMax) is { } excess)
        {
            (rows, isDone) = (rows[..rows.IndexOf(excess)], false);
        }

        var selected = rows.FindAll(row => !OwnKeys.Contains(row));
        byte[]? next = isDone ? null : [.. rows[^1].Key, 0];
        var result = new ExportPage(pager.Revision, [], rows.Count - selected.Count, next);
        if (order.KeysOnly)
        {
            return result with { Keys = selected.ConvertAll(row => new ExportedKey(row.Key, IsSecret(row))) };
        }

        selected.RemoveAll(row => IsSecret(row) && !order.IncludesSecrets);
        var secrets = await new SecretClient(client, call).RevealAsync(selected);
        return result with { Text = Format(order, pager.Revision, selected, secrets) };

        bool IsSecret(KeyValue row) => order.KeysOnly
            ? RowFacts.HasSecret(store.State.Get(row.Key, pager.Revision))
            : SecretValues.IsReference(row.Value);
    }

    private static ExportText Format(
        ExportOrder order, long revision, List<KeyValue> rows, Dictionary<string, StoredSecret> secrets)
    {
        var file = new ConsoleExportFile();
        var lines = rows.Select(row => secrets.TryGetValue(KvText.Decode(row.Key), out var secret)
            ? new ExportRow(row.Key, secret.Value, secret.Type)
            : new ExportRow(row.Key, row.Value, null));
        var saved = order.Saved + rows.Count;
        return new(
            file.Header(revision, order.Folder) + "\n",
            string.Concat(lines.Select(row => file.Line(row) + "\n")),
            ExportFormat.Footer(saved) + "\n",
            saved);
    }
}
