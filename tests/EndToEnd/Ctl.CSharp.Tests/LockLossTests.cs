using System.Text;
using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>The holder of a lock or leadership learns that it has lost it.</summary>
[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class LockLossTests(TwoStores servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("lock", "--ttl=600")]
    [InlineData("elect", "me")]
    public async Task A_holder_fails_when_its_key_is_deleted(string command, string argument)
    {
        using var holder = _ctl.Open(command, "deleted", argument);
        await _ctl.RunAsync("del", await holder.LineAsync());
        await FailsAsync(holder, "session expired");
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_waiter_whose_key_is_deleted_never_runs_its_program()
    {
        await _ctl.RunAsync("lock", "queue", "--owner=first", "--ttl=600");
        using var waiter = _ctl.Open("lock", "queue", "--ttl=600", "echo", "ran");
        await Eventually.Holds(async () => await _ctl.RunAsync("get", "queue/", "--prefix", "--count-only") == "2\n", "it waits");
        await DeleteClaimsAsync("queue");
        Assert.Empty(await FailsAsync(waiter, "session expired"));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_program_gets_SIGTERM_when_the_lease_is_revoked()
    {
        using var holder = _ctl.Open(
            "lock", "revoked", "--ttl=600", "--", "sh", "-c", "trap 'echo stopped; exit' TERM; echo $ETCD_LOCK_KEY; while kill -0 $PPID; do sleep 0.1; done");
        await _ctl.RunAsync("lease", "revoke", (await holder.LineAsync()).Split('/')[1]);
        Assert.EndsWith("stopped\n", await FailsAsync(holder, "the lock was lost while sh was running"), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("child", "sleep 3600 & echo $!; wait")]
    [InlineData("daemon", "(setsid sleep 3600 & echo $!); sleep 3600")]
    [InlineData("stubborn", "trap '' TERM; sleep 3600 & echo $!; wait")]
    public async Task The_descendants_of_the_program_have_ended_when_kvctl_reports_the_loss(
        string name, string script)
    {
        using var holder = OpenScript(name, script);
        var descendant = await holder.LineAsync();

        await DeleteClaimsAsync(name);

        await FailsAsync(holder, "the lock was lost while sh was running");
        Assert.False(Directory.Exists($"/proc/{descendant}"));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_program_and_its_descendants_end_when_kvctl_is_killed()
    {
        using var holder = OpenScript("killed", "echo $$; (setsid sleep 3600 & echo $!); sleep 3600");
        string[] processes = [await holder.LineAsync(), await holder.LineAsync()];

        await holder.SignalAsync("KILL");

        await Eventually.Holds(
            () => !processes.Any(id => Directory.Exists($"/proc/{id}")), "the processes have ended");
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_program_gets_the_SIGTERM_of_kvctl_and_decides_the_exit_code()
    {
        using var holder = OpenScript("terminated", "trap 'exit 8' TERM; sleep 3600 & echo started; wait");
        await holder.LineAsync();

        await holder.SignalAsync("TERM");

        Assert.Equal(8, (await holder.FinishAsync()).ExitCode);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_program_that_ends_by_itself_keeps_its_exit_code_and_may_leave_a_service_running()
    {
        using var holder = OpenScript("service", "sleep 3600 >/dev/null 2>&1 & echo $!; exit 7");
        var service = await holder.LineAsync();

        Assert.Equal(7, (await holder.FinishAsync()).ExitCode);
        await Command.RunAsync("sh", "-c", $"kill {service}");
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_daemon_that_has_ended_disappears_while_the_program_runs()
    {
        using var holder = OpenScript("reaped", "(true & echo $!); read a; (true & echo $!); read b; true");
        for (var round = 0; round < 2; round++)
        {
            var daemon = await holder.LineAsync();
            await Eventually.Holds(() => !Directory.Exists($"/proc/{daemon}"), "the daemon is gone");
            await holder.TypeAsync("\n");
        }

        Assert.Equal(0, (await holder.FinishAsync()).ExitCode);
    }

    [Fact]
    [Trait("Tier", "interop")]
    [Trait("Needs", "linux")]
    public async Task The_program_reads_the_terminal_and_handles_Control_C()
    {
        const string Script = "trap \"exit 9\" INT; read name </dev/tty; echo hello $name; read other";
        var command = $"{KvCtl.InShell} --endpoints={servers.KvUrl} lock typed -- sh -c '{Script}'";
        using var terminal = new RunningCommand("script", "-qec", $"exec {command}", "/dev/null");
        await terminal.TypeAsync("anna\n");
        await terminal.WhenPrintedAsync("hello anna");

        await terminal.TypeAsync("\u0003");

        await terminal.WhenPrintedAsync("exit status 9");
        Assert.Equal(9, (await terminal.FinishAsync()).ExitCode);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_holder_fails_while_its_renewal_hangs()
    {
        using var cluster = await TestCluster.StartAsync(1);
        using var holder = new Cli(cluster.Endpoints).Open("lock", "hung", "--ttl=5", "--command-timeout=1h", "--keepalive-timeout=1h");
        await holder.WhenPrintedAsync();
        cluster.Nodes[0].Process!.Pause();
        await FailsAsync(holder, "session expired");
    }

    private static async Task<string> FailsAsync(RunningCommand command, string expected)
    {
        var (code, output, error) = await command.FinishAsync();
        Assert.EndsWith($"{expected}\n", error, StringComparison.Ordinal);
        Assert.Equal(1, code);
        return Encoding.UTF8.GetString(output);
    }

    private RunningCommand OpenScript(string name, string script) =>
        _ctl.Open("lock", name, "--ttl=60", "--", "sh", "-c", script);

    /// <summary>A prefix does not select claims, so this names each of them.</summary>
    private async Task DeleteClaimsAsync(string name)
    {
        var keys = await _ctl.RunAsync("get", $"{name}/", "--prefix", "--keys-only");
        var requests = keys.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(key => $"del {key}\n");
        var input = $"\n{string.Concat(requests)}\n\n";
        var (code, _, error) = await InProcess.RunAsync(input, [$"--endpoints={servers.KvUrl}", "txn"]);
        Assert.True(code == 0, error);
    }
}
