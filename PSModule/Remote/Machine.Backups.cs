using System.Threading.Tasks;
using Kv.PowerShell.Calls;

namespace Kv.PowerShell.Remote;

/// <summary>The steps that list backups.</summary>
internal sealed partial class Machine
{
    public async Task<BackupListing> ListBackupAsync(BackupTarget backup)
    {
        var run = await RunAsServiceAsync(["backup", "list", backup.Destination!], backup)
            .ConfigureAwait(false);
        return NodeOutput.Listing(backup.Destination!, run.Lines, run.Problem);
    }

    public async Task<(string[] Addresses, string? Problem)> FindNeighborsAsync(BackupTarget backup)
    {
        // The command reads only names, and takes no key.
        string[] find = ["backup", "find", backup.Destination!, "-w", "json"];
        var run = await RunAsServiceAsync(find, backup with { Key = null }, isProbe: true)
            .ConfigureAwait(false);
        return (NodeOutput.Neighbors(run.Lines), run.Problem);
    }
}
