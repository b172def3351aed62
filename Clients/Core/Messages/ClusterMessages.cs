// The core has its own messages, because the module cannot load Google.Protobuf. They have the shape of
// etcd's, and each transport translates them.

namespace Kv.Client.Core.Messages;

internal interface IRequest<TResponse>
{
    /// <summary>The name of the method in etcd's API.</summary>
    string Operation { get; }
}

/// <summary>A request that may change the cluster.</summary>
internal interface IWrite
{
    /// <summary>Returns the approximate size of the request; null if it changes nothing.</summary>
    int? CountWrittenBytes();
}

internal class Response
{
    public ResponseHeader Header { get; set; } = ResponseHeader.Empty;
}

/// <summary>The member that responded, and the store's revision.</summary>
internal sealed record ResponseHeader
{
    public static readonly ResponseHeader Empty = new();

    public ulong ClusterId { get; init; }

    public ulong MemberId { get; init; }

    public long Revision { get; init; }

    public ulong RaftTerm { get; init; }
}

internal sealed class AuthStatusRequest : IRequest<Response>
{
    public string Operation => "AuthStatus";
}

internal sealed class StatusRequest : IRequest<MemberStatus>
{
    public string Operation => "Status";
}

internal class MemberStatus : Response
{
    public ulong Leader { get; set; }

    public bool IsLearner { get; set; }

    /// <summary>The ids that the cluster had before restores and repairs, oldest first.</summary>
    public ulong[] ReplacedClusters { get; set; } = [];
}

internal sealed class MemberListRequest : IRequest<MemberListResponse>
{
    public string Operation => "MemberList";

    public bool Linearizable { get; set; }
}

internal sealed class MemberListResponse : Response
{
    public ListedMember[] Members { get; set; } = [];
}

internal sealed class ListedMember
{
    public ulong Id { get; set; }

    public string? Name { get; set; }

    public string[]? PeerUrls { get; set; }

    public string[]? ClientUrls { get; set; }

    public bool IsLearner { get; set; }
}
