// Copies and moves keys in one transaction. It succeeds only if the sources have not changed since they were read and, without
// overwriting, the destinations do not exist. Claims on locks and elections stay where they are.

using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

internal sealed class KeyTransfer(KvClient client, IReadOnlyList<(byte[] From, byte[] To)> pairs, bool isMove, bool mayReplace)
{
    /// <summary>The number of keys that fit in one transaction with etcd's default limit.</summary>
    public const int PairsMax = 32;

    private const int AttemptsMax = 5;

    private (KeyValue Row, byte[] To)[]? _sources;

    public static KvConflictException Exists(KeyValue row, string? reason = null) => new(
        $"The key '{KvText.Decode(row.Key)}' already exists. "
        + (reason ?? "Nothing was written. Use -Force to overwrite it."),
        new KvKey(row, ValueForm.Text));

    /// <summary>Reads the sources, and returns false if all of them are claims.</summary>
    /// <exception cref="KvNotFoundException">A source does not exist.</exception>
    public async Task<bool> ReadAsync(KvCall call)
    {
        var answer = await client.ReadTxnAsync([.. pairs.Select(static p => Read(p.From))], call).ConfigureAwait(false);
        var rows = answer.Responses.Select(
            (read, i) => read.Range?.Kvs.FirstOrDefault() ?? throw KeyAdvice.NotFound(pairs[i].From));
        var sources = rows.Select((row, i) => (Row: row, pairs[i].To));
        _sources = [.. sources.Where(static source => !LockKeys.IsClaim(source.Row))];
        return _sources.Length > 0;
    }

    /// <summary>Writes the keys, which it reads unless they were read before, and returns the keys at the
    /// destinations.</summary>
    /// <exception cref="KvConflictException">A destination exists, or a source keeps changing.</exception>
    /// <exception cref="KvNotFoundException">A source no longer exists.</exception>
    public async Task<KeyValue[]> WriteAsync(KvCall call)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (_sources is null)
            {
                await ReadAsync(call).ConfigureAwait(false);
            }

            if (_sources is not { Length: > 0 } sources)
            {
                return [];
            }

            var answer = await client.TxnAsync(Request(sources), call).ConfigureAwait(false);
            if (answer.Succeeded)
            {
                var reads = answer.Responses.Skip(answer.Responses.Length - sources.Length);
                return [.. reads.Select(static r => r.Range!.Kvs[0])];
            }

            if (!mayReplace && answer.Responses.Select(static r => r.Range?.Kvs.FirstOrDefault()).FirstOrDefault(static r => r is not null) is { } there)
            {
                throw Exists(there);
            }

            _sources = null;
        }

        throw new KvConflictException($"The key '{KvText.Decode(pairs[0].From)}' kept changing while it was being copied. Nothing was written.", null);
    }

    private static RequestOp Read(byte[] key) => new() { Range = new RangeRequest { Key = key } };

    private TxnRequest Request((KeyValue Row, byte[] To)[] sources)
    {
        var unchanged = sources.Select(
            static s => Compare.ModifiedAt(s.Row.Key, s.Row.ModRevision));
        var free = sources.Select(
            static s => Compare.CreatedAt(s.To, 0));
        var puts = sources.Select(static s => new RequestOp
        {
            Put = new PutRequest { Key = s.To, Value = s.Row.Value, Lease = s.Row.Lease },
        });
        var deletes = sources.Select(
            static s => new RequestOp { DeleteRange = new DeleteRangeRequest { Key = s.Row.Key } });
        var reads = sources.Select(static s => Read(s.To)).ToArray();
        return new TxnRequest
        {
            Compare = mayReplace ? [.. unchanged] : [.. unchanged, .. free],
            Success = isMove ? [.. puts, .. deletes, .. reads] : [.. puts, .. reads],
            Failure = reads,
        };
    }
}
