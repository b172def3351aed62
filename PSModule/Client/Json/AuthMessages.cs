// The messages of /v3/auth. The field for the name of a user or role differs between calls, so each request class has all
// of these fields, and callers set the one that their call reads.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>For authenticate, and user/add, get, delete, changepw and revoke.</summary>
internal sealed class UserRequest
{
    public string Name { get; set; } = string.Empty;

    public string? Password { get; set; }

    public bool? MustTakeEffect { get; set; }

    public bool? IgnorePassword { get; set; }

    public UserOptions? Options { get; set; }

    public string? Role { get; set; }
}

internal sealed record UserOptions([property: JsonProperty("no_password")] bool NoPassword);

internal sealed record UserGrantRequest(string User, string Role);

/// <summary>For role/add and role/grant.</summary>
internal sealed record RoleNameRequest(string Name, Permission? Perm = null);

/// <summary>For role/get, role/delete and role/revoke.</summary>
internal sealed record RoleRequest(
    string Role, byte[]? Key = null, [property: JsonProperty("range_end")] byte[]? RangeEnd = null);

/// <summary>A permission of a role. READ is the default and is omitted.</summary>
internal sealed class Permission
{
    [JsonProperty("permType")]
    public string? Type { get; set; }

    public byte[] Key { get; set; } = [];

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }
}

internal sealed class AuthenticateResponse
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
}
