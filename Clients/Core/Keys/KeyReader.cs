using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Keys;

/// <summary>Reads ranges and scattered keys, all at the revision of its first read. The cost depends on the
/// keys that were asked for, and not on those between them.</summary>
/// <param name="revision">The revision to read instead of that of the first read.</param>
internal sealed class KeyReader(ClusterClient client, Call call, long revision = 0)
{
    /// <summary>One range is cheaper than single keys unless it has this many times as many.</summary>
    private const int WasteMax = 4;

    private int _rangesMax = TxnRequest.OperationsDefault;

    /// <summary>0 before the first read.</summary>
    public long Revision { get; private set; } = revision;

    public RangePager Pager(RangeRequest range) => new(client, range with { Revision = Revision });

    public async Task<List<KeyValue>> ReadAsync(RangeRequest range)
    {
        var pager = Pager(range);
        var rows = await pager.ReadAllAsync(call).ConfigureAwait(false);
        Revision = pager.Revision;
        return rows;
    }

    /// <summary>Returns those of the keys that exist, in order.</summary>
    public Task<List<KeyValue>> ReadKeysAsync(IEnumerable<byte[]> keys) =>
        ReadAsync(keys.Select(key => new RangeRequest { Key = key }));

    /// <summary>Returns the keys of small ranges, which must have an end, in order and once each.</summary>
    public async Task<List<KeyValue>> ReadAsync(IEnumerable<RangeRequest> ranges)
    {
        var sorted = ranges.OrderBy(range => range.Key, KeyBytes.Order).ToList();
        if (sorted.Count > _rangesMax && await ReadTogetherAsync(sorted).ConfigureAwait(false) is { } dense)
        {
            return dense;
        }

        List<KeyValue> rows = [];
        for (var done = 0; done < sorted.Count;)
        {
            var part = sorted.GetRange(done, Math.Min(_rangesMax, sorted.Count - done));
            if (await TryReadAsync(part).ConfigureAwait(false) is { } found)
            {
                AddNew(rows, found);
                done += part.Count;
            }
        }

        return rows;
    }

    private static byte[] EndOf(RangeRequest range) => range.RangeEnd ?? [.. range.Key, 0];

    /// <summary>Sorted ranges repeat only keys that are not after the last one.</summary>
    private static void AddNew(List<KeyValue> rows, IEnumerable<KeyValue> found)
    {
        foreach (var row in found)
        {
            if (rows.Count == 0 || KeyBytes.Compare(rows[rows.Count - 1].Key, row.Key) < 0)
            {
                rows.Add(row);
            }
        }
    }

    /// <summary>Returns null if the next attempt must have fewer ranges.</summary>
    private async Task<IEnumerable<KeyValue>?> TryReadAsync(List<RangeRequest> ranges)
    {
        var reads = ranges.Select(range => new RequestOp { Range = range with { Revision = Revision } });
        try
        {
            var response = await client.SendAsync(new TxnRequest { Success = [.. reads] }, call)
                .ConfigureAwait(false);
            Revision = Revision == 0 ? response.Header.Revision : Revision;
            return response.Responses.SelectMany(read => read.Range?.Kvs ?? []);
        }
        catch (Exception problem) when (ranges.Count > 1 && problem.AsFailure() is { } failure
            && (RangePager.IsTooLarge(failure) || failure.LastError is { IsRequestTooLarge: true }))
        {
            _rangesMax = ranges.Count / 2;
            return null;
        }
    }

    /// <summary>Reads one range that covers all. Returns null if that has too many other keys, or if the user
    /// may not read them.</summary>
    private async Task<List<KeyValue>?> ReadTogetherAsync(List<RangeRequest> sorted)
    {
        var ends = sorted.ConvertAll(EndOf);
        var last = ends.Aggregate((one, other) => KeyBytes.Compare(one, other) > 0 ? one : other);
        var whole = sorted[0] with { RangeEnd = last };
        try
        {
            var counting = whole with { CountOnly = true, Revision = Revision };
            var count = (await client.SendAsync(counting, call).ConfigureAwait(false)).Count;
            if (count > (long)WasteMax * sorted.Count)
            {
                return null;
            }
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.PermissionDenied))
        {
            return null;
        }

        var at = 0;
        return (await ReadAsync(whole).ConfigureAwait(false)).FindAll(row =>
        {
            while (KeyBytes.Compare(ends[at], row.Key) <= 0)
            {
                at++;
            }

            return KeyBytes.Compare(sorted[at].Key, row.Key) <= 0;
        });
    }
}
