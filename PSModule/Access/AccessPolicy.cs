using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Access;

[Flags]
internal enum Rights
{
    None = 0,
    Read = 1,
    Write = 2,
    ReadWrite = Read | Write,
}

/// <summary>The keys of a permission, in etcd's notation.</summary>
internal readonly record struct AccessRange(byte[] Key, byte[] End)
{
    public static readonly Comparer<AccessRange> Order = Comparer<AccessRange>.Create(static (left, right) =>
    {
        var byKey = KeyBytes.Compare(left.Key, right.Key);
        return byKey != 0 ? byKey : KeyBytes.Compare(left.End, right.End);
    });

    public override string ToString() => KeyBytes.Show(Key, End);
}

/// <summary>The permissions of a role.</summary>
internal sealed class RolePermissions() : SortedDictionary<AccessRange, Rights>(AccessRange.Order)
{
    public bool ExcludesSecrets { get; set; }

    public bool Audits { get; set; }

    public Rights RightsOf(AccessRange range) => TryGetValue(range, out var rights) ? rights : Rights.None;

    public void Grant(AccessRange range, Rights rights) => this[range] = RightsOf(range) | rights;
}

/// <summary>The roles and users of a cluster or a file, without passwords. The role root is built in, so only
/// its holders are listed.</summary>
internal sealed class AccessPolicy
{
    /// <summary>The name of both the user and the role.</summary>
    public const string Root = "root";

    public SortedDictionary<string, RolePermissions> Roles { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, SortedSet<string>> Users { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns why a new user or role must not have this name; null if it may. Nobody could tell
    /// such a name from the one without the space.</summary>
    public static string? FindNameProblem(string name) =>
        name == name.Trim() ? null : $"the name '{Printable.Line(name)}' begins or ends with a space";

    /// <exception cref="KvValueException">A new user or role must not have this name.</exception>
    public static void RequireName(string name)
    {
        if (FindNameProblem(name) is { } problem)
        {
            throw KvValueException.InvalidArgument($"Nothing was added, because {problem}.");
        }
    }

    public void SetUser(string name, IEnumerable<string> roles) =>
        Users[name] = new(roles, StringComparer.Ordinal);

    public bool Holds(string user, string role) =>
        Users.TryGetValue(user, out var roles) && roles.Contains(role);

    /// <summary>A role that does not exist has the permissions of a new one.</summary>
    public RolePermissions PermissionsOf(string role) =>
        Roles.TryGetValue(role, out var permissions) ? permissions : [];

    public Rights RightsOf(string role, AccessRange range) => PermissionsOf(role).RightsOf(range);
}
