using Harness;
using Kv.Client.Transport;
using Xunit;

namespace Kv.Ctl.Tests;

[Trait("Tier", "extended")]
public sealed class ReconnectTests
{
    [Fact]
    public async Task A_call_logs_in_again_if_a_probe_has_replaced_its_connection()
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        await cluster.StartAllAsync();
        var cli = new Cli(cluster.Endpoints);
        await cli.RunAsync("user", "add", "root:pw");
        await cli.RunAsync("auth", "enable");
        using var connection = new Connection(new()
        {
            Endpoints = [cluster.Endpoints],
            User = "root",
            Password = "pw",
            CommandTimeout = Eventually.TimeLimit,
        });
        List<string?> tokens = [];

        var member = await CallAsync();
        await member.Sockets.CloseAllAsync();
        await Eventually.Holds(
            async () => (await connection.Core.Members.Current.ProbeAsync()).Responds,
            "a probe has connected");
        await CallAsync();

        Assert.NotEqual(tokens[0], tokens[^1]);

        Task<MemberChannel> CallAsync() => connection.RunAsync(
            async (chosen, options) =>
            {
                tokens.Add(options.Headers!.GetValue("token"));
                await chosen.CallAsync(Rpc.MemberList, new(), options);
                return chosen;
            },
            isRepeatable: false);
    }
}
