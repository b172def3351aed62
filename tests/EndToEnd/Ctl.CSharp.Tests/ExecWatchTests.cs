using System.Diagnostics;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
[Trait("Tier", "extended")]
public sealed class ExecWatchTests(TwoStores servers) : IDisposable
{
    /// <summary>Prints a line for its start and for each signal.</summary>
    private const string Script = """
        [ -z "$Slow" ] || { echo starting; read line; }
        for name in HUP INT USR1; do trap "echo $name \$(cat '$0/run/key' '$0/run/cert' 2>&-)" $name; done
        trap 'echo TERM; exit 7' TERM
        echo "start $A"
        while :; do sleep 0.05; done 2>/dev/null
        """;

    private readonly Cli _ctl = new(servers.KvUrl);
    private readonly FaultyRelay _relay = FaultyRelay.To(servers.KvUrl);
    private readonly string _root = Directory.CreateTempSubdirectory("kv-watch-").FullName;
    private Process _kvctl = null!;

    public void Dispose()
    {
        _kvctl.Kill(entireProcessTree: true);
        _kvctl.Dispose();
        _relay.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_change_restarts_the_program_but_an_outage_or_a_refused_key_does_not()
    {
        await _ctl.RunAsync("put", "restart/A", "1");
        Start(KvCtl.Words, "--prefix=restart", "--watch");
        await ExpectAsync("start 1");

        await _ctl.RunAsync("put", "restart/LD_PRELOAD", "x");
        await WhenReportedAsync("keeps its settings: the key restart/LD_PRELOAD");
        await _ctl.RunAsync("del", "restart/", "--prefix");
        await WhenReportedAsync("keeps its settings: there are no keys below restart/");
        _relay.IsCut = true;
        await _ctl.RunAsync("put", "restart/A", "2");
        _relay.IsCut = false;

        await ExpectAsync("TERM", "start 2");
        _kvctl.Terminate();
        await ExpectEndAsync();
    }

    [Fact]
    public async Task Changed_files_cause_a_signal_and_a_changed_variable_a_restart()
    {
        await PutAsync("signal/A 1", "signal/tls/key k1", "signal/tls/cert c1");
        Start(KvCtl.Words, "--prefix=signal", $"--files=tls/={_root}/run", "--watch", "--signal=SIGUSR1");
        await ExpectAsync("start 1");

        await PutAsync("signal/A 1", "signal/tls/key k2", "signal/tls/cert c2");
        await ExpectAsync("USR1 k2c2");
        await _ctl.RunAsync("put", "signal/A", "2");
        await ExpectAsync("TERM", "start 2");

        _kvctl.Terminate();
        await ExpectEndAsync();
        Assert.False(Path.Exists($"{_root}/run"));
    }

    [Fact]
    public async Task A_program_without_a_handler_for_the_signal_is_restarted()
    {
        await PutAsync("slow/Slow 1", "slow/tls/key k1");
        Start(KvCtl.Words, "--prefix=slow", $"--files=tls/={_root}/run", "--watch", "--signal=HUP");
        await ExpectAsync("starting");

        await PutAsync("slow/tls/key k2");

        await WhenReportedAsync("has no handler for the signal");
        await ExpectAsync("starting");
        Assert.Equal("k2", await File.ReadAllTextAsync($"{_root}/run/key"));
    }

    [Fact]
    public async Task The_program_gets_each_signal_once_whether_it_is_for_kvctl_or_for_the_group()
    {
        await _ctl.RunAsync("put", "pass/A", "1");
        Start(["setsid", .. KvCtl.Words], "--prefix=pass", "--watch");
        await ExpectAsync("start 1");

        await Command.RunAsync("sh", "-c", $"kill -USR1 -{_kvctl.Id}");
        await ExpectAsync("USR1");
        await Command.RunAsync("sh", "-c", $"kill -HUP {_kvctl.Id}");
        await ExpectAsync("HUP");

        _kvctl.Terminate();
        await ExpectEndAsync();
    }

    [Fact]
    public async Task Kvctl_works_as_the_first_process_of_a_container()
    {
        await _ctl.RunAsync("put", "first/A", "1");
        string[] container =
            ["unshare", "--map-root-user", "--pid", "--fork", "--mount-proc", "--kill-child"];
        Start([.. container, .. KvCtl.Words], "--prefix=first", "--watch");
        await ExpectAsync("start 1");
        await _ctl.RunAsync("put", "first/A", "2");
        await ExpectAsync("TERM", "start 2");

        var first = await File.ReadAllTextAsync($"/proc/{_kvctl.Id}/task/{_kvctl.Id}/children");
        await Command.RunAsync("sh", "-c", $"kill -TERM {first}");

        await ExpectEndAsync();
    }

    [Fact]
    public async Task A_program_starts_from_the_cache_and_gets_the_current_settings_after_the_outage()
    {
        await _ctl.RunAsync("put", "cached/A", "1");
        string[] flags = ["--prefix=cached", $"--cache={_root}/cache"];
        // Without a login, the key of the cache is a file.
        string[] kvctl = ["env", $"KV_CLUSTER_HOME={_root}/home", .. KvCtl.Words];
        await Command.RunAsync(
            "env", [.. kvctl, $"--endpoints={_relay.Url}", "exec", .. flags, "--", "true"]);
        _relay.IsDown = true;
        await _ctl.RunAsync("put", "cached/A", "2");

        Start([.. kvctl[..3], "--command-timeout=2s"], [.. flags, "--watch"]);

        await ExpectAsync("start 1");
        await WhenReportedAsync("degraded: starting with the cached settings of revision");
        _relay.IsDown = false;
        await ExpectAsync("TERM", "start 2");
        Assert.True(File.Exists($"{_root}/home/_cache.key"));
    }

    /// <summary>A shell cannot trap a signal that it inherits as ignored, as below nohup.</summary>
    private void Start(string[] kvctl, params string[] flags) => _kvctl = Command.Begin(
        "env", new Dictionary<string, string>(),
        [
            "--default-signal", .. kvctl, $"--endpoints={_relay.Url}", "exec", .. flags, "--",
            "sh", "-c", Script, _root,
        ]);

    private Task<CommandResult> PutAsync(params string[] pairs) => KvCtl.TryWithInputAsync(
        $"\n{string.Concat(pairs.Select(pair => $"put {pair}\n"))}\n\n", $"--endpoints={servers.KvUrl}",
        "txn");

    private async Task ExpectAsync(params string[] lines)
    {
        foreach (var line in lines)
        {
            Assert.Equal(line, await EtcdCtl.LineAsync(_kvctl));
        }
    }

    private async Task ExpectEndAsync()
    {
        await ExpectAsync("TERM", "(end)");
        await _kvctl.WaitForExitAsync().WaitAsync(Eventually.TimeLimit);
        Assert.Equal(7, _kvctl.ExitCode);
    }

    private async Task WhenReportedAsync(string text)
    {
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        while (await _kvctl.StandardError.ReadLineAsync(limit.Token) is { } line)
        {
            if (line.Contains(text, StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"kvctl has ended without reporting '{text}'.");
    }
}
