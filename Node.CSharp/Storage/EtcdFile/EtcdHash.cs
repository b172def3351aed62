using System.Text;
using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Computes the hash of <c>Maintenance.Hash</c>: a CRC-32C over all data of a member, equal to that of the snapshot
/// file it would send, without the records of compacted revisions. Any other difference in the data changes
/// it. To compare the keys of members, use <c>HashKV</c>.</summary>
internal static class EtcdHash
{
    public static uint Of(StoreState state, CancellationToken token)
    {
        uint hash = 0;
        var buffer = new byte[EtcdFileFormat.PageBytes];
        foreach (var (name, open) in EtcdBuckets.Of(state.WithoutKeptRecords()))
        {
            hash = Crc32C.Append(hash, Encoding.ASCII.GetBytes(name));
            var pairs = open();
            for (var count = 1; pairs.MoveNext(); count++)
            {
                if (count % 4_096 == 0)
                {
                    token.ThrowIfCancellationRequested();
                }

                hash = pairs is RowPairs rows
                    ? StoredRow.Append(hash, buffer, rows.Current)
                    : Append(hash, pairs, name == EtcdBuckets.Meta, ref buffer);
            }
        }

        return hash;
    }

    private static uint Append(uint hash, PairSource pairs, bool isMeta, ref byte[] buffer)
    {
        var keyLength = pairs.KeyLength;
        var length = keyLength + pairs.ValueLength;
        if (buffer.Length < length)
        {
            buffer = new byte[length];
        }

        var pair = buffer.AsSpan(0, length);
        pairs.WriteKey(pair[..keyLength]);
        if (isMeta && EtcdBuckets.IsOutsideHash(pair[..keyLength]))
        {
            return hash;
        }

        pairs.WriteValue(pair[keyLength..]);
        return Crc32C.Append(hash, pair);
    }
}
