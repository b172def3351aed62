namespace Kv.Client.Core.Messages;

internal sealed record LeaseGrantRequest : ApiRequest<LeaseResponse>, IWrite
{
    public override Route Route => Route.Once("LeaseGrant", "/v3/lease/grant");

    /// <summary>The time to live in seconds.</summary>
    public long Ttl { get; set; }

    /// <summary>With 0, the server chooses an id.</summary>
    public long Id { get; set; }

    public int? CountWrittenBytes() => 0;

    public override IEnumerable<string> Subjects() => Id == 0 ? [] : [RequestSubject.Lease(Id)];
}

internal closed record LeaseRequest<TResponse> : ApiRequest<TResponse>
    where TResponse : Response
{
    public long Id { get; set; }

    public override IEnumerable<string> Subjects() => [RequestSubject.Lease(Id)];
}

internal sealed record LeaseKeepAliveRequest : LeaseRequest<LeaseResponse>
{
    public override Route Route => Route.Repeatable("LeaseKeepAlive", "/v3/lease/keepalive");
}

internal sealed record LeaseCheckRequest : LeaseRequest<LeaseResponse>
{
    public override Route Route => Route.Repeatable("LeaseTimeToLive", "/v3/lease/timetolive");
}

internal sealed record LeaseRevokeRequest : LeaseRequest<Response>, IWrite
{
    public override Route Route => Route.Once("LeaseRevoke", "/v3/lease/revoke");

    public int? CountWrittenBytes() => 0;
}

internal class LeaseResponse : Response
{
    public long Id { get; set; }

    /// <summary>The time to live in seconds; 0 or less if the lease does not exist.</summary>
    public long Ttl { get; set; }
}
