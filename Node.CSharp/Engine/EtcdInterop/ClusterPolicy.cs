using Kv.Core.Apply;
using Kv.Core.Raft;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Node.Engine.EtcdInterop;

/// <summary>Follows etcd's formats and limits for as long as the cluster has etcd members.</summary>
internal sealed class ClusterPolicy : IClusterPolicy
{
    private static readonly Capabilities Native = new();

    private static readonly Capabilities Mixed = new()
    {
        LogNamesMembers = true,

        // An etcd leader promotes a learner whatever its quota, so only the quotas of the etcd members apply.
        EnforcesQuota = false,

        // etcd leaders do this themselves.
        MaintainsStore = false,

        // EtcdComparison replaces the vote.
        VotesOnHashes = false,

        // etcd members that do not store checkpoints themselves never clear them. As leaders, they would renew a lease only for
        // its stored remaining time.
        CheckpointsLeases = false,

        // etcd revokes leases one by one.
        LeasesPerExpiry = 1,

        // An etcd leader needs a request for each lease, so on a slow link a full batch would always time out.
        LeasesPerRenewal = 128,
    };

    public byte[]? Encode(StoreState state, ulong requestId, Command command, Caller caller, long time) =>
        state.Etcd is null
            ? CommandCodec.Encode(requestId, command, caller, time)
            : EtcdEntry.Encode(EtcdCompatibility.WritingRules(state), requestId, command, caller);

    public ConfigurationChange EncodeChange(StoreState state, ulong requestId, Command change) =>
        state.Etcd is null ? CommandCodec.EncodeChange(requestId, change) : EtcdEntry.EncodeChange(requestId, change);

    public Capabilities For(StoreState state) => state.Etcd is null ? Native : Mixed;

    public Delivery DeliveryOf(StoreState state, IPeerNetwork network, Message message) =>
        state.Etcd is null || message.Body is not MessageBody.Append append || network.CanRead(message.To, append.Entries) ? Delivery.Send
        : network.EtcdReleaseOf(message.To) is null ? Delivery.Later
        : Delivery.SnapshotInstead;

    public bool AppendsForwardedChanges(IPeerNetwork network, ulong leader) => network.IsOfEtcd(leader) is true;
}
