// Finds the module, the node program and a place for temporary files. The module is loaded from the test's output folder, which
// contains all of its files.

using System.Diagnostics;
using System.Runtime.CompilerServices;
using Harness;
using Kv.PowerShell.Local;

namespace PSModule.Tests.Hosting;

internal static class TestPaths
{
    public static string Manifest { get; } = Path.Combine(AppContext.BaseDirectory, "Kv.psd1");

    /// <summary>The temporary folder of this test run, which is removed when the process ends, unless it is kept as evidence.</summary>
    public static string Scratch { get; } = NodeLogs.NewDirectory("clusters") ?? Directory.CreateTempSubdirectory("kv-psmodule-").FullName;

    /// <summary>The kvnode program: that of the variable KVNODE, or artifacts/kvnode/kvnode in the repository.</summary>
    public static string NodeProgram => Environment.GetEnvironmentVariable("KVNODE") is { Length: > 0 } given
        ? given
        : Path.Combine(Repository, "artifacts", "kvnode", OperatingSystem.IsWindows() ? "kvnode.exe" : "kvnode");

    /// <summary>The folder with Mixed.sln.</summary>
    public static string Repository { get; } = FindUp(AppContext.BaseDirectory, "Mixed.sln");

    public static string NewFolder() => Path.Combine(Scratch, Guid.NewGuid().ToString("N")[..8]);

    [ModuleInitializer]
    internal static void Prepare()
    {
        FreePorts.Source = Ports.Free;
        // Do not touch the user's own local clusters.
        Environment.SetEnvironmentVariable("KV_CLUSTER_HOME", Path.Combine(Scratch, "home"));
        Environment.SetEnvironmentVariable("ETCD_ELECTION_TIMEOUT", Elections.RareMs);
        foreach (var name in Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(static n => n.StartsWith("ETCDCTL_", StringComparison.Ordinal)).ToList())
        {
            Environment.SetEnvironmentVariable(name, null);
        }

        if (NodeLogs.Root is not null)
        {
            return;
        }

        // This may delete gigabytes, but the test runner gives an exiting process only a tenth of a second, so another process
        // does it.
        AppDomain.CurrentDomain.ProcessExit += static (_, _) => Process.Start(
            new ProcessStartInfo(OperatingSystem.IsWindows() ? "cmd" : "rm", OperatingSystem.IsWindows() ? ["/c", "rd", "/s", "/q", Scratch] : ["-rf", Scratch]));
    }

    private static string FindUp(string folder, string file)
    {
        for (var at = new DirectoryInfo(folder); at is not null; at = at.Parent)
        {
            if (File.Exists(Path.Combine(at.FullName, file)))
            {
                return at.FullName;
            }
        }

        throw new FileNotFoundException($"{file} was not found above {folder}.");
    }
}
