using System.Text;
using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>No argument is ignored, wherever it is.</summary>
[Collection(OneByOne.Name)]
public sealed class FlagPositionTests(TwoStores servers) : IClassFixture<TwoStores>
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Theory]
    [InlineData("--endpionts=staging del kept --prefix", "unknown flag: --endpionts; did you mean --endpoints?")]
    [InlineData("--endpionts staging del kept", "unknown flag: --endpionts")]
    [InlineData("-x del kept", "unknown shorthand flag: 'x'")]
    [InlineData("--limit=1 del kept", "unknown flag: --limit")]
    [InlineData("member --lerner=true list", "unknown flag: --lerner")]
    [InlineData("staging del kept", "unknown command \"staging\" for \"kvctl\"")]
    [InlineData("--hex false del kept", "unknown command \"false\" for \"kvctl\"")]
    [InlineData("del --prefix=", "")]
    [InlineData("del kept --prefix=", "invalid argument \"\" for \"--prefix\" flag")]
    [Trait("Tier", "interop")]
    public async Task A_mistake_fails_as_in_etcdctl_and_changes_nothing(string line, string error)
    {
        await _ctl.RunAsync("put", "kept", "1");
        var theirs = await Command.TryAsync(
            Tools.NewEtcdCtl, KvCtl.WithLimits([$"--endpoints={servers.KvUrl}", .. line.Split(' ')]));
        var ours = await _ctl.TryAsync(line.Split(' '));
        Assert.NotEqual(0, theirs.ExitCode);
        Assert.NotEqual(0, ours.ExitCode);
        Assert.StartsWith($"Error: {error}", ours.Error, StringComparison.Ordinal);
        Assert.Equal("kept\n1\n", await _ctl.RunAsync("get", "kept"));
    }

    [Theory]
    [InlineData("--prefix --print-value-only get place/")]
    [InlineData("--print-value-only --limit 1 --prefix ge place/")]
    [InlineData("--password del --print-value-only get place/a")]
    [InlineData("--password=padded== --print-value-only get place/a")]
    [InlineData("--password= -wsimple --print-value-only get -- place/a")]
    public async Task Flags_work_before_the_command(string line)
    {
        await _ctl.RunAsync("put", "place/a", "1");
        Assert.Equal("1\n", await _ctl.RunAsync(line.Split(' ')));
    }

    [Fact]
    public async Task A_value_is_not_mistaken_for_the_command() =>
        Assert.Contains("kvctl make-mirror - ", await _ctl.RunAsync("--prefix", "del", "make-mirror", "--help"), StringComparison.Ordinal);

    [Theory]
    [InlineData("--swap-with-value other set /kept 2", "Compare failed")]
    [InlineData("--with-value=other rm /kept", "Compare failed")]
    [InlineData("--endpionts=staging rm /kept", "unknown flag: --endpionts")]
    public async Task Commands_of_the_v2_API_ignore_no_flag(string line, string error)
    {
        string[] flags = [$"--endpoints={servers.KvUrl}", "--timeout=1m", "--total-timeout=1m"];
        Assert.Equal(0, (await InProcess.RunAsync("", [.. flags, "set", "/kept", "1"])).ExitCode);
        Assert.Contains(error, (await InProcess.RunAsync("", [.. flags, .. line.Split(' ')])).Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_peers_flag_takes_precedence_over_the_endpoints_variable()
    {
        using var list = new RunningCommand(
            $"ETCDCTL_ENDPOINTS={servers.OtherUrl}", Cli.Program, $"--peers={servers.KvUrl}", "--timeout=1m", "--total-timeout=1m", "member", "list");
        Assert.Contains(servers.KvUrl, Encoding.UTF8.GetString((await list.FinishAsync()).Output), StringComparison.Ordinal);
    }
}
