using System.Runtime.InteropServices;
using Kv.PowerShell.Libraries;

namespace Kv.PowerShell.Startup;

/// <summary>Chooses the files that Kv.Startup.psm1 loads.</summary>
public static class ModuleFiles
{
    private static readonly bool IsWindows = RuntimeInformation.IsOSPlatform(OSPlatform.Windows);

    /// <summary>The copy of Kv.dll that is precompiled for exactly this version of .NET, system and
    /// processor; otherwise the portable one. .NET cannot load the code for another system.</summary>
    public static string Assembly
    {
        get
        {
            var precompiled = ModuleFolder.PathOf(ModuleFolder.Precompiled, Platform(), "Kv.dll");
            return File.Exists(precompiled) ? precompiled : ModuleFolder.PathOf("Kv.dll");
        }
    }

    /// <summary>The kvctl next to the module or in it, or null.</summary>
    public static string? Kvctl
    {
        get
        {
            var name = IsWindows ? "kvctl.exe" : "kvctl";
            string[] files = [ModuleFolder.PathOf("..", "kvnode", name), ModuleFolder.PathOf("kvnode", name)];
            return Array.Find(files, File.Exists);
        }
    }

    public static bool SuppliesKvctl => Supplies("kvctl");

    public static bool SuppliesEtcdctl => Supplies("etcdctl");

    /// <summary>Returns a name such as net10-linux-x64, as in Precompile.proj.</summary>
    private static string Platform()
    {
        var processor = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => "x64",
            Architecture.Arm64 => "arm64",
            _ => "other",
        };
        var system = true switch
        {
            _ when IsWindows => "win",
            _ when RuntimeInformation.IsOSPlatform(OSPlatform.Linux) => "linux",
            _ when RuntimeInformation.IsOSPlatform(OSPlatform.OSX) => "osx",
            _ => "other",
        };
        return $"net{Environment.Version.Major}-{system}-{processor}";
    }

    /// <summary>A program in the PATH takes precedence, since one that is built for a single system starts
    /// faster. This searches like PowerShell.</summary>
    private static bool Supplies(string command)
    {
        if (Kvctl is null)
        {
            return false;
        }

        var endings = IsWindows ? Entries("PATHEXT") : [""];
        foreach (var entry in Entries("PATH"))
        {
            var folder = entry.StartsWith("~", StringComparison.Ordinal)
                ? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + entry.Substring(1)
                : entry;
            if (Array.Exists(endings, ending => File.Exists($"{folder}/{command}{ending}")))
            {
                return false;
            }
        }

        return true;
    }

    private static string[] Entries(string variable) =>
        (Environment.GetEnvironmentVariable(variable) ?? "").Split(Path.PathSeparator);
}
