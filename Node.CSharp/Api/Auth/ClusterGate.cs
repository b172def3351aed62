using Grpc.Core;
using Kv.Common.Net;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Refuses calls that name another cluster. A successor refuses them too, so that the client learns
/// of the restore before any of its calls runs on the restored data.</summary>
/// <param name="own">The id of this member's cluster.</param>
/// <param name="replaced">The ids of the clusters that this member's cluster replaces.</param>
internal sealed class ClusterGate(ulong own, IReadOnlyList<ulong> replaced)
{
    private readonly string _ownText = ExpectedCluster.Format(own);

    /// <summary>Returns the error for a call that is not for this cluster, or null.</summary>
    /// <param name="header">The value of <see cref="ExpectedCluster.Header"/>; null without one.</param>
    public EtcdException? RefusalOf(string? header)
    {
        if (header is null || header == _ownText)
        {
            return null;
        }

        if (!ExpectedCluster.TryParse(header, out var named))
        {
            return new(
                StatusCode.InvalidArgument,
                $"etcdserver: the header {ExpectedCluster.Header} is not a hexadecimal cluster id");
        }

        var error = ExpectedCluster.Refusal(own, named, isSuccessor: replaced.Contains(named));
        return named == own ? null : new(StatusCode.FailedPrecondition, error);
    }
}
