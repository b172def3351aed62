// The messages of /v3/cluster/member. The response to a change lists all members after the change.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>One joining member in the response of /kv/joins.</summary>
internal sealed class MemberJoin
{
    public ulong Id { get; set; }

    public string? Stage { get; set; }

    public long? EntriesBehind { get; set; }
}

internal sealed class MemberAddRequest
{
    [JsonProperty("peerURLs")]
    public string[] PeerUrls { get; set; } = [];

    public bool IsLearner { get; set; }
}

/// <summary>For /v3/cluster/member/remove, promote and update; only update uses the URLs.</summary>
internal sealed class MemberChangeRequest
{
    [JsonProperty("ID")]
    public ulong Id { get; set; }

    [JsonProperty("peerURLs")]
    public string[]? PeerUrls { get; set; }
}

internal sealed class MemberAddResponse : Response
{
    public ListedMember Member { get; set; } = new();
}
