// The requests of etcd's auth service.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

internal sealed record AuthenticateRequest(string? Name = null, string? Password = null)
    : ApiRequest<AuthenticateResponse>
{
    public override Route Route => Route.Repeatable("Authenticate", "/v3/auth/authenticate");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record AuthRevisionRequest : ApiRequest<AuthStatusResponse>
{
    public override Route Route => Route.Repeatable("AuthStatus", "/v3/auth/status");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record AuthEnableRequest : ApiRequest<Response>
{
    public override Route Route => Route.Once("AuthEnable", "/v3/auth/enable");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record AuthDisableRequest : ApiRequest<Response>
{
    public override Route Route => Route.Once("AuthDisable", "/v3/auth/disable");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record UserListRequest : ApiRequest<AuthListResponse>
{
    public override Route Route => Route.Repeatable("UserList", "/v3/auth/user/list");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record UserGetRequest(string Name) : ApiRequest<AuthListResponse>
{
    public override Route Route => Route.Repeatable("UserGet", "/v3/auth/user/get");

    public override IEnumerable<string> Subjects() => [$"user '{Name}'"];
}

internal sealed record UserAddRequest(string Name) : ApiRequest<Response>
{
    public override Route Route => Route.Once("UserAdd", "/v3/auth/user/add");

    public string? Password { get; init; }

    public bool? IgnorePassword { get; init; }

    public UserOptions? Options { get; init; }

    public override IEnumerable<string> Subjects() => [$"user '{Name}'"];
}

internal sealed record UserPasswordRequest(string Name, string? Password, bool MustTakeEffect)
    : ApiRequest<Response>
{
    public override Route Route => Route.Once("UserChangePassword", "/v3/auth/user/changepw");

    public override IEnumerable<string> Subjects() => [$"user '{Name}'"];
}

internal sealed record UserDeleteRequest(string Name) : ApiRequest<Response>
{
    public override Route Route => Route.Once("UserDelete", "/v3/auth/user/delete");

    public override IEnumerable<string> Subjects() => [$"user '{Name}'"];
}

internal sealed record UserGrantRequest(string User, string Role) : ApiRequest<Response>
{
    public override Route Route => Route.Once("UserGrantRole", "/v3/auth/user/grant");

    public override IEnumerable<string> Subjects() => [$"user '{User}'", $"role '{Role}'"];
}

internal sealed record UserRevokeRequest(string Name, string Role) : ApiRequest<Response>
{
    public override Route Route => Route.Once("UserRevokeRole", "/v3/auth/user/revoke");

    public override IEnumerable<string> Subjects() => [$"user '{Name}'"];
}

internal sealed record RoleListRequest : ApiRequest<AuthListResponse>
{
    public override Route Route => Route.Repeatable("RoleList", "/v3/auth/role/list");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record RoleGetRequest(string Role) : ApiRequest<AuthListResponse>
{
    public override Route Route => Route.Repeatable("RoleGet", "/v3/auth/role/get");

    public override IEnumerable<string> Subjects() => [$"role '{Role}'"];
}

internal sealed record RoleAddRequest(string Name) : ApiRequest<Response>
{
    public override Route Route => Route.Once("RoleAdd", "/v3/auth/role/add");

    public override IEnumerable<string> Subjects() => [$"role '{Name}'"];
}

/// <summary>Changes the options of a role. etcd does not have this call.</summary>
internal sealed record RoleSetRequest(string Role, string[] Enable, string[] Disable) : ApiRequest<Response>
{
    public override Route Route => Route.Once("SetRole", "/v3/security/role");

    [JsonProperty("is_new")]
    public bool IsNew { get; init; }

    public override IEnumerable<string> Subjects() => [$"role '{Role}'"];
}

internal sealed record RoleDeleteRequest(string Role) : ApiRequest<Response>
{
    public override Route Route => Route.Once("RoleDelete", "/v3/auth/role/delete");

    public override IEnumerable<string> Subjects() => [$"role '{Role}'"];
}

internal sealed record RoleGrantRequest(string Name, Permission Perm) : ApiRequest<Response>
{
    public override Route Route => Route.Once("RoleGrantPermission", "/v3/auth/role/grant");

    public override IEnumerable<string> Subjects() => [$"role '{Name}'"];
}

internal sealed record RoleRevokeRequest(
    string Role, byte[] Key, [property: JsonProperty("range_end")] byte[]? RangeEnd)
    : ApiRequest<Response>
{
    public override Route Route => Route.Once("RoleRevokePermission", "/v3/auth/role/revoke");

    public override IEnumerable<string> Subjects() => [$"role '{Role}'"];
}
