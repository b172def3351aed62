using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Leases;

/// <summary>A <see cref="ClientObserver"/> that also receives the leases, to renew them when the client's
/// threads cannot.</summary>
internal interface ILeaseObserver
{
    void LeaseStarted(LeaseKeeper lease);
}

/// <summary>A key that must exist for its lease to count as held.</summary>
internal interface IHeldKey
{
    RangeRequest Read { get; }

    /// <summary>Takes the response to <see cref="Read"/>, and returns whether the key is held.</summary>
    bool Observe(RangeResponse read);
}
