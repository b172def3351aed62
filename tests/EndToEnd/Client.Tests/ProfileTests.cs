using Grpc.Core;
using Kv.Client.Tests.Faults;
using Microsoft.Extensions.Configuration;

namespace Kv.Client.Tests;

[Trait("Tier", "extended")]
public sealed class ProfileTests(Lineage clusters) : IClassFixture<Lineage>
{
    private const string Moved = "continuing with its successor";

    private readonly string _key = Guid.NewGuid().ToString();

    private Lineage.Store Original => clusters.Original;

    private Lineage.Store Successor => clusters.Successor;

    [Fact]
    public async Task A_running_client_follows_two_restores_and_logs_each_once()
    {
        using var address = Original.Address();
        using var log = new TestLog();
        using var kv = log.Connect(TestClients.Settings(Original.Profile(address.Url)));
        await kv.PingAsync();
        foreach (var successor in new[] { Successor, clusters.SecondSuccessor })
        {
            address.Redirect(successor.Url);
            await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => kv.PingAsync()));
            await kv.PutAsync(_key, "");
            Assert.True(await successor.HasAsync(_key));
            Assert.Single(log.Text.Split('\n'), line => line.Contains($"{Moved} {successor.Id:x}"));
        }
    }

    [Fact]
    public async Task Locks_and_watches_work_at_a_successor()
    {
        using var kv = TestClients.Client(Original.Profile(Successor.Url));
        await using var held = await kv.LockAsync(_key);
        var batch = await kv.WatchAsync(_key, held.FencingToken).FirstAsync();
        Assert.Equal(held.Key, Assert.Single(batch.Changes).Key);
    }

    [Theory]
    [InlineData("012")]
    [InlineData("210")]
    [InlineData("01")]
    [InlineData("10")]
    [InlineData("301")]
    public async Task A_new_client_prefers_the_newest_successor_in_any_order_of_endpoints(string order)
    {
        Lineage.Store[] all = [Original, Successor, clusters.SecondSuccessor, clusters.Copy];
        using var kv = TestClients.Client(Original.Profile([.. order.Select(digit => all[digit - '0'].Url)]));
        await kv.PutAsync(_key, "");
        Assert.True(await all[order.Contains('2') ? 2 : 1].HasAsync(_key));
    }

    [Fact]
    public async Task A_copy_is_refused()
    {
        using var kv = TestClients.Client(Original.Profile(clusters.Copy.Url));
        var refusal = await Assert.ThrowsAsync<KvException>(() => kv.PutAsync(_key, ""));
        Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
        Assert.StartsWith(
            $"the profile is for cluster {Original.Id:x}, "
                + $"but {clusters.Copy.Url} belongs to cluster {clusters.Copy.Id:x}",
            refusal.Message);
        Assert.False(await clusters.Copy.HasAsync(_key));
    }

    [Fact]
    public async Task A_copy_is_no_mismatch_while_another_endpoint_is_down()
    {
        using var address = FaultyRelay.To(Nowhere());
        using var connection = new Transport.Connection(
            KvClientOptions.Parse(TestClients.Settings(Original.Profile(clusters.Copy.Url, address.Url)))
                .ToSettings());
        var (member, errors) = await connection.Core.Members.SearchAsync();
        Assert.Null(member);
        Assert.False(errors.All(connection.Core.Cluster.IsUnrelated));
        address.Redirect(Original.Url);
        Assert.Equal(address.Url, (await connection.ConnectAsync()).Text);
    }

    [Fact]
    public async Task A_client_waits_for_the_successor_instead_of_writing_to_the_revived_cluster()
    {
        using var address = Successor.Address();
        using var log = new TestLog();
        using var kv = log.Connect(TestClients.Settings(Original.Profile(address.Url)));
        await kv.PingAsync();

        address.Redirect(Original.Url);
        var reading = kv.PingAsync();
        await log.WhenLoggedAsync($"The member at {address.Url} failed");
        var writing = kv.PutAsync(_key, "");
        await Eventually.Holds(
            () => writing.IsCompleted || address.Connections > 25,
            "the client has tried more often than for a copy");

        address.Redirect(Successor.Url);
        await Task.WhenAll(reading, writing);
        Assert.Equal((true, false), (await Successor.HasAsync(_key), await Original.HasAsync(_key)));
    }

    [Fact]
    public async Task A_load_balancer_may_also_lead_to_the_replaced_cluster_and_to_a_copy()
    {
        using var balancer = Original.Address();
        balancer.Redirect(Original.Url, Successor.Url, Original.Url);
        using var kv = TestClients.Client(Original.Profile(balancer.Url));
        for (var wrong = 0; wrong < 8; wrong++)
        {
            await kv.PingAsync();
            await kv.PutAsync($"{_key}/{wrong}", "");
            Assert.True(await Successor.HasAsync($"{_key}/{wrong}"));
            balancer.Redirect(
                [clusters.Copy.Url, .. Enumerable.Repeat(Original.Url, wrong), Successor.Url]);
        }
    }

    [Fact]
    public async Task A_client_logs_in_at_the_successor_even_if_the_replaced_cluster_refuses_its_password()
    {
        const string Login = "User=root;Password=new";
        var original = await clusters.StartAsync();
        var successor = await clusters.StartAsync(replaced: original);
        using var address = original.Address();
        await original.ProtectAsync("old");
        await successor.ProtectAsync("new");

        // The successor is down, so the client settles on the replaced cluster.
        address.Redirect(Nowhere());
        using var kv = TestClients.Client($"{original.Profile(original.Url, address.Url)};{Login}");
        Assert.Contains(
            "authentication failed", (await Assert.ThrowsAsync<KvException>(() => kv.PingAsync())).Message);
        address.Redirect(successor.Url);
        await kv.PutAsync(_key, "");
        Assert.True(await successor.HasAsync(_key, Login));

        // A replaced cluster that ignores the header must not get as far as refusing the password.
        using var older = original.Address();
        older.HidesClusterId = true;
        using var mixed = TestClients.Client($"{original.Profile(older.Url, successor.Url)};{Login}");
        Assert.NotNull(await mixed.GetAsync(_key));

        // A client with a token of the replaced cluster reads the current password for its new login.
        var file = Path.Combine(original.Folder, "password");
        await File.WriteAllTextAsync(file, "old");
        address.Redirect(original.Url);
        using var running =
            TestClients.Client($"{original.Profile(address.Url)};User=root;PasswordFile={file}");
        Assert.Null(await running.GetAsync(_key));
        await File.WriteAllTextAsync(file, "new");
        address.Redirect(successor.Url);
        Assert.NotNull(await running.GetAsync(_key));
    }

    [Fact]
    public async Task A_server_that_ignores_the_header_is_checked_for_each_connection()
    {
        using var address = Original.Address();
        address.HidesClusterId = true;
        using var kv = TestClients.Client(Original.Profile(address.Url));
        await kv.PingAsync();

        address.Redirect(clusters.Copy.Url);
        await Eventually.Holds(
            async () => await Record.ExceptionAsync(() => kv.PingAsync()) is not null,
            "the client notices the change");
        var refusal = await Assert.ThrowsAsync<KvException>(() => kv.PutAsync(_key, ""));
        Assert.StartsWith("the profile is for cluster", refusal.Message);
        Assert.False(await clusters.Copy.HasAsync(_key));

        address.Redirect(clusters.Copy.Url, clusters.Copy.Url, Original.Url);
        await kv.PutAsync(_key, "");
        Assert.True(await Original.HasAsync(_key));
    }

    [Fact]
    public async Task Endpoints_override_the_profile_and_turn_off_its_check()
    {
        using var kv = TestClients.Client($"{Original.Profile(Original.Url)};Endpoints={clusters.Copy.Url}");
        await kv.PutAsync(_key, "");
        Assert.True(await clusters.Copy.HasAsync(_key));
    }

    [Fact]
    public async Task Settings_load_through_a_profile()
    {
        var connectionString = TestClients.Settings(Original.Profile(Successor.Url));
        using var kv = new KvClient(connectionString);
        await kv.PutAsync($"{_key}/Color", "blue");
        using var settings = (ConfigurationRoot)new ConfigurationBuilder()
            .AddKv(connectionString, $"{_key}/", startupTimeout: Eventually.TimeLimit).Build();
        Assert.Equal("blue", settings["Color"]);
    }

    [Fact]
    public async Task A_bound_profile_supplies_the_authority_unless_CaFile_overrides_it()
    {
        using var cluster = TestCluster.PlanSecure(1);
        using var authority = new TestCertificates(cluster.Directory);
        var (certificate, key, _) = authority.IssueNode("node");
        await cluster.Nodes[0].Start(TestCertificates.Flags(certificate, key, authority.AuthorityFile))
            .WhenReadyAsync();
        var path = Path.Combine(cluster.Directory, "prod.kvprofile");
        await File.WriteAllTextAsync(
            path, $"endpoints: {cluster.Endpoints}\n{await File.ReadAllTextAsync(authority.AuthorityFile)}");
        var options = KvClientOptions.Parse(TestClients.Settings($"CertFile={certificate};KeyFile={key}"));
        new ConfigurationBuilder().AddInMemoryCollection([new("Profile", path)]).Build().Bind(options);

        using var kv = new KvClient(options);
        await kv.PingAsync();
        options.CaFile = "missing.pem";
        Assert.Contains("missing.pem", Assert.Throws<ArgumentException>(() => new KvClient(options)).Message);
    }

    [Fact]
    public void A_file_without_endpoints_is_refused() => Assert.Contains(
        "is not a profile from Export-KvProfile: it has no endpoints",
        Assert.Throws<ArgumentException>(() => new KvClient(Original.Profile())).Message);

    private static string Nowhere() => $"http://127.0.0.1:{Ports.FreeOne()}";
}
