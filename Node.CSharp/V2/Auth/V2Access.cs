using System.Text;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Engine.Replication;

namespace Kv.Node.V2.Auth;

/// <summary>Enforces permissions for the v2 API while its authentication is enabled. Everything that is not granted is
/// refused.</summary>
internal sealed class V2Access(V2AuthStore users, PasswordLogins logins, ReplicatedStore store)
{
    /// <summary>The message for refused requests.</summary>
    public const string Refusal = "Insufficient credentials";

    /// <summary>True if the caller may read or write a key, or all keys below it. Requests without credentials have the guest
    /// role; those with credentials have only the roles of their user.</summary>
    public async ValueTask<bool> MayUseKeyAsync(HttpContext context, string key, bool isRecursive, bool isWrite)
    {
        if (!users.IsEnabled)
        {
            return true;
        }

        if (!context.Request.Headers.ContainsKey("Authorization"))
        {
            return users.FindRole(V2Role.GuestName) is { } guest && Allows(guest);
        }

        return await AuthenticateAsync(context) is { } user && user.Roles.Select(users.FindRole).OfType<V2Role>().Any(Allows);

        bool Allows(V2Role role) =>
            role.Name == V2Role.RootName || role.Permissions.Allows(key, isRecursive, isWrite);
    }

    /// <summary>True if the caller may manage users and members. While v2 authentication is disabled, v3 authentication applies
    /// if it is enabled, because a new member receives all data.</summary>
    public async ValueTask<bool> IsRootAsync(HttpContext context) =>
        users.IsEnabled ? (await AuthenticateAsync(context))?.Roles.Contains(V2Role.RootName) == true
        : !store.State.Auth.IsEnabled || await IsRootOfV3Async(context);

    /// <summary>Like <see cref="IsRootAsync"/>, but allows everyone to read.</summary>
    public ValueTask<bool> MayChangeMembersAsync(HttpContext context) =>
        HttpMethods.IsGet(context.Request.Method) ? new(true) : IsRootAsync(context);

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

    private Task<bool> VerifyAsync(HttpContext context, string name, string password, string? hash) =>
        logins.VerifyAsync(name, password, hash, new HttpMetadata(context).Client, context.RequestAborted);

    /// <summary>Returns the user name in a request's credentials, even if they are wrong; null if they were not read.</summary>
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

        context.Items[typeof(V2Access)] = pair[..colon];
        return (pair[..colon], pair[(colon + 1)..]);
    }
}
