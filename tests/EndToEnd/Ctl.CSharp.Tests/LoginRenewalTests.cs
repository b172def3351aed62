using Harness;
using Kv.Client;
using Kv.Client.Core.Leases;
using Kv.Client.Transport;
using Kv.Ctl.Connecting;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Commands log in again when their token is no longer valid. Setting a password invalidates the user's tokens.</summary>
[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class LoginRenewalTests
{
    private const string Root = "--user=root:pw";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "interop")]
    public async Task Long_commands_survive_a_restart_with_invalid_tokens(bool isEtcd)
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        cluster.Nodes[0].Program = isEtcd ? Tools.Etcd : null;
        var ctl = await StartAsync(cluster);
        await ctl.RunAsync(Root, "put", "app/key", "before");
        using var watch = ctl.Open(Root, "watch", "copy/key", "--one-line", "--rev=1");
        using var mirror = ctl.Open(Root, "make-mirror", "--prefix=app/", "--dest-prefix=copy/", "--dest-user=root:pw", cluster.Endpoints);
        using var holder = ctl.Open(Root, "lock", "job", "--ttl=600");
        using var observer = ctl.Open(Root, "elect", "--listen", "job");
        Assert.Equal("PUT\tcopy/key\tbefore", await watch.LineAsync());
        Assert.Equal(await holder.LineAsync(), await observer.LineAsync());
        Assert.StartsWith("kv-lock; ", await observer.LineAsync(), StringComparison.Ordinal);
        using var waiter = ctl.Open(Root, "elect", "job", "next");
        await Eventually.Holds(async () => await ctl.RunAsync(Root, "get", "job/", "--prefix", "--count-only") == "2\n", "it waits");

        await InvalidateTokensAsync(cluster);
        await cluster.Nodes[0].Start().WhenReadyAsync();

        await ctl.RunAsync(Root, "put", "app/key", "after");
        Assert.Equal("PUT\tcopy/key\tafter", await watch.LineAsync());
        Assert.Equal(0, (await holder.InterruptAsync()).ExitCode);
        Assert.Equal(await waiter.LineAsync(), await observer.LineAsync());
    }

    [Fact]
    public async Task A_renewal_logs_in_again_unless_the_password_has_changed()
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        var ctl = await StartAsync(cluster);
        using var connection = await Connector.OpenAsync(new ClientSettings
        {
            Endpoints = [cluster.Endpoints],
            User = "root",
            Password = "pw",
            DialTimeout = Eventually.TimeLimit,
            CommandTimeout = Eventually.TimeLimit,
        });
        var lease = Convert.ToInt64((await ctl.RunAsync(Root, "lease", "grant", "600")).Split(' ')[1], 16);

        await InvalidateTokensAsync(cluster);
        Assert.Equal(600, (await connection.Core.RenewAsync(lease, default)).Response.Ttl);

        await InvalidateTokensAsync(cluster, "other");
        var refusal = await Assert.ThrowsAsync<KvException>(() => connection.Core.RenewAsync(lease, default));
        Assert.Contains("authentication failed", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<Cli> StartAsync(TestCluster cluster)
    {
        await cluster.StartAllAsync();
        var ctl = new Cli(cluster.Endpoints);
        await ctl.RunAsync("user", "add", "root:pw");
        await ctl.RunAsync("auth", "enable");
        return ctl;
    }

    private static async Task InvalidateTokensAsync(TestCluster cluster, string password = "pw")
    {
        var result = await InProcess.RunAsync(
            $"{password}\n", [$"--endpoints={cluster.Endpoints}", .. EtcdCtl.TimeoutFlags, Root, "user", "passwd", "root", "--interactive=false"]);
        Assert.True(result.ExitCode == 0, result.Error);
    }
}
