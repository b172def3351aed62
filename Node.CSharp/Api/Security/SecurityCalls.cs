using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos.Security;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Rules;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using KeyBytes = Kv.Client.Core.Text.KeyBytes;

namespace Kv.Node.Api.Security;

/// <summary>Handles the service Security, except for the audit log. Methods throw
/// <see cref="EtcdException"/>.</summary>
internal sealed class SecurityCalls(
    ReplicatedStore store, ResponseHeaders headers, NodeOptions options, Passwords passwords,
    PasswordLogins logins, ReleaseGate releases)
{
    private static readonly Role Root = new(Names.RootRole, [new(PermissionKind.ReadWrite, [0], [0])]);

    public async ValueTask<ListAccessResponse> ListAccessAsync(
        ListAccessRequest request, Caller caller, CallToken token)
    {
        var key = request.Key.IsEmpty ? throw EtcdErrors.EmptyKey : request.Key.ToByteArray();
        var end = request.RangeEnd.ToByteArray();
        var state = await store.ReadAsync(token);
        var auth = state.Auth;
        StoreErrors.ThrowIfAny(auth.CheckAudit(caller));
        var response = Respond(state, caller);
        foreach (var user in auth.IsEnabled ? auth.Users : [])
        {
            // These are the checks of a real read and write.
            var actor = Caller.User(user.Name, auth.Revision);
            var readsAll = auth.CheckRead(actor, key, end) == StoreError.None;
            var writesAll = auth.CheckWrite(actor, key, end) == StoreError.None;
            foreach (var (role, permission) in PermissionsOf(user, auth))
            {
                if (KeyBytes.Overlap(key, end, permission.Key, permission.RangeEnd))
                {
                    var entry = EntryOf(user, role, permission);
                    entry.IsPartial = (entry.Reads && !readsAll) || (entry.Writes && !writesAll);
                    response.Entries.Add(entry);
                }
            }
        }

        return response;
    }

    public async ValueTask<ListAccessResponse> ListOwnAccessAsync(
        ListOwnAccessRequest request, Caller caller, CallToken token)
    {
        var state = await store.ReadAsync(token);
        StoreErrors.ThrowIfAny(state.Auth.CheckUser(caller));
        var response = Respond(state, caller);
        if (state.Auth.IsEnabled && state.Auth.FindUser(caller.Name) is { } user)
        {
            response.Entries.Add(
                PermissionsOf(user, state.Auth).Select(held => EntryOf(user, held.Role, held.Permission)));
        }

        return response;
    }

    public async ValueTask<SetRoleResponse> SetRoleAsync(
        SetRoleRequest request, Caller caller, CallToken token)
    {
        var enable = RoleOptionNames.Parse(request.Enable);
        var disable = RoleOptionNames.Parse(request.Disable);
        Require((enable & disable) == 0, "an option cannot be both enabled and disabled");
        Require(request.Role != Names.RootRole, "the role root may do everything, and has no options");
        if (await releases.FindObstacleAsync(ReleaseRules.FirstRecorded, token) is { } obstacle)
        {
            throw new EtcdException(
                StatusCode.FailedPrecondition,
                $"auth: a role cannot exclude secrets or be an auditor while {obstacle}");
        }

        var change = AuthChange.NewRoleSet(request.Role, request.IsNew, enable, disable);
        var cost = store.State.Auth.GrowthOf(change);
        var outcome = await store.ProposeAsync(Command.NewAuth(change), caller, cost, token);
        return new() { Header = headers.At(outcome.ReplyOrThrow<Reply>().Revision) };
    }

    public async ValueTask<ChangeOwnPasswordResponse> ChangeOwnPasswordAsync(
        ChangeOwnPasswordRequest request, CallOrigin origin, Caller caller, CallToken token)
    {
        var auth = (await store.ReadAsync(token)).Auth;
        if (!auth.IsEnabled)
        {
            throw EtcdErrors.AuthNotEnabled;
        }

        if (request.Name != caller.Name || auth.FindUser(caller.Name) is not { } user)
        {
            throw EtcdErrors.PermissionDenied;
        }

        Require(request.Password.Any(letter => letter != '\0'), "the new password is empty");
        Require(Passwords.IsSet(user), "this user has no password, and only root can set the first one");
        var client = origin.Metadata.Client;
        var isCorrect =
            await logins.VerifyAsync(user.Name, request.OldPassword, user.PasswordHash, client, token);
        Require(isCorrect, "the old password is wrong");
        if (await releases.FindObstacleAsync(ReleaseRules.Previous, token) is { } obstacle)
        {
            throw new EtcdException(
                StatusCode.FailedPrecondition,
                $"auth: only root can change passwords while {obstacle}");
        }

        var hash = await passwords.HashAsync(request.Password, token);
        var change = AuthChange.NewUserOwnPassword(user.Name, user.PasswordHash, hash);
        var outcome = await store.ProposeAsync(Command.NewAuth(change), caller, auth.GrowthOf(change), token);
        return new() { Header = headers.At(outcome.ReplyOrThrow<Reply>().Revision) };
    }

    public ValueTask<ListSettingsResponse> ListSettingsAsync(
        ListSettingsRequest request, Caller caller, CallToken token)
    {
        var settings = EffectiveConfiguration.List(options).Select(setting => new Common.Protos.Security.Setting
        {
            Name = setting.Flag.Name,
            Value = setting.Value,
            Default = setting.Default,
            IsIndividual = setting.Flag.IsIndividual,
        });
        return new(new ListSettingsResponse { Header = headers.Now(), Settings = { settings } });
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new EtcdException(StatusCode.InvalidArgument, $"auth: {problem}");
        }
    }

    private static IEnumerable<(Role Role, Permission Permission)> PermissionsOf(
        User user, AuthState auth) =>
        from name in user.Roles
        let role = name == Names.RootRole ? Root : auth.FindRole(name)
        from permission in role?.Permissions ?? []
        select (role, permission);

    private static AccessEntry EntryOf(User user, Role role, Permission permission) => new()
    {
        User = user.Name,
        Role = role.Name,
        ExcludesSecrets = role.ExcludesSecrets,
        Reads = permission.Kind != PermissionKind.Write,
        Writes = permission.Kind != PermissionKind.Read,
        Key = UnsafeByteOperations.UnsafeWrap(permission.Key),
        RangeEnd = UnsafeByteOperations.UnsafeWrap(permission.RangeEnd),
    };

    private ListAccessResponse Respond(StoreState state, Caller caller) =>
        new() { Header = headers.At(state.Revision), IsOpen = !state.Auth.IsEnabled, Caller = caller.Name };
}
