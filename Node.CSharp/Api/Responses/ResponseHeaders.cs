using Kv.Common.Protos;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Api.Responses;

/// <summary>Creates response headers, which contain the cluster, the member, the revision and the term.</summary>
internal sealed class ResponseHeaders(ReplicatedStore store, NodeContext node, Leadership leadership)
{
    /// <param name="revision">The store's revision; 0 omits it, as in the Cluster service.</param>
    public ResponseHeader At(long revision) => new()
    {
        ClusterId = node.ClusterId,
        MemberId = node.MemberId,
        Revision = revision,
        RaftTerm = leadership.Term,
    };

    /// <summary>Creates a header with this member's latest revision.</summary>
    public ResponseHeader Now() => At(store.State.Revision);

    /// <summary>Creates the header of an operation in a transaction. As in etcd, it contains only the revision.</summary>
    public static ResponseHeader Inner(long revision) => new() { Revision = revision };
}
