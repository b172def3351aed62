// PowerShell refuses some copies and moves without passing them to the provider, and its errors let the
// script continue. These checks find the same cases first, and report them as failed writes.

using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    /// <summary>Refuses a destination on another kind of drive.</summary>
    private TransferParameters BeginTransfer(string source, string? destination)
    {
        // The destination is missing if it is the current location, or if PowerShell has yet to bind it.
        if (string.IsNullOrEmpty(destination))
        {
            return new(null);
        }

        var path = SessionState.Path.GetUnresolvedProviderPathFromPSPath(destination, out var owner, out _);
        if (owner.Name != ProviderName)
        {
            var failure = KvValueException.InvalidArgument(
                $"The destination '{destination}' is not on a drive of Kv. "
                + "To write keys to files, use Export-KvKey, or Get-Content and Set-Content.");
            EndScript(failure.ToErrorRecord(destination));
        }

        return new(path == source ? null : path);
    }

    /// <summary>Refuses a missing source, and a folder whose destination is a key. PowerShell looks for the
    /// destination only if the source is a folder and the destination is not.</summary>
    private void CheckTransfer(TransferParameters transfer, string path, bool exists)
    {
        var item = ItemPath.Parse(path);
        if (path == transfer.Destination && exists && !IsFolder(item))
        {
            var failure = new KvConflictException($"A folder cannot replace the key '{item.Text}'.", null);
            Fail(failure.ToErrorRecord(item.Text));
        }
        else if (path != transfer.Destination && !exists && !transfer.HasWildcard)
        {
            Fail(PathNotFound(item));
        }
    }
}
