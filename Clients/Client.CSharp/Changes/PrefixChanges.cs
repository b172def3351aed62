using System.Runtime.CompilerServices;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Tasks;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>Runs one change of many keys for <see cref="KvClient"/>. Each method returns the
/// changes.</summary>
internal sealed class PrefixChanges(ClusterClient client, KvChangeOptions? options, CancellationToken stop)
{
    private readonly ChangeWriter _writer = new(client, maySplit: options is { IsNonAtomic: true })
    {
        AllowsLarge = options is { AllowLarge: true },
    };

    private readonly Call _call = new(stop) { Comment = options?.Comment, Command = new() };

    public static async IAsyncEnumerable<KvChangeSet> ListAsync(
        ClusterClient client, string prefix, [EnumeratorCancellation] CancellationToken stop)
    {
        var range = KeyRanges.OfPrefix(Ranges.Encode(prefix));
        var list = new ChangeList(client, new() { Key = range.Key, RangeEnd = range.RangeEnd });
        while (await list.NextAsync(stop).ConfigureAwait(false) is { } changes)
        {
            foreach (var change in changes)
            {
                yield return new(prefix, KvRevision.Of(change), [.. KvChange.Of(change)]);
            }
        }
    }

    public static async Task<long> DeleteAsync(ClusterClient client, string prefix, CancellationToken stop)
    {
        var (writer, call) = (new ChangeWriter(client, maySplit: true), new Call(stop) { Command = new() });
        var intent = new RemoveIntent(KeyRanges.OfPrefix(Ranges.Key(prefix)));
        var removal = await writer.PlanRemovalAsync(intent, call).ConfigureAwait(false);
        return (await writer.RemoveAsync(removal, call).ConfigureAwait(false)).Deleted;
    }

    public Task<IReadOnlyList<KvChange>> TransferAsync(string source, string destination, bool isMove) =>
        WriteAsync(new TransferIntent([new(Folder(source), Folder(destination), IsPrefix: true)], isMove)
        {
            MayReplace = options is { Overwrite: true },
            MaySplit = options is { IsNonAtomic: true },
        });

    public Task<IReadOnlyList<KvChange>> SyncAsync(string prefix, IReadOnlyDictionary<string, KvValue> values)
    {
        var folder = Folder(prefix);
        ArgumentOutOfRangeException.ThrowIfZero(values.Count, nameof(values));
        var rows = values
            .Select(one => (Key: prefix + one.Key, one.Value))
            .Select(one => new KeyValue { Key = Ranges.Key(one.Key), Value = one.Value.PlainFor(one.Key) })
            .OrderBy(row => row.Key, KeyBytes.Order);
        return WriteAsync(new SyncIntent([.. rows])
        {
            Folder = folder,
            Deletes = true,
            TakesOverExpiring = options is { OverwriteExpiring: true },
        });
    }

    public Task<IReadOnlyList<KvChange>> RestoreAsync(string prefix, long revision)
    {
        var range = KeyRanges.OfPrefix(Folder(prefix));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(revision);
        var secrets = options switch
        {
            { IncludeSecrets: true, ExcludeSecrets: true } =>
                throw new ArgumentException("IncludeSecrets and ExcludeSecrets cannot be used together"),
            { IncludeSecrets: true } => SecretChoice.Include,
            { ExcludeSecrets: true } => SecretChoice.Exclude,
            _ => SecretChoice.None,
        };
        return WriteAsync(new RestoreIntent(range, revision) { Secrets = secrets });
    }

    public Task<IReadOnlyList<KvChange>> UndoAsync(KvChangeSet change) =>
        WriteAsync(new UndoIntent(change.Record.Revision, KeyRanges.OfPrefix(Ranges.Encode(change.Prefix)))
        {
            IsForced = options is { Force: true },
        });

    /// <summary>The prefix "app" would also change the keys of "app-billing/".</summary>
    private static byte[] Folder(
        string prefix, [CallerArgumentExpression(nameof(prefix))] string? name = null)
    {
        var bytes = Ranges.Key(prefix, name);
        if (Selection.IsFolderName(prefix) || prefix.EndsWith('*'))
        {
            var folder = prefix.TrimEnd('*', '/');
            throw new ArgumentException($"the prefix must end in a separator, as in '{folder}/'", name);
        }

        return bytes;
    }

    private async Task<IReadOnlyList<KvChange>> WriteAsync(Intent intent)
    {
        try
        {
            return (await _writer.WriteAsync(intent, _call).ConfigureAwait(false)).ConvertAll(Describe);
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
