using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Model;

/// <summary>A role and its permissions.</summary>
public sealed class KvRole : KvClusterItem, IEquatable<KvRole>
{
    internal KvRole(string name, Permission[] permissions, string[] options)
    {
        Name = name;
        ExcludesSecrets = options.Contains(RoleOption.ExcludeSecrets);
        IsAuditor = options.Contains(RoleOption.Audit);
        Permission = [.. permissions.Select(p => new KvPermission(name, p))];
    }

    /// <summary>The role's name.</summary>
    public string Name { get; }

    /// <summary>The permissions. The role root has all permissions, which are not listed.</summary>
    public KvPermission[] Permission { get; }

    /// <summary>True if the permissions do not apply to secrets.</summary>
    public bool ExcludesSecrets { get; }

    /// <summary>True if the role may review users, settings, the audit log and the readers of
    /// secrets.</summary>
    public bool IsAuditor { get; }

    /// <summary>Binds a piped role to -Role of Grant-KvRole, where Name would mean the user.</summary>
    internal string RoleName => Name;

    private protected override IEnumerable<KvClusterItem?> Parts => Permission;

    /// <inheritdoc/>
    public bool Equals(KvRole? other) => other is not null && Name == other.Name;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as KvRole);

    /// <inheritdoc/>
    public override int GetHashCode() => Name.GetHashCode();

    /// <summary>The name.</summary>
    public override string ToString() => AsName(Name);
}
