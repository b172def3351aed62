using System.Linq;
using System.Management.Automation;
using Kv.Common.Net;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>Finds the connection for the <see cref="ConnectionToken"/> of a path.</summary>
internal static class PathConnection
{
    /// <summary>Returns the token's connection, or an open one to the same cluster. A path without a token
    /// uses the default connection, and so does a path from another process if the cluster's id
    /// fits.</summary>
    public static KvConnection Resolve(string token)
    {
        var origin = ConnectionToken.Find(token);
        var connection = origin switch
        {
            { IsOpen: true } => origin,
            not null => KvSession.Current?.Connections().LastOrDefault(origin.HasSameCluster),
            _ when KvSession.Current?.Default is { } current
                && (token.Length == 0 || NamesClusterOf(token, current)) => current,
            _ => null,
        };
        return connection ?? throw new KvConnectionException(
            KvErrorId.NotConnected,
            ErrorCategory.ConnectionError,
            $"There is no open connection to {origin?.ToString() ?? "the cluster of this path"}.")
        {
            EndsCommand = true,
            RecommendedAction = "Run Connect-KvCluster -Drive.",
        };
    }

    private static bool NamesClusterOf(string token, KvConnection connection) =>
        ExpectedCluster.TryParse(token.Split('-').Last(), out var id)
        && connection.Client.Cluster.IsOrWas(id);
}
