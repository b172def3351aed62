// The core has its own messages, because the module cannot load Google.Protobuf. They have the shape of
// etcd's, and each transport translates them.

namespace Kv.Client.Core.Messages;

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

internal sealed record AuthStatusRequest : ApiRequest<Response>
{
    public override Route Route => Route.Repeatable("AuthStatus", "/v3/auth/status");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record StatusRequest : ApiRequest<MemberStatus>
{
    public override Route Route => Route.Repeatable("Status", "/v3/maintenance/status");

    public override IEnumerable<string> Subjects() => [];
}

internal class MemberStatus : Response
{
    public ulong Leader { get; set; }

    public bool IsLearner { get; set; }

    /// <summary>The ids that the cluster had before restores and repairs, oldest first.</summary>
    public ulong[] ReplacedClusters { get; set; } = [];
}

internal sealed record MemberListRequest : ApiRequest<MemberListResponse>
{
    public override Route Route => Route.Repeatable("MemberList", "/v3/cluster/member/list");

    public bool Linearizable { get; set; }

    public override IEnumerable<string> Subjects() => [];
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
