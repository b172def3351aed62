using System.Text;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Commands that keep running, and the programs that they start.</summary>
[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class LongCommandTests(TwoStores servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_lock_is_held_until_the_process_is_stopped()
    {
        using var holder = _ctl.Open("lock", "resource");
        Assert.StartsWith("resource/", await holder.LineAsync(), StringComparison.Ordinal);
        using var waiter = _ctl.Open("lock", "resource", "echo", "next");
        await CountAsync("resource/", 2);
        Assert.Equal(0, (await holder.InterruptAsync()).ExitCode);
        Assert.Equal("next", await waiter.LineAsync());
        await CountAsync("resource/", 0);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_program_knows_its_lock_and_its_exit_code_is_returned()
    {
        var result = await KvCtl.TryAsync(
            [$"--endpoints={servers.KvUrl}", "lock", "known", "--", "sh", "-c", "echo $ETCD_LOCK_KEY $ETCD_LOCK_REV; exit 7"]);
        Assert.Equal(7, result.ExitCode);
        Assert.Matches(@"^known/[0-9a-f]+ \d+\n$", result.Output);
        await CountAsync("known/", 0);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task An_election_has_one_leader_at_a_time()
    {
        using var first = _ctl.Open("elect", "job", "one");
        Assert.StartsWith("job/", await first.LineAsync(), StringComparison.Ordinal);
        Assert.Equal("one", await first.LineAsync());
        using var observer = _ctl.Open("elect", "--listen", "job");
        Assert.StartsWith("job/", await observer.LineAsync(), StringComparison.Ordinal);
        Assert.Equal("one", await observer.LineAsync());

        using var second = _ctl.Open("elect", "job", "two");
        await CountAsync("job/", 2);
        Assert.Equal(0, (await first.InterruptAsync()).ExitCode);
        Assert.StartsWith("job/", await second.LineAsync(), StringComparison.Ordinal);
        Assert.Equal("two", await second.LineAsync());
        Assert.StartsWith("job/", await observer.LineAsync(), StringComparison.Ordinal);
        Assert.Equal("two", await observer.LineAsync());
        Assert.Equal(0, (await second.InterruptAsync()).ExitCode);
        Assert.Equal(0, (await observer.InterruptAsync()).ExitCode);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_watch_prints_a_change_on_one_line_and_runs_a_program_with_it()
    {
        var start = $"{long.Parse(await _ctl.RevisionAsync(), null) + 1}";
        await _ctl.RunAsync("put", "watched", "a\tb");
        using var watch = _ctl.Open("watch", "watched", "--one-line", $"--rev={start}", "--", "printenv", "ETCD_WATCH_VALUE");
        Assert.Equal("PUT\twatched\ta\\tb", await watch.LineAsync());
        Assert.Equal("\"a\\tb\"", await watch.LineAsync());
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_watch_ends_with_the_reader_of_its_output()
    {
        await _ctl.RunAsync("put", "piped", "1");
        var revision = await _ctl.RevisionAsync();
        using var shell = Command.Open(
            "bash", new Dictionary<string, string>(), "-c", $"{KvCtl.InShell} --endpoints={servers.KvUrl} watch piped --rev={revision} | head -n 1");
        await Eventually.Holds(async () =>
        {
            await _ctl.RunAsync("put", "piped", "2");
            return shell.HasExited;
        }, "the watch has ended");
    }

    /// <summary>A write to a connection that the server has closed raises this signal.</summary>
    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_lock_survives_SIGPIPE()
    {
        using var holder = _ctl.Open("lock", "pipe");
        await holder.LineAsync();
        await holder.SignalAsync("PIPE");
        Assert.Equal(0, (await holder.InterruptAsync()).ExitCode);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_mirror_has_all_keys_and_then_every_change()
    {
        var mirror = new Cli(servers.OtherUrl);
        await _ctl.RunAsync("put", "app/old", "1");
        await _ctl.RunAsync("put", "app/gone", "1");
        await _ctl.RunAsync("put", "other", "1");
        using var copy = _ctl.Open("make-mirror", "--prefix=app/", "--dest-prefix=copy/", servers.OtherUrl);
        await HoldsAsync("copy/gone\n1\ncopy/old\n1\n");
        await _ctl.RunAsync("put", "app/new", "2");
        await _ctl.RunAsync("del", "app/gone");
        await HoldsAsync("copy/new\n2\ncopy/old\n1\n");
        Assert.Equal(130, (await copy.InterruptAsync()).ExitCode);

        Task HoldsAsync(string expected) => Eventually.Holds(
            async () => await mirror.RunAsync("get", "copy/", "--prefix") == expected, $"the mirror has {expected}");
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_mirror_copies_more_bytes_than_fit_one_request()
    {
        var value = new string('x', 100_000);
        for (var i = 0; i < 24; i++)
        {
            await _ctl.RunAsync("put", $"bulky/{i}", value);
        }

        using var copy = _ctl.Open("make-mirror", "--prefix=bulky/", servers.OtherUrl);
        var mirror = new Cli(servers.OtherUrl);
        await Eventually.Holds(
            async () => await mirror.RunAsync("get", "bulky/", "--prefix", "--count-only") == "24\n",
            "the mirror has all keys");
    }

    /// <summary>The check takes a minute. Ctrl+C ends it early, and it still cleans up and reports.</summary>
    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_performance_is_checked()
    {
        const string prefix = "/etcdctl-check-perf/";
        using var check = _ctl.Open("check", "perf", "--auto-compact", "--auto-defrag");
        await Eventually.Holds(async () => await _ctl.RunAsync("get", prefix, "--prefix", "--count-only") != "0\n", "there are keys");
        var (code, bytes, _) = await check.InterruptAsync();
        var output = Encoding.UTF8.GetString(bytes);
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
