using Kv.Core.Apply;

namespace Kv.Node.Engine.Replication;

/// <summary>A part of the store other than the keys. A large part stops growing before the store is full. So
/// an application that leaks leases, for example, raises no alarm, and keys can still be written.</summary>
/// <param name="Name">The plural name of its items, for messages.</param>
/// <param name="Remedy">How an operator makes the part smaller.</param>
internal sealed record StorePart(string Name, string Remedy, Func<StoreState, long> BytesIn)
{
    /// <summary>A part is large if it uses more than this fraction of a limit. Large parts leave the same
    /// fraction free.</summary>
    private const long Share = 10;

    public static readonly StorePart Leases =
        new("leases", "revoke unused leases", state => state.LeaseBytes);

    public static readonly StorePart V2 = new("v2 keys", "delete unused v2 keys", state => state.V2.Bytes);

    public static readonly StorePart Auth =
        new("users and roles", "delete unused users and roles", state => state.Auth.Bytes);

    public static readonly IReadOnlyList<StorePart> All = [Leases, V2, Auth];

    /// <summary>Returns the part to which a command adds; null if the command adds keys or nothing.</summary>
    public static StorePart? Of(Command command) =>
        command.IsLeaseGrant ? Leases : command.IsV2Write ? V2 : command.IsAuth ? Auth : null;

    public bool IsLarge(StoreState state, StoreLimits limits) =>
        StoreLimits.Min(limits.Bytes, limits.MemoryBytes) is > 0 and var limit
        && BytesIn(state) > limit / Share;

    /// <summary>True if the part may not grow by this many bytes.</summary>
    public bool IsFull(StoreState state, StoreLimits limits, long growth)
    {
        return Crowds(state.SizeBytes, limits.Bytes) || Crowds(state.MemoryBytes, limits.MemoryBytes);

        bool Crowds(long used, long limit) =>
            limit > 0 && BytesIn(state) + growth > limit / Share && used + growth > limit - (limit / Share);
    }
}
