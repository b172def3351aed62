using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>The errors for endpoints that do not lead to the connection's cluster.</summary>
internal static class ClusterMismatch
{
    private const string Advice = "A profile stays valid after a restore or repair in place with Kv 0.6.0 or "
        + "later. For a copy, a new installation or an older release, get a new profile from "
        + "Export-KvProfile, and store it with Import-KvProfile -Force. A cluster that was restored by hand "
        + "needs the old id in its setting replaces-clusters. If the endpoints lead to a cluster that was "
        + "replaced, start its successor or add the successor's endpoints.";

    public static bool Is(KvException? failure) => failure?.ErrorId == KvErrorId.ClusterMismatch;

    /// <summary>The error for a member that has refused a call because of its header.</summary>
    public static KvConnectionException Refused(KvEndpoint endpoint, KvException refusal) =>
        At(endpoint, $"{endpoint.Text}: {refusal.Message.Replace("etcdserver: ", null)}");

    /// <summary>The error for a member whose status has another id.</summary>
    public static KvConnectionException Found(KvEndpoint endpoint, ulong? found, ulong expected) =>
        At(endpoint, $"{endpoint.Text} belongs to another cluster ({found:x} instead of {expected:x})");

    /// <summary>The error for a connection that reaches only other clusters.</summary>
    public static KvConnectionException Everywhere(ulong expected, IEnumerable<KvException> failures)
    {
        var reasons = string.Join("; ", failures.Select(static failure => failure.Message));
        var message = $"No endpoint leads to cluster {expected:x}: {reasons}. {Advice}";
        return new(KvErrorId.ClusterMismatch, ErrorCategory.InvalidData, message) { EndsCommand = true };
    }

    private static KvConnectionException At(KvEndpoint endpoint, string message) =>
        new(KvErrorId.ClusterMismatch, ErrorCategory.InvalidData, message)
        {
            Endpoint = endpoint.Text,
            NotSent = true,
        };
}
