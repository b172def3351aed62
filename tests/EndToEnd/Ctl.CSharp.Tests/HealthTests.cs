using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class HealthTests
{
    [Fact]
    public async Task A_health_check_needs_no_login_and_still_reports_an_alarm()
    {
        using var cluster =
            await TestCluster.StartAsync(1, "--bcrypt-cost=4", "--quota-backend-bytes=100000");
        var ctl = new Cli(cluster.Endpoints);
        await ctl.RunAsync("user", "add", "root:pw");
        await ctl.RunAsync("auth", "enable");

        Assert.StartsWith($"{cluster.Endpoints} is healthy: ", await ctl.RunAsync("endpoint", "health"));
        var wrongPassword = await ctl.TryAsync("--user=root:wrong", "endpoint", "health");
        Assert.Equal(1, wrongPassword.ExitCode);
        Assert.Contains("authentication failed", wrongPassword.Error);

        await ctl.TryAsync("--user=root:pw", "put", "large", new string('x', 200_000));
        await Eventually.Holds(
            async () => (await ctl.RunAsync("--user=root:pw", "alarm", "list")).Contains("NOSPACE"),
            "the alarm is raised");
        var full = await ctl.TryAsync("endpoint", "health");
        Assert.Equal(1, full.ExitCode);
        Assert.Contains("is unhealthy: failed to commit proposal: ALARM NOSPACE", full.Error);
    }

    [Fact]
    public async Task A_port_without_HTTP_asks_for_a_login()
    {
        using var cluster = await TestCluster.StartAsync(
            1, "--bcrypt-cost=4", $"--listen-client-http-urls=http://127.0.0.1:{Ports.FreeOne()}");
        var ctl = new Cli(cluster.Endpoints);
        await ctl.RunAsync("user", "add", "root:pw");
        await ctl.RunAsync("auth", "enable");

        Assert.Contains("the check needs --user", (await ctl.TryAsync("endpoint", "health")).Error);
    }
}
