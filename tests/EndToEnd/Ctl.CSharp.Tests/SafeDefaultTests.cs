using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Commands that fail in kvctl, although etcdctl runs them with a surprising result.</summary>
[Collection(OneByOne.Name)]
public sealed class SafeDefaultTests(TwoStores servers)
{
    /// <summary>This name never resolves.</summary>
    private const string Remote = "n1.invalid:2379";

    private readonly Cli _ctl = new(servers.KvUrl);

    [Theory]
    [InlineData("put typed hello world", "")]
    [InlineData("txn", "\nput typed hello world\n\n\n")]
    [InlineData("txn", "\nget a b c\n\n\n")]
    [InlineData("get a b c", "")]
    [InlineData("watch a b c", "")]
    [InlineData("role grant-permission r read a b c", "")]
    [InlineData("role revoke-permission r a b c", "")]
    [InlineData("defrag n2:2379", "")]
    [InlineData("endpoint health n2:2379", "")]
    [InlineData("member list x", "")]
    [InlineData("lease list x", "")]
    [InlineData("set /typed hello world", "")]
    [InlineData("rm /a /b", "")]
    public async Task An_extra_argument_is_refused(string line, string input)
    {
        var (code, _, error) = await InProcess.RunAsync(
            input, [$"--endpoints={servers.KvUrl}", .. line.Split(' ')]);

        Assert.Equal(128, code);
        Assert.Contains("too many arguments", error, StringComparison.Ordinal);
        Assert.Empty(await _ctl.RunAsync("get", "typed"));
    }

    [Theory]
    [InlineData("exec --prefix a/ --prefix= -- true", "", "--prefix is empty")]
    [InlineData("task run t --time-zone=UTC --time-zone=CET -- true", "", "--time-zone takes one value")]
    [InlineData("-w json put dropped 1 --write-out=fields", "", "--write-out takes one value")]
    [InlineData("role grant-permission r read */shop/*", "", "cannot cover a pattern")]
    [InlineData("del dropped --prefix=false --prefix", "", "--prefix takes one value")]
    [InlineData("set /dropped 1 --ttl 5 --ttl 6", "", "--ttl takes one value")]
    [InlineData("txn", "\nput dropped 1 --lease=1 --lease=0\n\n\n", "--lease takes one value")]
    [InlineData("txn", "\nput dropped 1 --comment=why\n\n\n", "--comment has no effect")]
    [InlineData("txn", "\nget dropped --as-of=15m\n\n\n", "--as-of has no effect")]
    [InlineData("txn", "\nput dropped 1 --user=other\n\n\n", "--user has no effect")]
    [InlineData("get dropped --as-of=", "", "--as-of is empty")]
    [InlineData("check perf --prefix=", "", "--prefix is empty")]
    [InlineData("make-mirror --prefix=", "", "--prefix is empty")]
    [InlineData("user add dropped:secret --no-password", "", "choose only one")]
    public async Task A_value_that_would_be_dropped_is_refused(string line, string input, string message)
    {
        var (code, _, error) = await InProcess.RunAsync(
            input, [$"--endpoints={servers.KvUrl}", .. line.Split(' ')]);

        Assert.Equal(128, code);
        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.Empty(await _ctl.RunAsync("get", "dropped"));
    }

    [Fact]
    public async Task A_flag_can_be_repeated_with_the_same_value() =>
        Assert.Empty(await _ctl.RunAsync("get", "dropped", "--prefix", "--prefix", "--limit=1", "--limit=1"));

    [Theory]
    [InlineData("del --prefix ", "")]
    [InlineData("del --from-key ", "")]
    [InlineData("del --range unset ", "")]
    [InlineData("del --all unset", "")]
    [InlineData("txn", "\ndel \"\" --prefix\n\n\n")]
    [InlineData("role grant-permission r read --prefix ", "")]
    [InlineData("role grant-permission r read --from-key ", "")]
    public async Task An_empty_key_does_not_select_all_keys(string line, string input)
    {
        await _ctl.RunAsync("put", "unset", "1");

        var (code, _, error) = await InProcess.RunAsync(
            input, [$"--endpoints={servers.KvUrl}", .. line.Split(' ')]);

        Assert.Equal(128, code);
        Assert.Contains("--all", error, StringComparison.Ordinal);
        Assert.Equal("1\n", await _ctl.RunAsync("del", "unset"));
    }

    [Fact]
    public async Task The_flag_all_selects_all_keys()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var ctl = new Cli(cluster.Endpoints);
        await ctl.RunAsync("put", "a", "1");
        await ctl.RunAsync("put", "z", "1");
        await ctl.RunAsync("role", "add", "r");

        Assert.Equal("2\n", await ctl.RunAsync("del", "--all"));
        await ctl.RunAsync("role", "grant-permission", "r", "read", "--all");
        Assert.Contains("<open ended>", await ctl.RunAsync("role", "get", "r"), StringComparison.Ordinal);
        await ctl.RunAsync("role", "revoke-permission", "r", "--all");
        Assert.Equal("Role r\nKV Read:\nKV Write:\n", await ctl.RunAsync("role", "get", "r"));
    }

    [Fact]
    public async Task A_range_is_deleted_only_with_its_flag()
    {
        await _ctl.RunAsync("put", "range/1", "1");
        await _ctl.RunAsync("put", "range/2", "1");

        var refused = await _ctl.TryAsync("del", "range/1", "range/3");

        Assert.Contains("add --range", refused.Error, StringComparison.Ordinal);
        Assert.Equal("2\n", await _ctl.RunAsync("del", "range/1", "range/3", "--range"));
    }

    [Theory]
    [InlineData($"--endpoints={Remote} --user=app:secret get a")]
    [InlineData($"--endpoints={Remote} --auth-jwt-token=secret get a")]
    [InlineData($"--endpoints={Remote} user add app:secret")]
    [InlineData($"--endpoints={Remote} user passwd app --interactive=false")]
    [InlineData($"--endpoints=LOCAL make-mirror --dest-user=app:secret {Remote}")]
    [InlineData($"--peers={Remote} --username=app:secret ls")]
    [InlineData($"--peers={Remote} user add app:secret")]
    [InlineData($"--peers={Remote} user passwd app")]
    public async Task No_secret_is_sent_to_a_bare_host_without_TLS(string line)
    {
        var words = line.Replace("LOCAL", servers.KvUrl, StringComparison.Ordinal).Split(' ');

        var (code, _, error) = await InProcess.RunAsync("secret\n", words);

        Assert.Equal(128, code);
        Assert.Contains($"would be sent to {Remote} unencrypted", error, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Wine", "unsupported")]
    [InlineData("--cacert", "get")]
    [InlineData("--ca-file", "ls")]
    public async Task With_an_authority_a_bare_host_never_gets_plain_HTTP(string flag, string command)
    {
        var directory = Directory.CreateTempSubdirectory("kvctl-");
        using var authority = new TestCertificates(directory.FullName);
        var host = new Uri(servers.KvUrl).Authority;

        var result = await InProcess.RunAsync(
            "", $"--endpoints={host}", $"{flag}={authority.AuthorityFile}", command, "/");

        directory.Delete(recursive: true);
        Assert.NotEqual(0, result.ExitCode);
    }

    [Fact]
    [Trait("Tier", "extended")]
    [Trait("Needs", "linux")]
    public async Task A_mirror_skips_keys_with_a_lease_and_says_so()
    {
        var lease = $"--lease={(await _ctl.RunAsync("lease", "grant", "600")).Split(' ')[1]}";
        await _ctl.RunAsync("put", "leased/later", "1");
        await _ctl.RunAsync("put", "leased/session", "1", lease);
        using var mirror = _ctl.Open("make-mirror", "--prefix=leased/", servers.OtherUrl);
        await HoldsAsync("leased/later\n1\n");

        await _ctl.RunAsync("lock", "leased/job", "--owner=4711", "--ttl=600");
        await _ctl.RunAsync("put", "leased/later", "2", lease);
        await _ctl.RunAsync("put", "leased/last", "3");

        await HoldsAsync("leased/last\n3\n");
        var error = (await mirror.InterruptAsync()).Error;
        Assert.Contains("Skipped 1 key with a lease", error, StringComparison.Ordinal);

        Task HoldsAsync(string expected) => Eventually.Holds(
            async () => await new Cli(servers.OtherUrl).RunAsync("get", "leased/", "--prefix") == expected,
            $"the mirror has {expected}");
    }

    [Fact]
    [Trait("Tier", "extended")]
    [Trait("Needs", "linux")]
    public async Task The_name_etcdctl_keeps_the_results_of_etcdctl()
    {
        await RunAsync("put", "old/1", "hello", "world");
        Assert.Equal("hello", await _ctl.RunAsync("get", "old/1", "--raw"));
        Assert.Equal("hello\n", await RunAsync("get", "old/1", "-w=json", "-w=simple", "--print-value-only"));
        Assert.Equal("1\n", await RunAsync("del", "old/1", "old/2"));

        await RunAsync("role", "add", "old");
        await RunAsync("role", "grant-permission", "old", "read", "", "--prefix");
        await RunAsync("role", "delete", "old");

        // The command ends at its first endpoint.
        await RunAsync($"--endpoints={Remote}", "--auth-jwt-token=secret", "member", "list");

        var lease = (await _ctl.RunAsync("lease", "grant", "600")).Split(' ')[1];
        await _ctl.RunAsync("put", "old/session", "1", $"--lease={lease}");
        using var mirror = new RunningCommand(
            [Cli.AsEtcdctl, .. Words("make-mirror", "--prefix=old/", servers.OtherUrl)]);
        await Eventually.Holds(
            async () => await new Cli(servers.OtherUrl).RunAsync("get", "old/session") != "", "it is copied");

        string[] Words(params string[] words) => KvCtl.WithLimits([$"--endpoints={servers.KvUrl}", .. words]);

        Task<string> RunAsync(params string[] words) => Command.RunAsync(Cli.AsEtcdctl, Words(words));
    }
}
