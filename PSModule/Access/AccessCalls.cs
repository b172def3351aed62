// Reads and changes users and roles through etcd's API, so that it works with Kv and with etcd.

using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Access;

/// <summary>The users and roles at one revision.</summary>
internal sealed record ClusterPolicy(AccessPolicy Policy, AuthStatusResponse Status);

internal static class AccessCalls
{
    private const int ConcurrentReads = 8;

    private const int AttemptsMax = 3;

    /// <exception cref="KvValueException">Users or roles keep changing.</exception>
    public static async Task<ClusterPolicy> ReadPolicyAsync(this KvClient client, KvCall call)
    {
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            var before = await client.AuthStatusAsync(call).ConfigureAwait(false);
            var policy = await TryReadAsync(client, call).ConfigureAwait(false);
            var after = await client.AuthStatusAsync(call).ConfigureAwait(false);
            if (policy is not null && after.AuthRevision == before.AuthRevision)
            {
                return new(policy, after);
            }
        }

        throw Changed("while they were read");
    }

    public static async Task<AccessCaller> ReadCallerAsync(
        this KvClient client, AuthStatusResponse status, KvCall call)
    {
        try
        {
            var own = await new SecurityClient(client.Core, call).ListAccessAsync(null).ConfigureAwait(false);
            return new(own.Caller, IsChecked: !own.IsOpen, IsOnEtcd: false);
        }
        catch (KvException failure) when (failure.Code == KvStatusCode.Unimplemented)
        {
            // etcd does not report who the caller is.
            return new(client.Options.CallerName, status.Enabled, IsOnEtcd: true);
        }
    }

    public static KvValueException Changed(string when) => new(
        KvErrorId.Conflict,
        System.Management.Automation.ErrorCategory.InvalidOperation,
        $"Someone else has changed users or roles {when}. Run the command again.");

    public static Task<Response> RunAsync(this KvClient client, AccessStep step, KvCall call) =>
        client.RunAsync(RequestOf(step), call);

    public static async Task<Response> RunAsync(
        this KvClient client, ApiRequest<Response> request, KvCall call)
    {
        try
        {
            return await client.SendAsync(request, call).ConfigureAwait(false);
        }
        catch (KvException failure)
            when (request is RoleSetRequest && failure.Code == KvStatusCode.Unimplemented)
        {
            const string Message =
                "A role that excludes secrets or is an auditor needs Kv 0.9.0 or later on every member";
            throw client.Core.Fail(FailureKind.Unsupported, RpcCode.Unimplemented, Message);
        }
    }

    private static ApiRequest<Response> RequestOf(AccessStep step) => step switch
    {
        { Ability: Ability.Secrets, Adds: true } => Disable(step, RoleOption.ExcludeSecrets),
        { Ability: Ability.Secrets } => Enable(step, RoleOption.ExcludeSecrets),
        { Ability: Ability.Audit, Adds: true } => Enable(step, RoleOption.Audit),
        { Ability: Ability.Audit } => Disable(step, RoleOption.Audit),
        { Range: { } range, Result: Rights.None } => new RoleRevokeRequest(step.Role!, range.Key, range.End),
        { Range: { } range } => new RoleGrantRequest(step.Role!, PermissionOf(range, step.Result)),
        { User: null, Adds: true } => new RoleAddRequest(step.Role!),
        { User: null } => new RoleDeleteRequest(step.Role!),
        { Role: null, Adds: true } => NewUser(step.User),
        { Role: null } => new UserDeleteRequest(step.User),
        { Adds: true } => new UserGrantRequest(step.User, step.Role),
        _ => new UserRevokeRequest(step.User, step.Role),
    };

    private static RoleSetRequest Enable(AccessStep step, string option) => new(step.Role!, [option], []);

    private static RoleSetRequest Disable(AccessStep step, string option) => new(step.Role!, [], [option]);

    /// <summary>A user with the option no_password can never get a password, and etcd would accept an empty
    /// one at a login. So etcd gets a password that nobody knows, and Kv ignores it.</summary>
    private static UserAddRequest NewUser(string name) =>
        new(name) { Password = $"{Guid.NewGuid():N}{Guid.NewGuid():N}", IgnorePassword = true };

    private static Permission PermissionOf(AccessRange range, Rights rights) =>
        new() { Type = rights.ToString().ToUpperInvariant(), Key = range.Key, RangeEnd = range.End };

    /// <returns>Null if a user or role was removed during the read.</returns>
    private static async Task<AccessPolicy?> TryReadAsync(KvClient client, KvCall call)
    {
        var policy = new AccessPolicy();
        var users = await client.SendAsync(new UserListRequest(), call).ConfigureAwait(false);
        var roles = await client.SendAsync(new RoleListRequest(), call).ConfigureAwait(false);
        try
        {
            await ReadEachAsync(
                users.Users,
                name => client.SendAsync(new UserGetRequest(name), call),
                (name, user) => policy.SetUser(name, user.Roles)).ConfigureAwait(false);
            await ReadEachAsync(
                Array.FindAll(roles.Roles, static name => name != AccessPolicy.Root),
                name => client.SendAsync(new RoleGetRequest(name), call),
                (name, role) => policy.Roles[name] = PermissionsOf(role)).ConfigureAwait(false);
            return policy;
        }
        catch (KvNotFoundException)
        {
            return null;
        }
    }

    private static RolePermissions PermissionsOf(AuthListResponse role)
    {
        var permissions = new RolePermissions
        {
            ExcludesSecrets = role.Options.Contains(RoleOption.ExcludeSecrets),
            Audits = role.Options.Contains(RoleOption.Audit),
        };
        foreach (var permission in role.Permissions)
        {
            var rights = (Rights)Enum.Parse(typeof(Rights), permission.Type ?? "READ", ignoreCase: true);
            permissions.Grant(new(permission.Key, permission.RangeEnd ?? []), rights);
        }

        return permissions;
    }

    private static async Task ReadEachAsync(
        string[] names, Func<string, Task<AuthListResponse>> read, Action<string, AuthListResponse> take)
    {
        for (var start = 0; start < names.Length; start += ConcurrentReads)
        {
            var reads =
                new ArraySegment<string>(names, start, Math.Min(ConcurrentReads, names.Length - start));
            var responses = await Task.WhenAll(reads.Select(read)).ConfigureAwait(false);
            for (var i = 0; i < responses.Length; i++)
            {
                take(names[start + i], responses[i]);
            }
        }
    }
}
