using Grpc.Core;
using Kv.Node.Net;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Transport;

/// <summary>The cluster of a profile, or its newest known successor. All connections of a client or command
/// share one instance, so that none of them returns to a replaced cluster.</summary>
internal sealed class ProfileCluster(ulong profileId)
{
    /// <summary>How often each channel may be refused before the client gives up. A load balancer may lead
    /// the next connection to the right cluster.</summary>
    public const int RefusalsPerChannel = 5;

    private readonly ExpectedCluster _expected = new(profileId);
    private readonly HashSet<ulong> _replaced = [];

    public ulong Id => _expected.Id;

    /// <summary>Whether all endpoints of the profile have been asked for a successor.</summary>
    public bool IsSurveyed { get; set; }

    /// <inheritdoc cref="ExpectedCluster.Follow"/>
    public bool Follow(Status refusal, ILogger? logger)
    {
        ulong before, after;
        bool isRepeated;
        lock (_replaced)
        {
            (before, isRepeated, after) = (Id, _expected.Follow(refusal.Detail), Id);
            if (before != after)
            {
                _replaced.Add(before);
            }
        }

        if (before != after)
        {
            logger?.ClusterReplaced(before, after);
        }

        return isRepeated;
    }

    /// <summary>Returns whether a refusal comes from a cluster that this client has left. The profile is then
    /// still right, and its cluster is only unavailable.</summary>
    public bool IsFromReplaced(Status refusal)
    {
        lock (_replaced)
        {
            return ExpectedCluster.TryParse(OwnerOf(refusal), out var owner) && _replaced.Contains(owner);
        }
    }

    /// <summary>Returns why a member has refused a call.</summary>
    public string Explain(Endpoint endpoint, Status refusal) =>
        $"{endpoint.Text} belongs to cluster {OwnerOf(refusal)}"
        + (IsFromReplaced(refusal) ? $", which cluster {Id:x} has replaced" : null);

    /// <summary>Returns the error for a client that finds only members of other clusters.</summary>
    public KvException Mismatch(string reasons) => new(
        $"the profile is for cluster {profileId:x}, but {reasons}. A profile follows a cluster that was "
        + "restored or repaired in place, but not a copy, a new installation or a restore by Kv 0.5.0. "
        + $"If this is the right cluster, add {Id:x} to its setting replaces-clusters, or import a new "
        + "profile from Export-KvProfile",
        StatusCode.FailedPrecondition);

    /// <summary>Returns the id in "this member belongs to cluster ID, ...".</summary>
    private static string OwnerOf(Status refusal) => refusal.Detail.Split(',')[0].Split(' ')[^1];
}
