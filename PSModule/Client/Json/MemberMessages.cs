// The messages of /v3/cluster/member. The response to a change lists all members after the change.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>One joining member in the response of /kv/joins.</summary>
internal sealed record MemberJoin(ulong Id, string? Stage, long? EntriesBehind);

internal sealed record MemberAddRequest(
    [property: JsonProperty("peerURLs")] string[] PeerUrls, bool IsLearner);

/// <summary>For /v3/cluster/member/remove, promote and update; only update uses the URLs.</summary>
internal sealed record MemberChangeRequest(
    [property: JsonProperty("ID")] ulong Id,
    [property: JsonProperty("peerURLs")] string[]? PeerUrls = null);

internal sealed class MemberAddResponse : Response
{
    public ListedMember Member { get; set; } = new();
}
