using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>The property PSPath, by which Remove-Item and others find a piped item. PowerShell sets it to a path
/// without a drive, which leads to the default connection. For another cluster, it is the path on the drive, or
/// null if the drive no longer leads there.</summary>
internal sealed class ItemPath(KvDrive drive, KvConnection origin, string drivePath) : PSNoteProperty("PSPath", null)
{
    public override object? Value
    {
        get
        {
            if (KvSession.Current?.Default?.HasSameCluster(origin) == true)
            {
                return base.Value;
            }

            return drive.Connection.HasSameCluster(origin) ? drivePath : null;
        }

        set => base.Value = value;
    }

    public override PSMemberInfo Copy() => new ItemPath(drive, origin, drivePath) { Value = base.Value };
}
