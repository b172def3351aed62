using Kv.Core.Apply;
using Kv.Node.Engine.Snapshots;

namespace Kv.Node.Engine.Replication;

/// <summary>The rule for space. Every member stores all data, so the store is full at the first quota, memory
/// or disk that it reaches on any voter. The exception is a disk that other programs share, or whose member
/// has already fallen behind: a minority of those stops nothing, like any other failure of a minority.
/// </summary>
/// <param name="Limits">The smallest quota and memory.</param>
internal sealed record SpaceLimit(StoreLimits Limits)
{
    /// <summary>A large value is in the log and in one other file.</summary>
    private const int LargeCopies = 2;

    /// <summary>The member with the smallest quota.</summary>
    public string QuotaMember { get; private init; } = "";

    /// <summary>The disk that fills up first; null if none is known.</summary>
    public VoterCapacity? Disk { get; private init; }

    /// <summary>The size up to which the store may grow before the disks have to report again.</summary>
    public long AdmittedBytes { get; private init; } = long.MaxValue;

    /// <summary>The size at which that disk will probably be full.</summary>
    public long DiskBytes { get; private init; } = long.MaxValue;

    /// <summary>True if the other voters have room for clients' writes without this member.</summary>
    public bool HasOtherMajority { get; private init; }

    /// <summary>True if the other voters can commit without this member. A voter below its reserve still
    /// takes the entries that free space.</summary>
    public bool OthersCanCommit { get; private init; }

    /// <param name="self">This member, which may be a learner.</param>
    public static SpaceLimit Of(StoreState state, VoterCapacity self, IReadOnlyList<VoterCapacity> voters)
    {
        var (limits, smallest) = ((StoreLimits?)null, "");
        foreach (var voter in voters)
        {
            if (voter.Capacity is { } capacity)
            {
                var both = limits?.Min(capacity.Limits) ?? capacity.Limits;
                (limits, smallest) = (both, both.Bytes != limits?.Bytes ? voter.Name : smallest);
            }
        }

        var copies = CopiesOf(state);
        long SizeAt(VoterCapacity voter, long keptBytes) => voter.Capacity?.Spare is { } spare
            ? voter.ReportedAtSize + (long)(Math.Max(0, spare - keptBytes) / copies)
            : long.MaxValue;
        long Admitted(VoterCapacity voter) => voter.IsShort ? -1 : SizeAt(voter, keptBytes: 0);

        var connected = voters.Where(voter => voter.IsConnected).OrderByDescending(Admitted).ToList();
        // Without a majority, which is normal after a start, only this member's own disk is certain to count.
        var disk = connected
            .Where((voter, rank) => rank == voters.Count / 2 || voter.LimitsCluster)
            .Concat(connected.Count > voters.Count / 2 ? [] : [self])
            .MinBy(Admitted)!;
        return new(limits ?? self.Capacity!.Limits)
        {
            QuotaMember = smallest,
            Disk = disk,
            AdmittedBytes = Admitted(disk),
            DiskBytes = SizeAt(disk, disk.Capacity?.SegmentBytes ?? 0),
            HasOtherMajority = connected.Count(voter => !voter.IsSelf && !voter.IsShort) > voters.Count / 2,
            OthersCanCommit = connected.Count(voter => !voter.IsSelf && !voter.IsSpent) > voters.Count / 2,
        };
    }

    /// <summary>The size at which a store with this mix of keys and values is full; 0 if unknown.</summary>
    public long For(StoreState state) => DiskBytes == long.MaxValue
        ? Limits.For(state)
        : StoreLimits.Min(Limits.For(state), Math.Max(DiskBytes, StoreQuota.BytesOf(state)));

    /// <summary>The bytes on disk for each byte of this store.</summary>
    private static double CopiesOf(StoreState state) =>
        LargeCopies
        + ((DiskReserve.CopiesMax - LargeCopies) * (double)state.MemoryBytes / Math.Max(1, state.SizeBytes));
}

/// <summary>The last report of a voter.</summary>
/// <param name="Capacity">Null if it has not reported.</param>
/// <param name="ReportedAtSize">The size of this member's store when it requested the report.</param>
internal sealed record VoterCapacity(
    string Name, StoreCapacity? Capacity, long ReportedAtSize, bool IsConnected)
{
    public bool IsSelf { get; init; }

    public bool IsShort => Capacity?.Spare < 0;

    public bool IsSpent => IsShort && Capacity is { IsSpent: true };

    public bool LimitsCluster => Capacity is { IsDedicated: true, IsSpent: false };
}
