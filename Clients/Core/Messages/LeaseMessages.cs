namespace Kv.Client.Core.Messages;

internal sealed class LeaseGrantRequest : IRequest<LeaseResponse>, IWrite
{
    public string Operation => "LeaseGrant";

    /// <summary>The time to live in seconds.</summary>
    public long Ttl { get; set; }

    /// <summary>With 0, the server chooses an id.</summary>
    public long Id { get; set; }

    public int? CountWrittenBytes() => 0;
}

internal abstract class LeaseRequest
{
    public long Id { get; set; }
}

internal sealed class LeaseKeepAliveRequest : LeaseRequest, IRequest<LeaseResponse>
{
    public string Operation => "LeaseKeepAlive";
}

internal sealed class LeaseCheckRequest : LeaseRequest, IRequest<LeaseResponse>
{
    public string Operation => "LeaseTimeToLive";
}

internal sealed class LeaseRevokeRequest : LeaseRequest, IRequest<Response>, IWrite
{
    public string Operation => "LeaseRevoke";

    public int? CountWrittenBytes() => 0;
}

internal class LeaseResponse : Response
{
    public long Id { get; set; }

    /// <summary>The time to live in seconds; 0 or less if the lease does not exist.</summary>
    public long Ttl { get; set; }
}
