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
            CommandTimeout = Eventually.Patience,
        });
        List<string?> tokens = [];

        await connection.RunAsync(
            0,
            async (_, member, options) =>
            {
                tokens.Add(options.Headers!.GetValue("token"));
                if (tokens.Count == 1)
                {
                    member.Sockets.CloseOlderThan(TimeSpan.MinValue);
                    await Eventually.Holds(async () => (await member.ProbeAsync()).Responds, "it reconnects");
                }

                return await member.CallAsync(Rpc.MemberList, new(), options);
            },
            new(IsRepeatable: false),
            CancellationToken.None);

        Assert.NotEqual(tokens[0], tokens[^1]);
    }
}
