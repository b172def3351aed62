using System.Globalization;
using Google.Protobuf;
using Kv.Core.Mvcc;
using Kv.Node.Api.Lease;
using Kv.Node.Api.Locks;

namespace Kv.Node.Api.Inventories;

/// <summary>Collects the keys of locks and elections for an <see cref="Inventory"/>.</summary>
internal sealed class LockClaims
{
    public const int CountMax = 5_000;

    /// <summary>Longer names and descriptions are cut.</summary>
    private const int LengthMax = 200;

    private readonly Dictionary<ByteString, Claim> _claims = [];

    /// <summary>Returns whether a key ends with a slash and the id of a lease.</summary>
    public static bool MayBeClaim(ReadOnlySpan<byte> key) =>
        key.LastIndexOf((byte)'/') is >= 0 and var slash
        && long.TryParse(key[(slash + 1)..].TrimStart((byte)'-'), NumberStyles.HexNumber, null, out _);

    /// <summary>Records the latest row of a key for which <see cref="MayBeClaim"/> is true.</summary>
    public void Put(Row row, ReadOnlySpan<byte> value)
    {
        var key = ByteString.CopyFrom(row.Key.Span);
        var note =
            row.Lease == 0 || value.Length > LockNote.BytesMax ? null : LockNote.Parse(value.ToArray());

        // A lock that outlives its process keeps its key when it moves to another lease.
        if (note is not null
            || (row.Lease != 0 && key.Span.EndsWith(new QueueKeys(ByteString.Empty).KeyOf(row.Lease).Span)))
        {
            _claims[key] = new(key, row.CreateRevision, row.Lease, note);
        }
        else
        {
            _claims.Remove(key);
        }
    }

    /// <summary>Returns each queue in its order; null if there are too many claims.</summary>
    public InventoryClaim[]? List(Func<long, Core.Apply.Lease?> findLease) => _claims.Count > CountMax
        ? null
        : [.. _claims.Values.OrderBy(claim => claim.Created).GroupBy(claim => claim.Name).SelectMany(queue =>
        {
            var holders = LockNote.CountHolders([.. queue.Select(claim => claim.Note?.MaxHolders)]);
            return queue.Select((claim, at) => claim.Describe(at < holders, findLease(claim.LeaseId)));
        })];

    private sealed record Claim(ByteString Key, long Created, long LeaseId, LockNote? Note)
    {
        public ByteString Name => ByteString.CopyFrom(Key.Span[..Key.Span.LastIndexOf((byte)'/')]);

        /// <summary>A restore recreates a lease that a snapshot lacks, with the maximum TTL.</summary>
        public InventoryClaim Describe(bool isHolder, Core.Apply.Lease? lease) => new(
            Inventory.Fingerprint(Key.Span),
            [.. Name.Take(LengthMax)],
            string.Concat(
                (Note?.ToString() ?? $"a client with lease {LeaseId:x}").EnumerateRunes().Take(LengthMax)),
            isHolder,
            lease is null ? LeaseCalls.TtlMax : lease.RemainingTtl > 0 ? lease.RemainingTtl : lease.Ttl);
    }
}
