using System;

namespace Kv.PowerShell.Model;

/// <summary>A user and its roles.</summary>
public sealed class KvUser : KvClusterItem, IEquatable<KvUser>
{
    internal KvUser(string name, string[] roles)
    {
        Name = name;
        Role = roles;
    }

    /// <summary>The user's name.</summary>
    public string Name { get; }

    /// <summary>The roles of the user.</summary>
    public string[] Role { get; }

    /// <inheritdoc/>
    public bool Equals(KvUser? other) => other is not null && Name == other.Name;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as KvUser);

    /// <inheritdoc/>
    public override int GetHashCode() => Name.GetHashCode();

    /// <summary>The name.</summary>
    public override string ToString() => AsName(Name);
}
