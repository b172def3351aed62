using System.Text;
using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Runs commands of kvctl with the endpoints of a cluster.</summary>
internal sealed class Cli(string endpoints)
{
    /// <summary>The kvctl that ships.</summary>
    public static string Program => Tools.KvCtl;

    /// <summary>The same program under its second name.</summary>
    public static string AsEtcdctl =>
        Path.Combine(Path.GetDirectoryName(Program)!, "etcdctl" + Path.GetExtension(Program));

    /// <summary>Runs a command that may fail.</summary>
    public Task<(int ExitCode, byte[] Output, string Error)> TryAsync(params string[] arguments) =>
        InProcess.RunAsync("", KvCtl.WithLimits([$"--endpoints={endpoints}", .. arguments]));

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var result = await TryAsync(arguments);
        Assert.True(result.ExitCode == 0, result.Error);
        return Encoding.UTF8.GetString(result.Output);
    }

    /// <summary>Returns the current revision.</summary>
    public async Task<string> RevisionAsync() =>
        (await RunAsync("get", "none", "-w", "fields")).Split('\n').First(line => line.StartsWith("\"Revision\"", StringComparison.Ordinal)).Split(' ')[^1];

    /// <summary>Starts a command that keeps running.</summary>
    public RunningCommand Open(params string[] arguments) =>
        new([Program, .. KvCtl.WithLimits([$"--endpoints={endpoints}", .. arguments])]);
}
