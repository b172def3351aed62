namespace Kv.PowerShell.Model;

/// <summary>A folder of a drive. It is not stored, but exists as long as there are keys with its prefix.</summary>
public sealed class KvFolder : KvClusterItem
{
    internal KvFolder(byte[] start)
    {
        KeyPrefix = KvText.Decode(start);
        var parts = KeyPrefix.Split('/');
        Name = parts.Length > 1 ? parts[parts.Length - 2] : string.Empty;
    }

    /// <summary>The last part of the path.</summary>
    public string Name { get; }

    /// <summary>The common prefix of its keys, which ends in a slash.</summary>
    public string KeyPrefix { get; }

    /// <summary>The path of the folder, which ends in a slash.</summary>
    public override string ToString() => Text?.Invoke() ?? AsName(KeyPrefix);
}
