using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>A PowerShell drive that shows the keys of a cluster as items.</summary>
public sealed class KvDrive : PSDriveInfo
{
    internal KvDrive(PSDriveInfo drive, string root, KvConnection connection)
        : base(drive.Name, drive.Provider, WithSlash(root), drive.Description, drive.Credential)
    {
        Root = root;
        Connection = connection;
    }

    /// <summary>The path of the drive's prefix.</summary>
    public new string Root { get; }

    /// <summary>The connection of the drive.</summary>
    public KvConnection Connection { get; internal set; }

    /// <summary>Creates a global drive, or switches the existing drive of this name to the connection.</summary>
    /// <exception cref="SessionStateException">Another provider has a drive of this name.</exception>
    internal static void Mount(SessionState session, string name, string prefix, KvConnection connection)
    {
        var root = KvPath.FromPrefix(prefix);
        var there = session.Drive.GetAllForProvider(KvStoreProvider.ProviderName)
            .OfType<KvDrive>().FirstOrDefault(d => d.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (there?.Root == root)
        {
            there.Connection = connection;
            there.Description = $"Keys of {connection}";
            return;
        }

        var provider = session.Provider.GetOne(KvStoreProvider.ProviderName);
        var drive = new PSDriveInfo(name, provider, root, $"Keys of {connection}", null);
        if (there is not null)
        {
            session.Drive.Remove(there.Name, true, "global");
        }

        session.Drive.New(new KvDrive(drive, root, connection), "global");
        if (there is not null && session.Path.CurrentLocation.Drive == there)
        {
            // The current location would still use the old drive.
            session.Path.SetLocation(name + ":/");
        }
    }

    /// <summary>PowerShell cuts the root's text off the start of a path on the drive. Without the slash, the
    /// root app would turn kv:/apps into kv:/s, and kv:/app into the whole drive.</summary>
    private static string WithSlash(string root) => root.Length == 0 ? root : root + KvPath.Separator;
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
