using System.Globalization;
using Google.Protobuf;
using Kv.Client.Core.Locks;
using Kv.Common.Recovery;
using Kv.Core.Mvcc;
using Kv.Node.Api.Lease;

namespace Kv.Node.Api.Inventories;

/// <summary>Collects the keys of locks and elections for an <see cref="Inventory"/>.</summary>
internal sealed class LockClaims
{
    public const int CountMax = 5_000;

    /// <summary>Longer names and descriptions are cut.</summary>
    private const int LengthMax = 200;

    private readonly Dictionary<ByteString, LockEntry> _claims = [];

    /// <summary>Returns whether a key ends with a slash and the id of a lease.</summary>
    public static bool MayBeClaim(ReadOnlySpan<byte> key) =>
        key.LastIndexOf((byte)'/') is >= 0 and var slash
        && long.TryParse(key[(slash + 1)..].TrimStart((byte)'-'), NumberStyles.HexNumber, null, out _);

    /// <summary>Records the latest row of a key for which <see cref="MayBeClaim"/> is true.</summary>
    public void Put(Row row, ReadOnlySpan<byte> value)
    {
        var key = ByteString.CopyFrom(row.Key.Span);

        // Only a note matters, and the value of a candidate may be large.
        var kept = row.Lease == 0 || value.Length > LockNote.BytesMax ? [] : value.ToArray();
        var entry = new LockEntry(key.ToByteArray(), kept, row.Lease, row.CreateRevision, row.ModRevision);
        if (entry.IsClaim)
        {
            _claims[key] = entry;
        }
        else
        {
            _claims.Remove(key);
        }
    }

    /// <summary>Returns each queue in its order; null if there are too many claims.</summary>
    public InventoryClaim[]? List(Func<long, Core.Apply.Lease?> findLease) => _claims.Count > CountMax
        ? null
        : [.. _claims.Values.OrderBy(claim => claim.CreateRevision)
            .GroupBy(claim => ByteString.CopyFrom(claim.Name))
            .Select(claims => new LockState(claims.Key.ToByteArray(), claims))
            .SelectMany(queue => queue.Entries.Select(
                (claim, at) => Describe(claim, at < queue.Holders.Count, findLease(claim.Lease))))];

    /// <summary>A restore recreates a lease that a snapshot lacks, with the maximum TTL.</summary>
    private static InventoryClaim Describe(LockEntry claim, bool isHolder, Core.Apply.Lease? lease) => new(
        StateInventory.Fingerprint(claim.Key),
        [.. claim.Name.Take(LengthMax)],
        string.Concat(claim.ToString().EnumerateRunes().Take(LengthMax)),
        isHolder,
        lease is null ? LeaseCalls.TtlMax : lease.RemainingTtl > 0 ? lease.RemainingTtl : lease.Ttl);
}
