using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Management.Automation;
using Kv.Node.Net;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>The text by which a path refers to a connection, such as %kv3-cdf818194e3a8c32. No key has such a
/// name, because names escape the percent sign.</summary>
internal static class ConnectionToken
{
    public const string Start = "%kv";

    private static readonly ConcurrentDictionary<string, WeakReference> Known = new();

    public static string Of(KvConnection connection)
    {
        var token = FormattableString.Invariant($"{Start}{connection.Id}-{connection.FirstHexClusterId}");
        if (Known.TryAdd(token, new(connection)))
        {
            foreach (var unused in Known.Where(static entry => !entry.Value.IsAlive))
            {
                Known.TryRemove(unused.Key, out _);
            }
        }

        return token;
    }

    public static KvConnection? Find(string token) =>
        Known.TryGetValue(token, out var reference) ? (KvConnection?)reference.Target : null;

    /// <summary>Returns the token's connection, or an open one to the same cluster. A path without a token
    /// uses the default connection, and so does a path from another process if the cluster's id
    /// fits.</summary>
    public static KvConnection Resolve(string token)
    {
        var origin = Find(token);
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
