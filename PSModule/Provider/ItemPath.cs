using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>PSPath or PSParentPath, by which Remove-Item and others find an item. PowerShell sets it to a
/// path without a drive, which leads to the default connection. For another cluster, it is the path on the
/// drive, or null if the drive no longer leads there.</summary>
internal sealed class ItemPath(string name, KvDrive drive, KvConnection origin, string drivePath)
    : PSNoteProperty(name, null)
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

    public override PSMemberInfo Copy() =>
        new ItemPath(Name, drive, origin, drivePath) { Value = base.Value };
}
