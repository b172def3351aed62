using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>A permission of a role for one key or a range of keys.</summary>
public sealed class KvPermission : KvClusterItem
{
    internal KvPermission(string role, Permission permission)
    {
        Role = role;
        Access = permission.Type switch
        {
            "READWRITE" => KvAccess.ReadWrite,
            "WRITE" => KvAccess.Write,
            _ => KvAccess.Read,
        };
        Keys = KeyRange.Between(permission.Key, permission.RangeEnd);
        From = KvText.Decode(permission.Key);
        To = permission.RangeEnd is null ? null : KvText.Decode(permission.RangeEnd);
    }

    /// <summary>The role that has the permission.</summary>
    public string Role { get; }

    /// <summary>The granted access.</summary>
    public KvAccess Access { get; }

    /// <summary>The key, or the first key of the range.</summary>
    public string From { get; }

    /// <summary>The first key after the range; a single zero character for no end; null for a single key.</summary>
    public string? To { get; }

    internal KeyRange Keys { get; }

    /// <summary>The access and the keys, for example "ReadWrite prefix 'app/'".</summary>
    public override string ToString() => $"{Access} {Keys.Description}";
}

/// <summary>The type of access.</summary>
public enum KvAccess
{
    /// <summary>Allows reading and watching.</summary>
    Read,

    /// <summary>Allows writing and removing.</summary>
    Write,

    /// <summary>Allows reading and writing.</summary>
    ReadWrite,
}
