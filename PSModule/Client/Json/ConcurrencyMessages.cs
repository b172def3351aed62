// The messages of /v3/lock and /v3/election.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>For lock/lock.</summary>
internal sealed class LockRequest
{
    [JsonProperty("name")]
    public byte[] Name { get; set; } = [];

    [JsonProperty("lease")]
    public long Lease { get; set; }
}

/// <summary>The response of lock/lock, and the request of lock/unlock.</summary>
internal sealed class LockKey : Response
{
    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];
}

/// <summary>Identifies the key of an elected candidate.</summary>
internal sealed class LeaderKey
{
    [JsonProperty("name")]
    public byte[] Name { get; set; } = [];

    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("rev")]
    public long Revision { get; set; }

    [JsonProperty("lease")]
    public long Lease { get; set; }
}

/// <summary>For election/campaign, leader, observe, proclaim and resign; each sets some of the fields.</summary>
internal sealed class ElectionRequest
{
    [JsonProperty("name")]
    public byte[]? Name { get; set; }

    [JsonProperty("lease")]
    public long Lease { get; set; }

    [JsonProperty("leader")]
    public LeaderKey? Leader { get; set; }

    [JsonProperty("value")]
    public byte[]? Value { get; set; }
}

/// <summary>The response of election/campaign.</summary>
internal sealed class CampaignResponse : Response
{
    [JsonProperty("leader")]
    public LeaderKey Leader { get; set; } = new();
}

/// <summary>The response of election/leader and observe.</summary>
internal sealed class LeaderResponse : Response
{
    [JsonProperty("kv")]
    public KeyValue? Kv { get; set; }
}
