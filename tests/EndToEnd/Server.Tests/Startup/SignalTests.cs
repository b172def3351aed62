using System.Globalization;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>The launchers reset the signals, because the tests may run with some of them ignored.</summary>
[Trait("Needs", "linux")]
public sealed class SignalTests
{
    [Fact]
    public async Task A_service_logs_and_ignores_SIGHUP_and_shuts_down_on_SIGQUIT()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        node.Launcher = ["env", "--default-signal", "setsid"];
        await node.Start().WhenReadyAsync();

        await SendAsync("HUP", node.Process!.Pid);
        await node.Process.WhenLoggedAsync("ignoring SIGHUP");
        await SendAsync("QUIT", node.Process.Pid);

        Assert.Equal(0, await node.Process.WhenExitedAsync());
        await node.Process.WhenLoggedAsync("received SIGQUIT, shutting down");
    }

    [Theory]
    [InlineData("", "SIGHUP")]
    [InlineData("nohup", "SIGTERM")]
    public async Task A_node_in_a_terminal_shuts_down_on_SIGHUP_unless_it_runs_under_nohup(
        string prefix, string cause)
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        // script provides the terminal. The pipe keeps nohup from writing the log to a file.
        var command = $"""sh -c 'echo pid=\$\$; exec {prefix} $0 $*' 2>&1 | cat""";
        node.Launcher =
        [
            "env", "--default-signal", "SHELL=/bin/sh", "sh", "-c",
            $"exec script -qec \"{command}\" /dev/null",
        ];
        await node.Start().WhenReadyAsync();
        var pid = int.Parse(
            Regex.Match(node.Process!.Log, @"pid=(\d+)").Groups[1].Value, CultureInfo.InvariantCulture);

        await SendAsync("HUP", pid);
        if (cause == "SIGTERM")
        {
            await SendAsync("TERM", pid);
        }

        await node.Process.WhenLoggedAsync($"received {cause}, shutting down");
        await node.Process.WhenExitedAsync();
        Assert.Equal(cause == "SIGHUP", node.Process.Log.Contains("SIGHUP", StringComparison.Ordinal));
    }

    private static async Task SendAsync(string signal, int pid) =>
        await Command.RunAsync("sh", "-c", $"kill -{signal} {pid}");
}
