using Kv.Common.Net;

namespace Kv.Client.Core.Host;

/// <summary>The status codes of gRPC that the core distinguishes.</summary>
internal enum RpcCode
{
    Canceled = 1,
    Unknown = 2,
    InvalidArgument = 3,
    DeadlineExceeded = 4,
    NotFound = 5,
    PermissionDenied = 7,
    FailedPrecondition = 9,
    OutOfRange = 11,
    Unimplemented = 12,
    Internal = 13,
    Unavailable = 14,
    DataLoss = 15,
    Unauthenticated = 16,
}

internal enum AttemptFault
{
    /// <summary>The member has responded with an error.</summary>
    Refused,

    /// <summary>There was no connection, so the member cannot have received the request.</summary>
    NotSent,

    /// <summary>The connection or the time ended before the response.</summary>
    NoResponse,

    /// <summary>The client has no ticket or identity token for this member now, but may get one.</summary>
    NoCredentials,

    /// <summary>The credentials are unreadable or were refused.</summary>
    BadCredentials,
}

/// <summary>One attempt at one member has failed. etcd's status codes vary between calls and releases, so
/// often only the text of an error counts.</summary>
internal sealed class AttemptException(
    AttemptFault fault, RpcCode code, string endpoint, string message, Exception? cause = null)
    : Exception(message, cause)
{
    public AttemptFault Fault => fault;

    public RpcCode Code => code;

    public string Endpoint => endpoint;

    /// <summary>The member's own text; empty if the member has not responded.</summary>
    public string Detail { get; init; } = fault == AttemptFault.Refused ? message : "";

    /// <summary>What the user can do, if waiting does not help.</summary>
    public string? Advice { get; init; }

    /// <summary>Whether a large response was still arriving, so that a smaller one may succeed.</summary>
    public bool IsSlow { get; init; }

    /// <summary>The token has expired or was ended, the member has restarted, users or roles have changed, or
    /// authentication has been enabled.</summary>
    public bool NeedsLogin => Has(
        "invalid auth token", "revision of auth store is old", "user name is empty",
        "is not used as a user name over HTTP", "the user has signed out");

    /// <summary>The member rejects all such calls before it runs them, but another may serve them.</summary>
    public bool IsWrongMember =>
        IsDiskFull || Has("rpc not supported for learner", "etcdserver: corrupt cluster");

    /// <summary>This differs from "database space exceeded", which concerns the cluster, and which etcd may
    /// return after it has applied the write.</summary>
    public bool IsDiskFull => Has("etcdserver: this member's disk is full");

    /// <summary>The member has rejected the request before running it, and may accept it later.</summary>
    public bool IsOverloaded => Has("too many requests");

    public bool IsWrongCluster => ExpectedCluster.IsRefusal(Detail);

    public bool IsLeaderless => Detail == "etcdserver: no leader";

    public bool IsCompacted => Has("required revision has been compacted");

    public bool IsRequestTooLarge => Has("too many operations", "request is too large", "larger than max");

    public bool IsTooLargeForWatchers => IsRequestTooLarge && Has("set allow_large if");

    /// <summary>The request ran, but its response is too large for the server or the client.</summary>
    public bool IsResponseTooLarge => Has("not enough memory for the response", "Received message exceeds");

    /// <summary>The member or the cluster is unavailable.</summary>
    public bool IsTemporary => (fault, code) switch
    {
        (AttemptFault.BadCredentials, _) => false,
        (not AttemptFault.Refused, _) => true,
        (_, RpcCode.Unavailable) => !Has("unhealthy cluster"),
        (_, RpcCode.DeadlineExceeded or RpcCode.Canceled or RpcCode.Internal) => true,
        (_, RpcCode.Unknown) =>
            Has("context deadline exceeded", "context canceled", "raft proposal dropped", "raft: stopped"),
        _ => false,
    };

    /// <summary>Whether a lasting error may have come after the member applied the request.</summary>
    public bool MayFollowEffect =>
        IsResponseTooLarge || (code is RpcCode.Unknown or RpcCode.DataLoss && !IsOverloaded);

    public static AttemptException StreamEnded(string endpoint) =>
        new(AttemptFault.NoResponse, RpcCode.Unavailable, endpoint, "the server ended the stream");

    public bool Has(params string[] parts) => parts.Any(Detail.Contains);
}
