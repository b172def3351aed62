// The messages of /v3/lease. Times are in whole seconds.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>For /v3/lease/grant. With id 0, the server chooses an id.</summary>
internal sealed class LeaseGrantRequest
{
    [JsonProperty("TTL")]
    public long Ttl { get; set; }

    [JsonProperty("ID")]
    public long Id { get; set; }
}

/// <summary>For /v3/lease/revoke, keepalive and timetolive; only timetolive uses keys.</summary>
internal sealed class LeaseRequest
{
    [JsonProperty("ID")]
    public long Id { get; set; }

    [JsonProperty("keys")]
    public bool Keys { get; set; }
}

/// <summary>The response of grant, timetolive and, inside a stream, keepalive. For a lease that does not exist, the time is 0 or
/// less.</summary>
internal sealed class LeaseResponse : Response
{
    [JsonProperty("ID")]
    public long Id { get; set; }

    [JsonProperty("TTL")]
    public long Ttl { get; set; }

    [JsonProperty("grantedTTL")]
    public long GrantedTtl { get; set; }

    [JsonProperty("keys")]
    public byte[][] Keys { get; set; } = [];
}

/// <summary>The single response line of a keep-alive.</summary>
internal sealed class LeaseKeepAliveLine : IResponse
{
    [JsonProperty("result")]
    public LeaseResponse? Result { get; set; }

    [JsonProperty("error")]
    public StreamError? Error { get; set; }

    [JsonIgnore]
    public ResponseHeader? Header => Result?.Header;
}

/// <summary>The response of /v3/lease/leases.</summary>
internal sealed class LeaseListResponse : Response
{
    [JsonProperty("leases")]
    public LeaseResponse[] Leases { get; set; } = [];
}

/// <summary>A response of which only the revision is used.</summary>
internal sealed class PlainResponse : Response;
