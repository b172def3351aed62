using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Identity;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Permission = Kv.Core.Auth.Permission;

namespace Kv.Node.Api.Auth;

/// <summary>Handles the Auth service for gRPC and JSON. Methods throw <see cref="EtcdException"/>.</summary>
internal sealed class AuthCalls(
    ReplicatedStore store, ResponseHeaders headers, Passwords passwords, PasswordLogins logins,
    ITokens tokens, NodeOptions options, IdentityLogins? identities = null)
{
    public async ValueTask<AuthEnableResponse> EnableAsync(
        AuthEnableRequest request, Caller caller, CallToken token)
    {
        var auth = (await store.ReadAsync(token)).Auth;
        if (!auth.IsEnabled && AwaitsPassword(auth))
        {
            throw new EtcdException(
                StatusCode.FailedPrecondition,
                "auth: root has no password yet, so nobody could manage the cluster: set one first");
        }

        return new() { Header = await ChangeAsync(AuthChange.Enable, caller, token) };
    }

    public async ValueTask<AuthDisableResponse> DisableAsync(AuthDisableRequest request, Caller caller, CallToken token) =>
        new() { Header = await ChangeAsync(AuthChange.Disable, caller, token) };

    public async ValueTask<AuthStatusResponse> StatusAsync(AuthStatusRequest request, Caller caller, CallToken token)
    {
        var state = await store.ReadAsync(token);
        return new AuthStatusResponse
        {
            Header = headers.At(state.Revision),
            Enabled = state.Auth.IsEnabled,
            AuthRevision = state.Auth.Revision,
        };
    }

    /// <summary>Verifies the password before anything is written to the log, and again if users change before the token is
    /// issued.</summary>
    public async ValueTask<AuthenticateResponse> AuthenticateAsync(
        AuthenticateRequest request, CallOrigin origin, Caller caller, CallToken token)
    {
        while (true)
        {
            var auth = (await store.ReadAsync(token)).Auth;
            if (!auth.IsEnabled)
            {
                throw EtcdErrors.AuthNotEnabled;
            }

            if (origin.ReplyToTicket is not null || KerberosLogins.IsTicket(request.Password))
            {
                var kerberos = identities?.Kerberos ?? throw KerberosLogins.NotConfigured.ForCaller();
                var text = await kerberos.LogInAsync(request.Name, request.Password, origin, auth, token);
                return new AuthenticateResponse { Header = headers.Now(), Token = text };
            }

            var user = auth.FindUser(request.Name);
            if (identities is not null && (user is { HasPassword: false } || request.Password.Length > Passwords.BytesMax))
            {
                var login = await identities.LogInAsync(request.Name, request.Password, origin.Metadata, auth, token);
                origin.Caller?.Workload = login.Workload;
                return new AuthenticateResponse { Header = headers.Now(), Token = login.Token };
            }

            if (user is { HasPassword: false })
            {
                throw EtcdErrors.NoPasswordUser;
            }

            var isCorrect = await logins.VerifyAsync(
                request.Name, request.Password, user?.PasswordHash, origin.Metadata.Client, token);
            if (!isCorrect || user is null)
            {
                throw EtcdErrors.AuthFailed;
            }

            try
            {
                var text = await tokens.IssueAsync(user.Name, auth.Revision, token);
                return new AuthenticateResponse { Header = headers.Now(), Token = text };
            }
            catch (EtcdException e) when (e.Message == EtcdErrors.AuthOldRevision.Message)
            {
                token.ThrowIfCancellationRequested();
            }
        }
    }

    public async ValueTask<AuthUserAddResponse> UserAddAsync(AuthUserAddRequest request, Caller caller, CallToken token)
    {
        if (request.Name.Length == 0)
        {
            throw EtcdErrors.UserEmpty;
        }

        // As in etcd, the password of a new user comes before its hash.
        var hashed = request.Password.Length == 0 ? request.HashedPassword : "";
        var password = request.IgnorePassword ? "" : request.Password;
        var hash = request.Options?.NoPassword == true
            ? ""
            : await passwords.ChooseHashAsync(password, hashed, token);
        return new AuthUserAddResponse
        {
            Header = await ChangeAsync(AuthChange.NewUserAdd(request.Name, hash), caller, token),
        };
    }

    public async ValueTask<AuthUserGetResponse> UserGetAsync(AuthUserGetRequest request, Caller caller, CallToken token)
    {
        var state = await ReadAsync(auth => auth.CheckUserRead(caller, request.Name), token);
        var user = state.Auth.FindUser(request.Name) ?? throw EtcdErrors.UserNotFound;
        var response = new AuthUserGetResponse { Header = headers.At(state.Revision) };
        response.Roles.Add(user.Roles);
        return response;
    }

    public async ValueTask<AuthUserListResponse> UserListAsync(AuthUserListRequest request, Caller caller, CallToken token)
    {
        var state = await ReadAsync(auth => auth.CheckAudit(caller), token);
        var response = new AuthUserListResponse { Header = headers.At(state.Revision) };
        response.Users.Add(state.Auth.Users.Select(user => user.Name));
        return response;
    }

    public async ValueTask<AuthUserDeleteResponse> UserDeleteAsync(
        AuthUserDeleteRequest request, Caller caller, CallToken token) =>
        new() { Header = await ChangeAsync(AuthChange.NewUserDelete(request.Name), caller, token) };

    public async ValueTask<AuthUserChangePasswordResponse> UserChangePasswordAsync(
        AuthUserChangePasswordRequest request, Caller caller, CallToken token)
    {
        var hash = await passwords.ChooseHashAsync(request.Password, request.HashedPassword, token);
        if (request is { MustTakeEffect: true, Name: Names.RootUser, Password: "", HashedPassword: "" })
        {
            throw new EtcdException(
                StatusCode.InvalidArgument, "auth: an empty password would lock root out");
        }

        if (request.MustTakeEffect && (request.Password + request.HashedPassword).Length > 0)
        {
            var state = await ReadAsync(auth => auth.CheckRoot(caller), token);
            if (state.Auth.FindUser(request.Name) is { HasPassword: false })
            {
                throw new EtcdException(
                    StatusCode.FailedPrecondition,
                    "auth: this user was created without a password and cannot get one: "
                    + "delete it, and add it again with its roles");
            }
        }

        return new AuthUserChangePasswordResponse
        {
            Header = await ChangeAsync(AuthChange.NewUserPassword(request.Name, hash), caller, token),
        };
    }

    public async ValueTask<AuthUserGrantRoleResponse> UserGrantRoleAsync(
        AuthUserGrantRoleRequest request, Caller caller, CallToken token) =>
        new() { Header = await ChangeAsync(AuthChange.NewUserGrant(request.User, request.Role), caller, token) };

    public async ValueTask<AuthUserRevokeRoleResponse> UserRevokeRoleAsync(
        AuthUserRevokeRoleRequest request, Caller caller, CallToken token) =>
        new() { Header = await ChangeAsync(AuthChange.NewUserRevoke(request.Name, request.Role), caller, token) };

    public async ValueTask<AuthRoleAddResponse> RoleAddAsync(AuthRoleAddRequest request, Caller caller, CallToken token) =>
        new() { Header = await ChangeAsync(AuthChange.NewRoleAdd(request.Name), caller, token) };

    public async ValueTask<AuthRoleGetResponse> RoleGetAsync(AuthRoleGetRequest request, Caller caller, CallToken token)
    {
        var state = await ReadAsync(auth => auth.CheckRoleRead(caller, request.Role), token);
        var role = state.Auth.FindRole(request.Role) ?? throw EtcdErrors.RoleNotFound;
        var response = new AuthRoleGetResponse { Header = headers.At(state.Revision) };
        if (role.Name == Names.RootRole)
        {
            // As in etcd, the root role always has all permissions, regardless of its grants.
            response.Perm.Add(new Common.Protos.Permission
            {
                PermType = Common.Protos.Permission.Types.Type.Readwrite,
                RangeEnd = Google.Protobuf.ByteString.CopyFrom(0),
            });
            return response;
        }

        response.Options.Add(RoleOptionNames.Of(role.Options));
        foreach (var permission in role.Permissions)
        {
            response.Perm.Add(new Common.Protos.Permission
            {
                PermType = (Common.Protos.Permission.Types.Type)permission.Kind,
                Key = Bytes.Wrap(permission.Key),
                RangeEnd = Bytes.Wrap(permission.RangeEnd),
            });
        }

        return response;
    }

    public async ValueTask<AuthRoleListResponse> RoleListAsync(AuthRoleListRequest request, Caller caller, CallToken token)
    {
        var state = await ReadAsync(auth => auth.CheckAudit(caller), token);
        var response = new AuthRoleListResponse { Header = headers.At(state.Revision) };
        response.Roles.Add(state.Auth.Roles.Select(role => role.Name));
        return response;
    }

    public async ValueTask<AuthRoleDeleteResponse> RoleDeleteAsync(
        AuthRoleDeleteRequest request, Caller caller, CallToken token) =>
        new() { Header = await ChangeAsync(AuthChange.NewRoleDelete(request.Role), caller, token) };

    public async ValueTask<AuthRoleGrantPermissionResponse> RoleGrantPermissionAsync(
        AuthRoleGrantPermissionRequest request, Caller caller, CallToken token)
    {
        var given = request.Perm ?? throw EtcdErrors.PermissionNotGiven;
        if (!Enum.IsDefined(given.PermType))
        {
            throw EtcdErrors.InvalidAuthManagement;
        }

        var permission = new Permission(
            (PermissionKind)given.PermType, given.Key.ToByteArray(), given.RangeEnd.ToByteArray());
        return new AuthRoleGrantPermissionResponse
        {
            Header = await ChangeAsync(AuthChange.NewRoleGrant(request.Name, permission), caller, token),
        };
    }

    public async ValueTask<AuthRoleRevokePermissionResponse> RoleRevokePermissionAsync(
        AuthRoleRevokePermissionRequest request, Caller caller, CallToken token)
    {
        var change = AuthChange.NewRoleRevoke(request.Role, request.Key.ToByteArray(), request.RangeEnd.ToByteArray());
        return new AuthRoleRevokePermissionResponse { Header = await ChangeAsync(change, caller, token) };
    }

    /// <summary>True if root was created for a later password, as by a sync of users, and no administrator
    /// has another way to log in.</summary>
    private bool AwaitsPassword(AuthState auth) =>
        auth.FindUser(Names.RootUser) is { HasPassword: true }
        && !options.ClientTls.LogsInByCertificate
        && identities?.Kerberos.IsConfigured != true
        && !auth.Users.Any(user =>
            Passwords.IsSet(user) && (user.Name == Names.RootUser || user.Roles.Contains(Names.RootRole)));

    private async ValueTask<ResponseHeader> ChangeAsync(AuthChange change, Caller caller, CallToken token)
    {
        var cost = store.State.Auth.GrowthOf(change);
        var outcome = await store.ProposeAsync(Command.NewAuth(change), caller, cost, token);
        return headers.At(outcome.ReplyOrThrow<Reply>().Revision);
    }

    private async ValueTask<StoreState> ReadAsync(Func<AuthState, StoreError> check, CancellationToken token)
    {
        var state = await store.ReadAsync(token);
        StoreErrors.ThrowIfAny(check(state.Auth));
        return state;
    }
}
