// The parts and the responses of the requests in AuthRequests.cs.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

internal sealed record UserOptions([property: JsonProperty("no_password")] bool NoPassword);

/// <summary>A permission of a role. READ is the default and is omitted.</summary>
internal sealed class Permission
{
    [JsonProperty("permType")]
    public string? Type { get; set; }

    public byte[] Key { get; set; } = [];

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }
}

internal sealed class AuthenticateResponse : Response
{
    public string Token { get; set; } = "";
}

internal sealed class AuthStatusResponse : Response
{
    public bool Enabled { get; set; }

    public long AuthRevision { get; set; }
}

/// <summary>The response of user/get, user/list, role/get and role/list; each sets some of the fields.</summary>
internal sealed class AuthListResponse : Response
{
    public string[] Users { get; set; } = [];

    public string[] Roles { get; set; } = [];

    [JsonProperty("perm")]
    public Permission[] Permissions { get; set; } = [];

    /// <summary>The options of a role; see <see cref="RoleOption"/>.</summary>
    public string[] Options { get; set; } = [];
}
