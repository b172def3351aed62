using Kv.PowerShell.Access;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Model;

/// <summary>A user, a role or a grant that Sync-KvAccess adds or removes.</summary>
public sealed class KvAccessDifference
{
    private readonly AccessStep _step;

    internal KvAccessDifference(AccessStep step) => _step = step;

    /// <summary>Added or Removed.</summary>
    public KvDifferenceType Change => _step.Adds ? KvDifferenceType.Added : KvDifferenceType.Removed;

    /// <summary>The user; null for a role or a permission.</summary>
    public string? UserName => _step.User;

    /// <summary>The role; null for a user.</summary>
    public string? Role => _step.Role;

    /// <summary>The access that the role gains or loses; null unless this is a permission.</summary>
    public KvAccess? Access => _step.Changed switch
    {
        Rights.Read => KvAccess.Read,
        Rights.Write => KvAccess.Write,
        Rights.ReadWrite => KvAccess.ReadWrite,
        _ => null,
    };

    /// <summary>The keys of the permission, such as shop/; null unless this is a permission.</summary>
    public string? Keys => _step.Range?.ToString();

    /// <summary>What is added or removed, for example "role 'shop' for user 'anna'".</summary>
    public string Description => Printable.Line(_step.ToString());

    /// <summary>The change and its description.</summary>
    public override string ToString() => $"{Change} {Description}";
}
