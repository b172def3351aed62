namespace Kv.Node.V2.Auth;

/// <param name="PasswordHash">The bcrypt hash, which is never sent to clients.</param>
/// <param name="Roles">The sorted names of the user's roles, which may not exist.</param>
internal sealed record V2User(string Name, string PasswordHash, string[] Roles)
{
    /// <summary>The user that must exist before authentication can be enabled.</summary>
    public const string RootName = "root";

    /// <summary>Returns the user after a change.</summary>
    /// <exception cref="V2AuthException">A role is granted twice, a missing one is revoked, or nothing changes.</exception>
    public V2User Change(string? passwordHash, string[] grant, string[] revoke)
    {
        var roles = Roles.ToHashSet(StringComparer.Ordinal);
        foreach (var role in grant)
        {
            if (!roles.Add(role))
            {
                throw V2AuthException.Rule(409, $"Granting duplicate role {role} for user {Name}");
            }
        }

        foreach (var role in revoke)
        {
            if (!roles.Remove(role))
            {
                throw V2AuthException.Rule(409, $"Revoking ungranted role {role} for user {Name}");
            }
        }

        return passwordHash is null && grant.Length == 0 && revoke.Length == 0
            ? throw V2AuthException.Rule(400, "User not updated. Use grant/revoke/password to update the user.")
            : this with { PasswordHash = passwordHash ?? PasswordHash, Roles = [.. roles.Order(StringComparer.Ordinal)] };
    }
}
