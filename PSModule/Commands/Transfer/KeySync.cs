// Writes differences in as few transactions as the server allows. Each transaction requires that none of its keys has changed
// since the comparison.

using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <param name="send">Sends a transaction.</param>
/// <param name="emit">Called for each written difference, with the key before and after the change.</param>
internal sealed class KeySync(Func<TxnRequest, TxnResponse> send, Action<KeyValue?, KeyValue?> emit)
{
    private int _bytesMax = PutBatch.BytesMax;
    private int _rowsMax = int.MaxValue;

    /// <exception cref="KvConflictException">A key has changed; nothing of its transaction was written.</exception>
    public void Write(List<(KeyValue? Before, KeyValue? After)> differences)
    {
        for (var done = 0; done < differences.Count;)
        {
            var part = differences.GetRange(done, CountOf(differences, done));
            if (TrySend(part) is not { } answer)
            {
                continue;
            }

            if (!answer.Succeeded)
            {
                throw Conflict(part, answer, done, differences.Count);
            }

            part.ForEach(d => emit(d.Before, Written(d.Before, d.After, answer.Header.Revision)));
            done += part.Count;
        }
    }

    /// <summary>The number of differences that fit in the next transaction.</summary>
    private int CountOf(List<(KeyValue? Before, KeyValue? After)> differences, int start)
    {
        var end = start;
        for (long bytes = 0; end < differences.Count && end - start < _rowsMax; end++)
        {
            // The key appears three times: in the comparison, the write, and the read in case of a conflict.
            bytes += (3 * KeyOf(differences[end]).Length) + (differences[end].After?.Value.Length ?? 0);
            if (bytes > _bytesMax && end > start)
            {
                break;
            }
        }

        return end - start;
    }

    /// <summary>Sends a transaction. Returns null if the server only accepts smaller ones.</summary>
    private TxnResponse? TrySend(List<(KeyValue? Before, KeyValue? After)> part)
    {
        try
        {
            return send(new TxnRequest
            {
                Compare =
                    [.. part.Select(static d => Compare.ModifiedAt(KeyOf(d), d.Before?.ModRevision ?? 0))],
                Success = [.. part.Select(static d => d.After is { } row
                    ? new RequestOp { Put = Put(d.Before, row) }
                    : new RequestOp { DeleteRange = new DeleteRangeRequest { Key = KeyOf(d) } })],
                Failure = [.. part.Select(static d => new RequestOp { Range = new RangeRequest { Key = KeyOf(d), KeysOnly = true } })],
            });
        }
        catch (KvRequestException failure) when (part.Count > 1 && PutQueue.IsTooMany(failure))
        {
            _rowsMax = part.Count > PutQueue.RowsDefault ? PutQueue.RowsDefault : part.Count / 2;
            return null;
        }
        catch (KvLimitException failure) when (part.Count > 1 && failure.ErrorId == KvErrorId.RequestTooLarge)
        {
            _bytesMax /= 2;
            return null;
        }
    }

    /// <summary>Naming a lease needs permission for all its keys, but keeping it does not.</summary>
    private static PutRequest Put(KeyValue? before, KeyValue after) =>
        after.Lease != 0 && after.Lease == before?.Lease
            ? new PutRequest { Key = after.Key, Value = after.Value, IgnoreLease = true }
            : new PutRequest { Key = after.Key, Value = after.Value, Lease = after.Lease };

    private static KvConflictException Conflict(List<(KeyValue? Before, KeyValue? After)> part, TxnResponse answer, int done, int total)
    {
        var (before, now) = part.Zip(answer.Responses, static (d, r) => (Before: d, Now: r.Range?.Kvs.FirstOrDefault()))
            .First(static pair => pair.Now?.ModRevision != pair.Before.Before?.ModRevision);
        return new KvConflictException(
            FormattableString.Invariant(
                $"Another client has changed the key '{KvText.Decode(KeyOf(before))}' since the comparison. {done} of {total} differences were written; this one and the rest were not."),
            now is null ? null : new KvKey(now, ValueForm.None))
        {
            RecommendedAction = "Run the command again to write the remaining differences.",
        };
    }

    private static byte[] KeyOf((KeyValue? Before, KeyValue? After) difference) => (difference.After ?? difference.Before)!.Key;

    /// <summary>The key as stored by the transaction.</summary>
    private static KeyValue? Written(KeyValue? before, KeyValue? after, long revision) => after is null ? null : new KeyValue
    {
        Key = after.Key,
        Value = after.Value,
        Lease = after.Lease,
        CreateRevision = before?.CreateRevision ?? revision,
        ModRevision = revision,
        Version = (before?.Version ?? 0) + 1,
    };
}
