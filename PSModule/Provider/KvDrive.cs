using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>A PowerShell drive that shows the keys of a cluster as items.</summary>
public sealed class KvDrive : PSDriveInfo
{
    internal KvDrive(PSDriveInfo drive, string root, KvConnection connection)
        : base(drive.Name, drive.Provider, root, drive.Description, drive.Credential) => Connection = connection;

    /// <summary>The connection of the drive.</summary>
    public KvConnection Connection { get; internal set; }
}

/// <summary>Additional parameters of New-PSDrive.</summary>
public sealed class NewDriveParameters
{
    /// <summary>The connection of the drive. By default, the current default connection of the runspace.</summary>
    [Parameter]
    [ValidateNotNull]
    [ConnectionName]
    public KvConnection? Connection { get; set; }
}
