using System.ComponentModel;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

/// <summary>For the module's SecretManagement vault, which is a script. Not for other use.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class VaultConnection
{
    /// <summary>Returns the default connection of the vault's caller, or null. SecretManagement runs vaults
    /// in a runspace of its own, while that of the caller waits.</summary>
    /// <exception cref="KvConnectionException">The possible callers use different clusters or
    /// users.</exception>
    public static KvConnection? OfCaller()
    {
        if (KvSession.Current?.Default is { } own)
        {
            return own;
        }

        var candidates = KvSession.BusyDefaults();
        if (!candidates.All(other => other.Repeats(candidates[0])))
        {
            throw new KvConnectionException(
                KvErrorId.ClusterMismatch,
                ErrorCategory.InvalidArgument,
                "The running scripts have different connections. Register the vault with the parameter Name or Endpoint.");
        }

        return candidates.FirstOrDefault();
    }
}
