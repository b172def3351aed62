using System.Diagnostics;
using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Commands that keep running, and the programs that they start.</summary>
[Collection(OneByOne.Name)]
public sealed class LongCommandTests(Servers servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Fact]
    public async Task A_lock_is_held_until_the_process_is_stopped()
    {
        using var holder = _ctl.Open("lock", "resource");
        Assert.StartsWith("resource/", await Cli.LineAsync(holder), StringComparison.Ordinal);
        using var waiter = _ctl.Open("lock", "resource", "echo", "next");
        await CountAsync("resource/", 2);
        Assert.Equal(0, await Cli.InterruptAsync(holder));
        Assert.Equal("next", await Cli.LineAsync(waiter));
        await CountAsync("resource/", 0);
    }

    [Fact]
    public async Task A_program_knows_its_lock_and_its_exit_code_is_returned()
    {
        var result = await Command.TryAsync(
            Cli.Program, [$"--endpoints={servers.KvUrl}", .. Cli.Patience, "lock", "known", "--", "sh", "-c", "echo $ETCD_LOCK_KEY $ETCD_LOCK_REV; exit 7"]);
        Assert.Equal(7, result.ExitCode);
        Assert.Matches(@"^known/[0-9a-f]+ \d+\n$", result.Output);
        await CountAsync("known/", 0);
    }

    [Fact]
    public async Task An_election_has_one_leader_at_a_time()
    {
        using var first = _ctl.Open("elect", "job", "one");
        Assert.StartsWith("job/", await Cli.LineAsync(first), StringComparison.Ordinal);
        Assert.Equal("one", await Cli.LineAsync(first));
        using var observer = _ctl.Open("elect", "--listen", "job");
        Assert.StartsWith("job/", await Cli.LineAsync(observer), StringComparison.Ordinal);
        Assert.Equal("one", await Cli.LineAsync(observer));

        using var second = _ctl.Open("elect", "job", "two");
        await CountAsync("job/", 2);
        Assert.Equal(0, await Cli.InterruptAsync(first));
        Assert.StartsWith("job/", await Cli.LineAsync(second), StringComparison.Ordinal);
        Assert.Equal("two", await Cli.LineAsync(second));
        Assert.StartsWith("job/", await Cli.LineAsync(observer), StringComparison.Ordinal);
        Assert.Equal("two", await Cli.LineAsync(observer));
        Assert.Equal(0, await Cli.InterruptAsync(second));
        Assert.Equal(0, await Cli.InterruptAsync(observer));
    }

    [Fact]
    public async Task A_watch_prints_a_change_on_one_line_and_runs_a_program_with_it()
    {
        var start = $"{long.Parse(await _ctl.RevisionAsync(), null) + 1}";
        await _ctl.RunAsync("put", "watched", "a\tb");
        using var watch = _ctl.Open("watch", "watched", "--one-line", $"--rev={start}", "--", "printenv", "ETCD_WATCH_VALUE");
        Assert.Equal("PUT\twatched\ta\\tb", await Cli.LineAsync(watch));
        Assert.Equal("\"a\\tb\"", await Cli.LineAsync(watch));
        watch.Kill();
    }

    [Fact]
    public async Task A_watch_of_the_v2_API_runs_a_program_for_a_change()
    {
        foreach (var url in new[] { servers.EtcdUrl, servers.KvUrl })
        {
            // The watch starts after index 1, which may be that of this change.
            await InProcess.RunAsync("", "--peers", url, "set", "/first", "1");
            await InProcess.RunAsync("", "--peers", url, "set", "/run/key", "a b");
            using var watch = Command.Open(
                Cli.Program, new Dictionary<string, string>(), "--peers", url, "exec-watch", "--recursive", "--after-index", "1", "/run", "--",
                "sh", "-c", "echo $ETCD_WATCH_ACTION $ETCD_WATCH_KEY $ETCD_WATCH_VALUE $ETCD_WATCH_MODIFIED_INDEX");
            var line = await Cli.LineAsync(watch);
            watch.Kill();
            Assert.Matches(@"^set /run/key a b \d+$", line);
        }
    }

    [Fact]
    public async Task A_watch_ends_with_the_reader_of_its_output()
    {
        await _ctl.RunAsync("put", "piped", "1");
        var revision = await _ctl.RevisionAsync();
        using var shell = Command.Open(
            "bash", new Dictionary<string, string>(), "-c", $"'{Cli.Program}' --endpoints={servers.KvUrl} --dial-timeout=1m watch piped --rev={revision} | head -n 1");
        await Eventually.Holds(async () =>
        {
            await _ctl.RunAsync("put", "piped", "2");
            return shell.HasExited;
        }, "the watch has ended");
    }

    [Fact]
    public async Task Interactive_watches_report_progress()
    {
        await _ctl.RunAsync("put", "interactive", "1");
        var revision = await _ctl.RevisionAsync();
        var output = "";
        using var watch = new Process { StartInfo = new ProcessStartInfo(Cli.Program, [$"--endpoints={servers.KvUrl}", .. Cli.Patience, "watch", "-i"]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true } };
        watch.OutputDataReceived += (_, line) => output += $"{line.Data}\n";
        watch.Start();
        watch.BeginOutputReadLine();
        await watch.StandardInput.WriteLineAsync($"watch interactive --rev={revision}\nprogress");
        await Eventually.Holds(() => output.Contains($"progress notify: {revision}\n", StringComparison.Ordinal), "the progress is reported");
        Assert.StartsWith("PUT\ninteractive\n1\n", output, StringComparison.Ordinal);
        watch.StandardInput.Close();
        await watch.WaitForExitAsync();
        Assert.Equal(3, watch.ExitCode);
    }

    [Fact]
    public async Task A_mirror_has_all_keys_and_then_every_change()
    {
        var mirror = new Cli(servers.EtcdUrl);
        await _ctl.RunAsync("put", "app/old", "1");
        await _ctl.RunAsync("put", "app/gone", "1");
        await _ctl.RunAsync("put", "other", "1");
        using var copy = _ctl.Open("make-mirror", "--prefix=app/", "--dest-prefix=copy/", servers.EtcdUrl);
        await HoldsAsync("copy/gone\n1\ncopy/old\n1\n");
        await _ctl.RunAsync("put", "app/new", "2");
        await _ctl.RunAsync("del", "app/gone");
        await HoldsAsync("copy/new\n2\ncopy/old\n1\n");
        copy.Kill();

        Task HoldsAsync(string expected) => Eventually.Holds(
            async () => !copy.HasExited && await mirror.RunAsync("get", "copy/", "--prefix") == expected, $"the mirror has {expected}");
    }

    /// <summary>The check takes a minute. Ctrl+C ends it early, and it still cleans up and reports.</summary>
    [Fact]
    public async Task The_performance_is_checked()
    {
        const string prefix = "/etcdctl-check-perf/";
        using var check = _ctl.Open("check", "perf", "--auto-compact", "--auto-defrag");
        await Eventually.Holds(async () => await _ctl.RunAsync("get", prefix, "--prefix", "--count-only") != "0\n", "there are keys");
        var code = await Cli.InterruptAsync(check);
        var output = await check.StandardOutput.ReadToEndAsync();
        Assert.Matches(@"(PASS: Throughput is|FAIL: Throughput too low:) \d+ writes/s\n", output);
        Assert.Contains("\nDefragmented ", output, StringComparison.Ordinal);
        Assert.EndsWith(code == 0 ? "\nPASS\n" : "\nFAIL\n", output, StringComparison.Ordinal);
        await CountAsync(prefix, 0);
    }

    [Fact]
    public async Task The_memory_of_many_keys_is_measured()
    {
        var output = await _ctl.RunAsync("check", "datascale");
        Assert.Matches(@"^Start data scale check for work load \[10000 key-value pairs, 1024 bytes per key-value, 50 concurrent clients\]\.\nPASS: Approximate system memory used : -?[\d.]+ MB\.\n$", output);
        await CountAsync("/etcdctl-check-datascale/", 0);
    }

    private Task CountAsync(string prefix, int count) => Eventually.Holds(
        async () => await _ctl.RunAsync("get", prefix, "--prefix", "--count-only") == $"{count}\n", $"{prefix} has {count} keys");
}
