using System.Runtime.CompilerServices;
using Kv.Client.Core.Messages;

namespace Kv.Client;

/// <summary>Runs one change of many keys for <see cref="KvClient"/>. Each method returns the
/// changes.</summary>
internal sealed class PrefixChanges(ClusterClient client, KvChangeOptions? options, CancellationToken stop)
{
    private readonly ChangeWriter _writer = new(client, maySplit: options is { IsNonAtomic: true });
    private readonly Call _call = new(stop) { Comment = options?.Comment };

    public static async IAsyncEnumerable<KvChangeSet> ListAsync(
        ClusterClient client, string prefix, [EnumeratorCancellation] CancellationToken stop)
    {
        var range = KeyBytes.PrefixRange(Ranges.Encode(prefix));
        var list = new ChangeList(client, new() { Key = range.Key, RangeEnd = range.RangeEnd });
        while (await list.NextAsync(stop).ConfigureAwait(false) is { } changes)
        {
            foreach (var change in changes)
            {
                yield return new(prefix, KvRevision.Of(change), [.. KvChange.Of(change)]);
            }
        }
    }

    public Task<IReadOnlyList<KvChange>> TransferAsync(string source, string destination, bool isMove)
    {
        Renaming[] renamings = [new(Folder(source), Folder(destination), IsPrefix: true)];
        var transfer = new KeyTransfer(client, isMove, mayReplace: options is { Overwrite: true })
        {
            MaySplit = options is { IsNonAtomic: true },
        };
        return WriteAsync(() => transfer.PlanAsync(renamings, _call));
    }

    public Task<IReadOnlyList<KvChange>> SyncAsync(string prefix, IReadOnlyDictionary<string, KvValue> values)
    {
        var start = Folder(prefix);
        ArgumentOutOfRangeException.ThrowIfZero(values.Count, nameof(values));
        List<KeyValue> wanted =
        [
            .. values.Select(
                one => new KeyValue { Key = Ranges.Key(prefix + one.Key), Value = one.Value.Wire })
                .OrderBy(row => row.Key, KeyBytes.Order),
        ];
        return WriteAsync(async () =>
        {
            var stored = await new KeyReader(client, _call).ReadAsync(KeyBytes.PrefixRange(start))
                .ConfigureAwait(false);
            return new([.. Difference.Pairs(stored, wanted).Where(one => one.ChangesValue && !one.HadLease)]);
        });
    }

    public Task<IReadOnlyList<KvChange>> RestoreAsync(string prefix, long revision)
    {
        var range = KeyBytes.PrefixRange(Folder(prefix));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(revision);
        return WriteAsync(async () =>
        {
            var earlier = await new RangePager(client, range with { Revision = revision }).ReadAllAsync(_call)
                .ConfigureAwait(false);
            if (earlier.Count == 0)
            {
                var message = $"there were no keys with the prefix '{prefix}' at revision {revision}";
                throw client.Fail(FailureKind.KeyNotFound, RpcCode.NotFound, message);
            }

            var compared = await KeyRestore.CompareAsync(client, range, earlier, _call).ConfigureAwait(false);
            return new(compared.Differences);
        });
    }

    public Task<IReadOnlyList<KvChange>> UndoAsync(KvChangeSet change) =>
        WriteAsync(() => KeyRestore.PlanUndoAsync(client, change.Record.Revision, _call));

    /// <summary>The prefix "app" would also change the keys of "app-billing/".</summary>
    private static byte[] Folder(
        string prefix, [CallerArgumentExpression(nameof(prefix))] string? name = null)
    {
        var bytes = Ranges.Key(prefix, name);
        return char.IsLetterOrDigit(prefix[^1])
            ? throw new ArgumentException($"the prefix must end in a separator, as in '{prefix}/'", name)
            : bytes;
    }

    private async Task<IReadOnlyList<KvChange>> WriteAsync(Func<Task<KeyChange>> plan)
    {
        try
        {
            return (await _writer.WriteAsync(plan, _call).ConfigureAwait(false)).ConvertAll(Describe);
        }
        catch (KvException problem) when (_writer.Progress is { } progress)
        {
            throw new KvPartialChangeException($"{progress} {problem.Message}", problem);
        }

        KvChange Describe(Difference written) => new(
            KvText.Decode(written.Key),
            written.After is { } row ? new(row) : null,
            written.After?.ModRevision ?? _writer.Revision);
    }
}
