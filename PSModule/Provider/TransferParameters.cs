namespace Kv.PowerShell.Provider;

/// <summary>The dynamic parameters of one Copy-Item, Move-Item or Rename-Item. They add nothing to the
/// command, but PowerShell passes them to each call of the provider.</summary>
internal sealed class TransferParameters(string? destination)
{
    /// <summary>The provider's path of the destination; null if it is unknown or also the source.</summary>
    public string? Destination => destination;

    /// <summary>True once PowerShell has expanded a wildcard. It then also looks for paths that the user has
    /// not named.</summary>
    public bool HasWildcard { get; set; }
}
