using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>A PowerShell drive that shows the keys of a cluster as items.</summary>
public sealed class KvDrive : PSDriveInfo
{
    internal KvDrive(PSDriveInfo drive, string[] prefix, KvConnection connection)
        : base(drive.Name, drive.Provider, ToRoot(prefix, connection), drive.Description, drive.Credential)
    {
        Root = KvText.Decode(KvPath.ToKey(prefix)) + (prefix.LastOrDefault() == KvPath.EmptyName ? "/" : "");
        Connection = connection;
    }

    /// <summary>The prefix of the drive's keys, as -Root of New-PSDrive takes it.</summary>
    public new string Root { get; }

    /// <summary>The connection of the drive.</summary>
    public KvConnection Connection { get; }

    internal string RootPath => base.Root;

    internal bool IsRemoved { get; set; }

    /// <summary>Creates a global drive, or replaces the drive of this name.</summary>
    /// <exception cref="SessionStateException">Another provider has a drive of this name.</exception>
    internal static void Mount(SessionState session, string name, string prefix, KvConnection connection)
    {
        var provider = session.Provider.GetOne(KvStoreProvider.ProviderName);
        var earlier = session.Drive.GetAllForProvider(provider.Name).OfType<KvDrive>()
            .FirstOrDefault(drive => drive.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (earlier is not null)
        {
            session.Drive.Remove(earlier.Name, true, null);
        }

        var template = new PSDriveInfo(name, provider, string.Empty, $"Keys of {connection}", null);
        var wanted = new KvDrive(template, KvPath.FromPrefix(prefix), connection);
        var made = (KvDrive)session.Drive.New(wanted, "global");
        if (session.Path.CurrentLocation.Drive == made)
        {
            // Drives are equal by name, so the location is on the earlier drive.
            session.Path.SetLocation(name + ":/");
        }

        // The location stays even if its folder does not exist, so that * does not suddenly mean all keys.
        if (earlier?.Root == made.Root)
        {
            made.CurrentLocation = earlier.CurrentLocation;
            session.PSVariable.Set("global:PWD", session.Path.CurrentLocation);
        }
    }

    /// <summary>Ends with a slash. PowerShell cuts the root's text off the start of some paths, and on Linux
    /// a rest with a leading slash would mean a file.</summary>
    private static string ToRoot(string[] prefix, KvConnection connection) =>
        new ItemPath(ConnectionToken.Of(connection), prefix.Length, prefix).Root.ToString();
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
