// Copies and moves keys in one transaction. It succeeds only if the sources have not changed since they were read and, without
// overwriting, the destinations do not exist.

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

    private KeyValue[] _sources = [];

    public static KvConflictException Exists(KeyValue row, string? reason = null) => new(
        $"The key '{KvText.Decode(row.Key)}' already exists. "
        + (reason ?? "Nothing was written. Use -Force to overwrite it."),
        new KvKey(row, ValueForm.Text));

    /// <exception cref="KvNotFoundException">A source does not exist.</exception>
    public async Task ReadAsync(KvCall call)
    {
        var answer = await client.ReadTxnAsync([.. pairs.Select(static p => Read(p.From))], call).ConfigureAwait(false);
        _sources = [.. answer.Responses.Select((r, i) => r.Range?.Kvs.FirstOrDefault()
            ?? throw KeyAdvice.NotFound(pairs[i].From))];
    }

    /// <summary>Writes the keys, which it reads unless they were read before, and returns the keys at the
    /// destinations.</summary>
    /// <exception cref="KvConflictException">A destination exists, or a source keeps changing.</exception>
    /// <exception cref="KvNotFoundException">A source no longer exists.</exception>
    public async Task<KeyValue[]> WriteAsync(KvCall call)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (_sources.Length == 0)
            {
                await ReadAsync(call).ConfigureAwait(false);
            }

            if (await TryAsync(call).ConfigureAwait(false) is not { } answer)
            {
                continue;
            }

            if (answer.Succeeded)
            {
                return [.. answer.Responses.Skip(answer.Responses.Length - pairs.Count).Select(static r => r.Range!.Kvs[0])];
            }

            if (!mayReplace && answer.Responses.Select(static r => r.Range?.Kvs.FirstOrDefault()).FirstOrDefault(static r => r is not null) is { } there)
            {
                throw Exists(there);
            }

            _sources = [];
        }

        throw new KvConflictException($"The key '{KvText.Decode(pairs[0].From)}' kept changing while it was being copied. Nothing was written.", null);
    }

    /// <summary>Returns null if a lease no longer exists; it is then removed from the sources.</summary>
    private async Task<TxnResponse?> TryAsync(KvCall call)
    {
        try
        {
            return await client.TxnAsync(Request(), call).ConfigureAwait(false);
        }
        catch (KvNotFoundException failure) when (failure.ErrorId == KvErrorId.LeaseNotFound)
        {
            foreach (var rows in _sources.Where(static row => row.Lease != 0).GroupBy(static row => row.Lease).ToList())
            {
                if (!await client.LeaseExistsAsync(rows.Key, call).ConfigureAwait(false))
                {
                    call.Warn(PutQueue.GoneLease(rows.Key));
                    rows.ToList().ForEach(static row => row.Lease = 0);
                }
            }

            return null;
        }
    }

    private static RequestOp Read(byte[] key) => new() { Range = new RangeRequest { Key = key } };

    private TxnRequest Request()
    {
        var unchanged = _sources.Select(static row => new Compare { Target = "MOD", Key = row.Key, ModRevision = row.ModRevision });
        var free = pairs.Select(static p => new Compare { Target = "CREATE", Key = p.To, CreateRevision = 0 });
        var puts = _sources.Select((row, i) => new RequestOp
        {
            Put = new PutRequest { Key = pairs[i].To, Value = row.Value, Lease = row.Lease },
        });
        var deletes = _sources.Select(static row => new RequestOp { DeleteRange = new DeleteRangeRequest { Key = row.Key } });
        var reads = pairs.Select(static p => Read(p.To)).ToArray();
        return new TxnRequest
        {
            Compare = mayReplace ? [.. unchanged] : [.. unchanged, .. free],
            Success = isMove ? [.. puts, .. deletes, .. reads] : [.. puts, .. reads],
            Failure = reads,
        };
    }
}
