using Kv.Node.Protocol;

namespace Kv.Node.Engine.Replication;

/// <summary>The rule for the size of a large change. Every member holds it in memory, so the member with the
/// least memory sets the limit, even if it is a learner or is down.</summary>
/// <param name="Member">The name of that member.</param>
/// <param name="AvailableBytes">Its available memory; 0 for no limit.</param>
/// <param name="Voters">Each voter can propose one large change at a time.</param>
internal sealed record ChangeMemory(string Member, long AvailableBytes, int Voters)
{
    /// <summary>The room that a member needs besides the log entry of each voter, as a multiple of the size:
    /// the request, its parsed and its encoded form, the log's buffer, the new rows, and applied entries that
    /// are kept for followers.</summary>
    private const int Copies = 7;

    /// <summary>An operation or a condition is also an object in most of those copies.</summary>
    private const int ItemBytes = 64;

    /// <summary>The store's pages are partly empty.</summary>
    private const double StoreFactor = 1.5;

    /// <param name="members">All members. Those without a report do not count.</param>
    public static ChangeMemory Of(IEnumerable<VoterCapacity> members, int voters)
    {
        var smallest = members
            .Where(member => member.Capacity?.Limits.MemoryBytes > 0)
            .MinBy(member => member.Capacity!.Limits.MemoryBytes);
        var available = StoreQuota.MemoryShare * (smallest?.Capacity!.Limits.MemoryBytes ?? 0);
        return new(smallest?.Name ?? "", available, voters);
    }

    /// <param name="bytes">The size of the encoded change.</param>
    /// <param name="items">The number of its operations and conditions.</param>
    /// <param name="storeBytes">The size of the store in memory.</param>
    /// <exception cref="EtcdException">A member could run out of memory.</exception>
    public void Require(long bytes, int items, long storeBytes)
    {
        var size = bytes + ((long)items * ItemBytes);
        var limit = Math.Max(0, AvailableBytes - (long)(StoreFactor * storeBytes)) / (Copies + Voters);
        if (AvailableBytes > 0 && size > limit)
        {
            throw ChangeErrors.ExceedsMemory(Member, size, limit);
        }
    }
}
