using System.Text.Json;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>The flags of "lock" that etcdctl does not have, and keys that are not claims.</summary>
[Collection(OneByOne.Name)]
public sealed class SharedLockTests(TwoStores servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Theory]
    [InlineData("--max-holders=0", "between 1 and 1000")]
    [InlineData("--owner=", "between 1 and 200 characters")]
    [InlineData("--owner=a", "--owner needs --ttl")]
    [InlineData("--owner=a --ttl=0", "--owner needs --ttl")]
    [InlineData("--no-expiry", "--no-expiry needs --owner")]
    [InlineData("--owner=a --no-expiry --ttl=5", "cannot be used with --ttl")]
    [InlineData("--resume", "need --owner")]
    [InlineData("--release", "need --owner")]
    [InlineData("--owner=a --resume --release", "cannot be used together")]
    [InlineData("--owner=a --list", "cannot be used together")]
    [InlineData("--owner=a --ttl=600 true", "take no program")]
    [InlineData("--list true", "take no program")]
    [InlineData("--owner=a --ttl=600 -w fields", "only the output formats")]
    public async Task Flags_that_do_not_fit_together_take_no_lock(string flags, string expected)
    {
        var (code, _, error) = await _ctl.TryAsync(["lock", "mistaken", .. flags.Split(' ')]);
        Assert.Equal(128, code);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.Empty(await _ctl.RunAsync("lock", "mistaken", "--list"));
    }

    [Fact]
    public async Task A_lock_without_expiry_has_a_lease_of_a_century()
    {
        var held = await _ctl.RunAsync("lock", "lasting", "--owner=a", "--no-expiry", "-w", "json");
        using var json = JsonDocument.Parse(held);
        var lease = $"{json.RootElement.GetProperty("lease").GetInt64():x}";

        Assert.Contains("TTL(3153600000s)", await _ctl.RunAsync("lease", "timetolive", lease));
    }

    [Fact]
    public async Task An_owners_lock_is_listed_resumed_and_released()
    {
        string[] own = ["lock", "run", "--owner=4711", "--ttl=600"];
        var key = (await _ctl.RunAsync([.. own, "--reason=a\nb"])).Trim();
        var lease = (await _ctl.RunAsync("lease", "grant", "600")).Split(' ')[1];
        await _ctl.RunAsync("put", "run/note", "secret", $"--lease={lease}");
        await _ctl.RunAsync("put", "run/data", "ignored");
        Assert.Equal(key, (await _ctl.RunAsync([.. own, "--resume"])).Trim());
        Assert.Matches(
            $@"^holder, {key}, \S+Z, .*\(owner 4711\): a\\x0ab\nblocker, run/note, , \n$",
            await _ctl.RunAsync("lock", "run", "--list"));
        using var json = JsonDocument.Parse(await _ctl.RunAsync("lock", "run", "--list", "-w", "json"));
        Assert.Equal("a\nb", json.RootElement.GetProperty("keys")[0].GetProperty("reason").GetString());

        await _ctl.RunAsync("lock", "run", "--owner=4711", "--release");
        await _ctl.RunAsync("lock", "run", "--owner=4711", "--release");
        var (code, _, error) = await _ctl.TryAsync([.. own, "--resume"]);
        Assert.Equal(1, code);
        Assert.Contains("'4711' does not hold the lock 'run'", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_release_fails_for_a_lost_lock_and_is_quiet_for_one_that_was_never_held()
    {
        string[] release = ["lock", "gone", "--owner=4711", "--release"];
        var never = await _ctl.TryAsync(release);
        Assert.Equal((0, ""), (never.ExitCode, never.Error));

        await _ctl.RunAsync("del", (await _ctl.RunAsync("lock", "gone", "--owner=4711", "--ttl=600")).Trim());
        var lost = await _ctl.TryAsync(release);
        Assert.Equal(1, lost.ExitCode);
        Assert.StartsWith("Error: '4711' lost the lock 'gone'", lost.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "extended")]
    [Trait("Needs", "linux")]
    public async Task A_third_program_waits_for_one_of_two_holders()
    {
        string[] words = ["lock", "pair", "--max-holders=2", "--ttl=600"];
        using var first = _ctl.Open(words);
        using var second = _ctl.Open(words);
        await Task.WhenAll(first.LineAsync(), second.LineAsync());
        using var third = _ctl.Open([.. words, "echo", "ran"]);
        await Eventually.Holds(
            async () => (await _ctl.RunAsync("lock", "pair", "--list")).Contains("waiter, "), "it waits");
        await first.InterruptAsync();
        Assert.Equal("ran", await third.LineAsync());
        Assert.Equal(0, (await second.InterruptAsync()).ExitCode);
    }

    [Fact]
    [Trait("Tier", "extended")]
    [Trait("Needs", "linux")]
    public async Task An_expiring_key_is_named_and_never_printed_as_the_leader()
    {
        const string Warning = "Warning: 'billing' is blocked by the key 'billing/2027-01-03'";
        var lease = (await _ctl.RunAsync("lease", "grant", "600")).Split(' ')[1];
        await _ctl.RunAsync("put", "billing/2027-01-03", "done", $"--lease={lease}");
        var endpoints = $"--endpoints={servers.KvUrl}";
        using var observer = ServerProcess.Start(
            Cli.Program, KvCtl.WithLimits(endpoints, "elect", "--listen", "billing"));
        using var candidate = ServerProcess.Start(
            Cli.Program, KvCtl.WithLimits(endpoints, "elect", "billing", "winner"));
        await Task.WhenAll(observer.WhenLoggedAsync(Warning), candidate.WhenLoggedAsync(Warning));
        await _ctl.RunAsync("lease", "revoke", lease);
        await observer.WhenLoggedAsync("winner");
        Assert.DoesNotContain("done", observer.Log, StringComparison.Ordinal);
    }
}
