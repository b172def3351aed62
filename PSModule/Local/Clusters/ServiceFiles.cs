// The scripts and the systemd unit that come with the module.

using System.Collections;
using System.IO;
using System.Linq;

namespace Kv.PowerShell.Local;

internal static class ServiceFiles
{
    public const string Unit = "kvnode.service";
    public const string LinuxInstaller = "install-service.sh";
    public const string WindowsInstaller = "install-service.ps1";
    public const string LinuxDataDirectory = "/var/lib/kvnode/data";

    private static readonly string[] InstallerFiles = [Unit, LinuxInstaller, WindowsInstaller];

    public static string PathOf(string name) => Path.Combine(Path.GetDirectoryName(typeof(ServiceFiles).Assembly.Location)!, "service", name);

    /// <summary>Returns the contents of the installers by path, for another machine.</summary>
    public static Hashtable Installer() => new(InstallerFiles.ToDictionary(static name => "service/" + name, static name => File.ReadAllBytes(PathOf(name))));
}
