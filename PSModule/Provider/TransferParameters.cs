using System.Management.Automation;

namespace Kv.PowerShell.Provider;

/// <summary>The dynamic parameters of one Copy-Item, Move-Item or Rename-Item. PowerShell passes them to
/// each call of the provider.</summary>
internal sealed class TransferParameters(string? destination)
{
    /// <summary>Allows one revision to send watchers more than 4 MiB.</summary>
    [Parameter]
    public SwitchParameter Large { get; set; }

    /// <summary>The provider's path of the destination; null if it is unknown or also the source.</summary>
    public string? Destination => destination;

    /// <summary>True once PowerShell has expanded a wildcard. It then also looks for paths that the user has
    /// not named.</summary>
    public bool HasWildcard { get; set; }
}
