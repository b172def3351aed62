namespace Kv.PowerShell.Model;

/// <summary>A permission that a user has through a role.</summary>
public sealed class KvAccessEntry
{
    private readonly AccessEntry _entry;

    internal KvAccessEntry(AccessEntry entry, string? requested) => (_entry, Requested) = (entry, requested);

    /// <summary>The user's name; "(anyone)" while authentication is disabled.</summary>
    public string UserName => _entry.User;

    /// <summary>The role that grants the permission.</summary>
    public string Role => _entry.Role;

    /// <summary>The granted access.</summary>
    public KvAccess Access => _entry switch
    {
        { Reads: true, Writes: true } => KvAccess.ReadWrite,
        { Writes: true } => KvAccess.Write,
        _ => KvAccess.Read,
    };

    /// <summary>True for Read and ReadWrite.</summary>
    public bool CanRead => _entry.Reads;

    /// <summary>True for Write and ReadWrite.</summary>
    public bool CanWrite => _entry.Writes;

    /// <summary>False if the role excludes secrets. It then shows only that a key is a secret.</summary>
    public bool IncludesSecrets => !_entry.ExcludesSecrets;

    /// <summary>The keys of the permission, such as shop/ for a folder, or * for all keys.</summary>
    public string Keys => KeyBytes.Show(_entry.Key, _entry.RangeEnd);

    /// <summary>The key or folder that was passed to Get-KvAccess; null for your own permissions.</summary>
    public string? Requested { get; }

    /// <summary>True if all roles of the user together give this access to only a part of the requested
    /// folder.</summary>
    public bool IsPartial => _entry.IsPartial;

    /// <summary>For example "anna: Read shop/".</summary>
    public override string ToString() => $"{UserName}: {Access} {Keys}";
}
