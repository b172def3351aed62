// The requests for members, maintenance and leases that only the module sends.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

internal sealed record MemberAddRequest(
    [property: JsonProperty("peerURLs")] string[] PeerUrls, bool IsLearner)
    : ApiRequest<MemberAddResponse>
{
    public override Route Route => Route.Once("MemberAdd", "/v3/cluster/member/add");

    public override IEnumerable<string> Subjects() => PeerUrls;
}

internal sealed record MemberRemoveRequest([property: JsonProperty("ID")] ulong Id)
    : ApiRequest<MemberListResponse>
{
    public override Route Route => Route.Once("MemberRemove", "/v3/cluster/member/remove");

    public override IEnumerable<string> Subjects() => [$"member {Id:x}"];
}

internal sealed record MemberPromoteRequest([property: JsonProperty("ID")] ulong Id)
    : ApiRequest<MemberListResponse>
{
    public override Route Route => Route.Once("MemberPromote", "/v3/cluster/member/promote");

    public override IEnumerable<string> Subjects() => [$"member {Id:x}"];
}

internal sealed record MemberUpdateRequest(
    [property: JsonProperty("ID")] ulong Id, [property: JsonProperty("peerURLs")] string[] PeerUrls)
    : ApiRequest<MemberListResponse>
{
    public override Route Route => Route.Once("MemberUpdate", "/v3/cluster/member/update");

    public override IEnumerable<string> Subjects() => [$"member {Id:x}"];
}

/// <summary>etcd ignores the field.</summary>
internal sealed record StatusQuery(bool History) : ApiRequest<StatusResponse>
{
    public override Route Route => Route.Repeatable("Status", "/v3/maintenance/status");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record AlarmListRequest : ApiRequest<AlarmResponse>
{
    public override Route Route => Route.Repeatable("Alarm", "/v3/maintenance/alarm");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record AlarmClearRequest([property: JsonProperty("memberID")] ulong MemberId, string Alarm)
    : ApiRequest<Response>
{
    public override Route Route => Route.Once("Alarm", "/v3/maintenance/alarm");

    public string Action { get; } = "DEACTIVATE";

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record DefragmentRequest : ApiRequest<Response>
{
    public override Route Route => Route.Repeatable("Defragment", "/v3/maintenance/defragment");

    public override IEnumerable<string> Subjects() => [];
}

/// <summary>Only the leader accepts this request.</summary>
internal sealed record MoveLeaderRequest([property: JsonProperty("targetID")] ulong TargetId)
    : ApiRequest<Response>
{
    public override Route Route => Route.Repeatable("MoveLeader", "/v3/maintenance/transfer-leadership");

    public override IEnumerable<string> Subjects() => [$"member {TargetId:x}"];
}

internal sealed record CompactionRequest(long Revision, bool Physical) : ApiRequest<Response>
{
    public override Route Route => Route.Once("Compact", "/v3/kv/compaction");

    public override IEnumerable<string> Subjects() => [];
}

/// <param name="Revision">0 for the newest.</param>
/// <param name="IsForEtcd34">etcd 3.4 serves this hash at the path that later releases use for another
/// one.</param>
internal sealed record HashKvRequest(long Revision, [property: JsonIgnore] bool IsForEtcd34 = false)
    : ApiRequest<HashKvResponse>
{
    public override Route Route =>
        Route.Repeatable("HashKV", IsForEtcd34 ? "/v3/maintenance/hash" : "/v3/maintenance/hashkv");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record LeaseDetailsRequest(bool Keys) : LeaseRequest<LeaseDetails>
{
    public override Route Route => Route.Repeatable("LeaseTimeToLive", "/v3/lease/timetolive");
}

internal sealed record LeaseListRequest : ApiRequest<LeaseListResponse>
{
    public override Route Route => Route.Repeatable("LeaseLeases", "/v3/lease/leases");

    public override IEnumerable<string> Subjects() => [];
}

/// <summary>Asks the console for the locks that the user may read.</summary>
internal sealed record QueueListRequest(byte[] Key, byte[]? RangeEnd) : ApiRequest<QueueListResponse>
{
    public override Route Route => Route.Repeatable("Queues", "/console/api/queues");

    public override IEnumerable<string> Subjects() => [];
}
