// The responses of /v3/cluster/member. The response to a change lists all members after the change.

namespace Kv.PowerShell.Client.Json;

/// <summary>One joining member in the response of /kv/joins.</summary>
internal sealed record MemberJoin(ulong Id, string? Stage, long? EntriesBehind);

internal sealed class MemberAddResponse : Response
{
    public ListedMember Member { get; set; } = new();
}
