namespace Kv.PowerShell.Model;

/// <summary>A step in the rotation of a cluster key.</summary>
public enum KvKeyRotationStep
{
    /// <summary>The members also trust the new key.</summary>
    Add,

    /// <summary>The members use the new key, and still trust the old one.</summary>
    Swap,

    /// <summary>The members no longer trust the old key.</summary>
    Drop,
}
