// The messages of /v3/auth. The field for the name of a user or role differs between calls, so each request class has all
// of these fields, and callers set the one that their call reads.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>For authenticate, and user/add, get, delete, changepw and revoke.</summary>
internal sealed class UserRequest
{
    [JsonProperty("name")]
    public string Name { get; set; } = string.Empty;

    [JsonProperty("password")]
    public string? Password { get; set; }

    [JsonProperty("mustTakeEffect")]
    public bool? MustTakeEffect { get; set; }

    [JsonProperty("options")]
    public UserOptions? Options { get; set; }

    [JsonProperty("role")]
    public string? Role { get; set; }
}

internal sealed class UserOptions
{
    [JsonProperty("no_password")]
    public bool NoPassword { get; set; }
}

internal sealed class UserGrantRequest
{
    [JsonProperty("user")]
    public string User { get; set; } = string.Empty;

    [JsonProperty("role")]
    public string Role { get; set; } = string.Empty;
}

/// <summary>For role/add and role/grant.</summary>
internal sealed class RoleNameRequest
{
    [JsonProperty("name")]
    public string Name { get; set; } = string.Empty;

    [JsonProperty("perm")]
    public Permission? Permission { get; set; }
}

/// <summary>For role/get, role/delete and role/revoke.</summary>
internal sealed class RoleRequest
{
    [JsonProperty("role")]
    public string Role { get; set; } = string.Empty;

    [JsonProperty("key")]
    public byte[]? Key { get; set; }

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }
}

/// <summary>A permission of a role. READ is the default and is omitted.</summary>
internal sealed class Permission
{
    [JsonProperty("permType")]
    public string? Type { get; set; }

    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }
}

internal sealed class AuthenticateResponse
{
    [JsonProperty("token")]
    public string Token { get; set; } = "";
}

internal sealed class AuthStatusResponse : Response
{
    [JsonProperty("enabled")]
    public bool Enabled { get; set; }

    [JsonProperty("authRevision")]
    public long AuthRevision { get; set; }
}

/// <summary>The response of user/get, user/list, role/get and role/list; each sets some of the fields.</summary>
internal sealed class AuthListResponse : Response
{
    [JsonProperty("users")]
    public string[] Users { get; set; } = [];

    [JsonProperty("roles")]
    public string[] Roles { get; set; } = [];

    [JsonProperty("perm")]
    public Permission[] Permissions { get; set; } = [];
}
