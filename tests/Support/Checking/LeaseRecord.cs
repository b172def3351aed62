// The leases and locks of a history, as seen by their holders.
namespace Checking;

/// <summary>A lease as its holder sees it. All times are in nanoseconds of the holder's clock.</summary>
public sealed class LeaseRecord
{
    public required long Id { get; init; }

    public required long Ttl { get; init; }

    /// <summary>When the client requested the grant. Only granted leases are recorded.</summary>
    public required long GrantCall { get; init; }

    /// <summary>When the client sent the last successful renewal (one that returned a positive time to live), or the
    /// grant request.</summary>
    public required long LastRenewal { get; set; }

    /// <summary>When a client first tried to revoke it, whatever the outcome.</summary>
    public long RevokeCall { get; set; } = long.MaxValue;

    /// <summary>When it, or an attached key, was first found missing without a revocation.</summary>
    public long GoneSeen { get; set; } = long.MaxValue;

    /// <summary>Describes how the lease or key was found missing.</summary>
    public string GoneHow { get; set; } = "";

    /// <summary>Until when it is certain to live unless revoked: a successful renewal restarts the time to live at some
    /// point after its request.</summary>
    public long PromisedUntil => LastRenewal + Ttl;
}

/// <summary>The period in which a client held a lock.</summary>
public sealed class LockRecord
{
    public required string Name { get; init; }

    public required int Client { get; init; }

    /// <summary>The lease that the lock depends on, which must be in the history.</summary>
    public required long Lease { get; init; }

    /// <summary>The key that represents the holder.</summary>
    public required string Key { get; init; }

    /// <summary>When the holder received the response, in nanoseconds.</summary>
    public required long Acquired { get; init; }

    /// <summary>When the holder started to release it, in nanoseconds.</summary>
    public long Released { get; set; } = long.MaxValue;

    public override string ToString() =>
        $"client {Client} held {Name} by {Key} from {Operation.Milliseconds(Acquired)} to {(Released == long.MaxValue ? "…" : Operation.Milliseconds(Released))} ms";
}
