using Grpc.Core;
using Kv.Node.Net;

namespace Kv.Client.Transport;

/// <summary>What a failed call implies. etcd's status codes vary between calls and releases, so often only the text counts.</summary>
internal static class Failures
{
    /// <inheritdoc cref="ClientRules.IsWrongMember"/>
    public static bool IsWrongMember(this Status status) => ClientRules.IsWrongMember(status.Detail);

    /// <inheritdoc cref="ExpectedCluster.IsRefusal"/>
    public static bool IsWrongCluster(this Status status) => ExpectedCluster.IsRefusal(status.Detail);

    public static bool IsLeaderless(this Status status) => status.Detail == "etcdserver: no leader";

    /// <summary>The member or the cluster is unavailable. A write may have been applied.</summary>
    public static bool IsTemporary(this Status status) => status.DebugException is not null || status.StatusCode switch
    {
        StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Cancelled or StatusCode.Internal => true,
        StatusCode.Unknown => Has(status.Detail, "context deadline exceeded", "context canceled", "raft proposal dropped", "raft: stopped"),
        _ => false,
    };

    /// <summary>The request ran, but its response is too large for the server or the client.</summary>
    public static bool IsResponseTooLarge(string error) => Has(error, "not enough memory for the response", "Received message exceeds");

    /// <summary>Returns why no connection could be opened; null if the request may have been sent.</summary>
    public static string? DialFailure(this Status status)
    {
        for (var cause = status.DebugException; cause is not null; cause = cause.InnerException)
        {
            if (cause is DialException)
            {
                return cause.Message;
            }
        }

        return null;
    }

    /// <summary>Returns the text of a server's error like etcd's client.</summary>
    public static string Describe(this Status status) => status.Detail.StartsWith("etcdserver: ", StringComparison.Ordinal)
        ? status.Detail
        : $"rpc error: code = {status.StatusCode} desc = {status.Detail}";

    public static RpcException StreamEnded() => new(new Status(StatusCode.Unavailable, "the server ended the stream"));

    private static bool Has(string error, params string[] parts) => parts.Any(part => error.Contains(part, StringComparison.Ordinal));
}
