// The scripts and the systemd unit that come with the module.

using System.Collections;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Local;

internal static class ServiceFiles
{
    public const string Unit = "kvnode.service";
    public const string LinuxInstaller = "install-service.sh";
    public const string WindowsInstaller = "install-service.ps1";
    public const string LinuxDataDirectory = "/var/lib/kvnode/data";

    private static readonly string[] InstallerFiles = [Unit, LinuxInstaller, WindowsInstaller];

    public static string PathOf(string name) => Libraries.ModuleFolder.PathOf("service", name);

    /// <summary>Returns the script that runs a step on another machine. The signatures of the files are
    /// removed, because PowerShell refuses code that follows a signature.</summary>
    public static string JoinSteps(string folder) => string.Concat(
        Directory.GetFiles(folder, "steps-*.ps1").Prepend(Path.Combine(folder, "machine.ps1"))
            .Select(File.ReadAllText)
            .Select(static text => Regex.Replace(text, "(?ms)^# SIG # Begin signature block.*", "")))
        + "Invoke-Step";

    /// <summary>Returns the contents of the installers by path, for another machine.</summary>
    public static Hashtable Installer() => new(InstallerFiles.ToDictionary(static name => "service/" + name, static name => File.ReadAllBytes(PathOf(name))));
}
