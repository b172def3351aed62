using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Chooses a connection to the cluster from which objects were read. Within that cluster, the
/// default connection comes first, because it may have another user.</summary>
/// <param name="all">The connections of the session, oldest first.</param>
internal sealed class OriginChoice(KvConnection? byDefault, IEnumerable<KvConnection> all)
{
    public static KvConnectionException Ambiguous(string reason) => KvConnectionException.Invalid(
        KvErrorId.ClusterMismatch, $"{reason} Specify the cluster to change with -Connection.");

    /// <param name="isDefinite">Whether the objects have a meaning only in their own cluster.</param>
    /// <exception cref="KvConnectionException">The cluster is ambiguous, or not connected.</exception>
    public KvConnection For(List<KvConnection> origins, bool isDefinite)
    {
        var origin = origins[0];
        if (origins.Find(other => !other.HasSameCluster(origin)) is { } foreign)
        {
            throw Ambiguous($"The objects come from {origin} and from {foreign}.");
        }

        if (byDefault is not null && !byDefault.HasSameCluster(origin) && !isDefinite)
        {
            throw Ambiguous($"The object comes from {origin}, but the default connection is {byDefault}.");
        }

        KvConnection?[] candidates = [byDefault, .. origins, .. all.Reverse()];
        if (Array.Find(candidates, one => one is { IsOpen: true } && one.HasSameCluster(origin)) is { } open)
        {
            return open;
        }

        var message = $"The object comes from {origin}, which is no longer connected. "
            + "Connect again, or specify -Connection.";
        throw new KvConnectionException(KvErrorId.NotConnected, ErrorCategory.ConnectionError, message);
    }
}
