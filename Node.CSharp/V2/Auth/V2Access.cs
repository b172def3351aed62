using System.Text;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;

namespace Kv.Node.V2.Auth;

/// <summary>Enforces permissions for the v2 API while the authentication of v2 or v3 is enabled. Everything
/// that is not granted is refused.</summary>
internal sealed class V2Access(
    V2AuthStore users, PasswordLogins logins, ReplicatedStore store, NodeContext node)
{
    /// <summary>The message for refused requests.</summary>
    public const string Refusal = "Insufficient credentials";

    private static readonly object AdmittedKey = new();

    /// <summary>True if the caller may read or write a key, or all keys below it.</summary>
    public async ValueTask<bool> MayUseKeyAsync(
        HttpContext context, string key, bool isRecursive, bool isWrite) =>
        Admit(context, await HasKeyAsync(context, key, isRecursive, isWrite));

    /// <summary>True if the caller may manage users and members. While v2 authentication is disabled, v3
    /// authentication applies if it is enabled, because a new member receives all data.</summary>
    public async ValueTask<bool> IsRootAsync(HttpContext context)
    {
        var isRoot = users.IsEnabled
            ? (await AuthenticateAsync(context))?.Roles.Contains(V2Role.RootName) == true
            : !store.State.Auth.IsEnabled || await IsRootOfV3Async(context);
        return Admit(context, isRoot);
    }

    /// <summary>True if the request has passed a check of its permissions.</summary>
    public static bool IsAdmitted(HttpContext context) => context.Items[AdmittedKey] is true;

    /// <summary>Like <see cref="IsRootAsync"/>, but allows everyone to read.</summary>
    public ValueTask<bool> MayChangeMembersAsync(HttpContext context) =>
        HttpMethods.IsGet(context.Request.Method) ? new(true) : IsRootAsync(context);

    private static bool Admit(HttpContext context, bool isAllowed)
    {
        if (isAllowed)
        {
            context.Items[AdmittedKey] = true;
        }

        return isAllowed;
    }

    /// <summary>Requests without credentials have the guest role; those with credentials have only the roles
    /// of their user. v2 keys share the quota with all others, so v3 authentication ends the guests'
    /// access.</summary>
    private async ValueTask<bool> HasKeyAsync(HttpContext context, string key, bool isRecursive, bool isWrite)
    {
        var admitsGuests = !store.State.Auth.IsEnabled
            || node.Options.OpenV2Keys
            || (node.Options.OpenDiscovery && DiscoveryService.IsRegistry("/v2/keys" + key));
        if (!users.IsEnabled)
        {
            return admitsGuests || await IsRootOfV3Async(context);
        }

        if (!context.Request.Headers.ContainsKey("Authorization"))
        {
            return admitsGuests && users.FindRole(V2Role.GuestName) is { } guest && Allows(guest);
        }

        return await AuthenticateAsync(context) is { } user && user.Roles.Select(users.FindRole).OfType<V2Role>().Any(Allows);

        bool Allows(V2Role role) =>
            role.Name == V2Role.RootName || role.Permissions.Allows(key, isRecursive, isWrite);
    }

    private async Task<bool> IsRootOfV3Async(HttpContext context)
    {
        var auth = store.State.Auth;
        if (Credentials(context) is not var (name, password))
        {
            return false;
        }

        var hash = auth.FindUser(name) is { HasPassword: true } user ? user.PasswordHash : null;
        return await VerifyAsync(context, name, password, hash)
            && auth.CheckRoot(Caller.User(name, auth.Revision)) == StoreError.None;
    }

    /// <summary>Returns the user who sent a request; null if the credentials are missing or wrong.</summary>
    private async Task<V2User?> AuthenticateAsync(HttpContext context)
    {
        if (Credentials(context) is not var (name, password))
        {
            return null;
        }

        var user = users.FindUser(name);
        return await VerifyAsync(context, name, password, user?.PasswordHash) ? user : null;
    }

    private Task<bool> VerifyAsync(HttpContext context, string name, string password, string? hash)
    {
        // An unknown name is often a password that was typed into the wrong field.
        context.Items[typeof(V2Access)] = hash is null ? null : name;
        var client = new HttpMetadata(context).Client;
        return logins.VerifyAsync(name, password, hash, client, context.RequestAborted);
    }

    /// <summary>Returns the user that a request's credentials name, even if the password is wrong; null if
    /// they were not read, or the user does not exist.</summary>
    public static string? ClaimedName(HttpContext context) => context.Items[typeof(V2Access)] as string;

    /// <summary>Returns the name and password of the Basic scheme (RFC 7617).</summary>
    private static (string Name, string Password)? Credentials(HttpContext context)
    {
        var header = context.Request.Headers.Authorization.ToString();
        const string Scheme = "Basic ";
        var bytes = new byte[header.Length];
        if (!header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            || !Convert.TryFromBase64String(header[Scheme.Length..].Trim(), bytes, out var length))
        {
            return null;
        }

        var pair = Encoding.UTF8.GetString(bytes, 0, length);
        var colon = pair.IndexOf(':', StringComparison.Ordinal);
        if (colon < 0)
        {
            return null;
        }

        return (pair[..colon], pair[(colon + 1)..]);
    }
}
