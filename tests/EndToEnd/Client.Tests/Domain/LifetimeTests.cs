using System.Net;
using Kv.Client.Tests.Faults;
using static Kv.Client.Tests.Domain.SharedDomain;

namespace Kv.Client.Tests.Domain;

[Trait("Tier", "domain")]
public sealed class LifetimeTests
{
    /// <summary>A member accepts a ticket for this many seconds after its end.</summary>
    private const int ClockSkew = 10;

    [Fact]
    public async Task An_expired_ticket_is_refused_and_ends_its_login()
    {
        using var cluster = new DomainCluster(1);
        await cluster.StartAsync(ClockSkew);
        var url = cluster.Urls[0];
        await DomainCluster.BecomeAsync("web1", lifetime: "10s");
        var (status, token) = await PostAsync(url, NewHeader());
        Assert.Equal(HttpStatusCode.OK, status);

        // A client refuses to use an expired ticket, so the tokens are made before the ticket ends.
        var headers = new Stack<string>();
        await Eventually.Holds(
            async () => Record.Exception(() => headers.Push(NewHeader())) is not null, "the ticket expires");
        await Eventually.Holds(async () => !await IsAcceptedAsync(cluster, token), "the login ends");
        await Eventually.Holds(
            async () => await PostAsync(url, headers.Pop()) is (HttpStatusCode.BadRequest, var error)
                && error.Contains("ticket has expired"),
            "the member refuses the ticket");
    }

    [Fact]
    public async Task An_expired_ticket_is_logged_once_and_not_as_a_failed_member()
    {
        using var cluster = new DomainCluster(1);
        await cluster.StartAsync(ClockSkew);
        await DomainCluster.BecomeAsync("web1", lifetime: "15s");
        using var log = new TestLog();
        using var kv = log.Connect(
            $"Endpoints={cluster.Urls[0]};CaFile={cluster.AuthorityFile};Timeout=3;Identity=kerberos");
        await Eventually.Holds(
            async () => await Record.ExceptionAsync(() => kv.GetAsync("app/a")) is null, "the login works");

        await Eventually.Holds(
            async () => await Record.ExceptionAsync(() => kv.GetAsync("app/a")) is KvUnavailableException
                && log.Text.Contains("Cannot log in"),
            "the login is delayed");
        await Assert.ThrowsAsync<KvUnavailableException>(() => kv.GetAsync("app/a"));

        Assert.Single(log.Text.Split('\n'), line => line.Contains("Cannot log in"));
        Assert.DoesNotMatch("(?m)^The member at .* failed.*ticket", log.Text);
    }

    [Fact]
    public async Task Locks_and_watches_outlive_their_logins()
    {
        using var cluster = new DomainCluster(1);
        await cluster.StartAsync(ClockSkew);
        await DomainCluster.BecomeAsync("web1", lifetime: "15s");
        using var admin = AdminOf(cluster);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(3));
        var holding = HoldForThreeLoginsAsync();
        while (!holding.IsCompleted && await timer.WaitForNextTickAsync())
        {
            await DomainCluster.BecomeAsync("web1", lifetime: "15s");
        }

        await holding;

        async Task HoldForThreeLoginsAsync()
        {
            await Task.Yield();
            using var clients = await HoldLocksAsync(cluster, admin);
            for (var round = 0; round < 3; round++)
            {
                var (status, token) = await PostAsync(cluster.Urls[0], NewHeader());
                Assert.Equal(HttpStatusCode.OK, status);
                await Eventually.Holds(async () => !await IsAcceptedAsync(cluster, token), "a login ends");
            }

            await RequireAllWorkAsync(clients, admin);
        }
    }

    [Fact]
    public async Task Locks_outlast_two_minutes_without_the_domain_controller_and_a_failover_in_that_time()
    {
        using var cluster = new DomainCluster(3, Elections.AsShipped);
        await cluster.StartAsync();
        await DomainCluster.BecomeAsync("web1");
        using var admin = AdminOf(cluster);
        using var clients = await HoldLocksAsync(cluster, admin);

        await Command.RunAsync(
            "nft",
            "add table ip outage { chain out { type filter hook output priority 0; "
            + "ip daddr 192.0.2.1 drop; }; }");
        try
        {
            var outage = Task.Delay(TimeSpan.FromMinutes(2));
            // Without tickets, the clients can continue only with the logins that they have.
            File.Copy(DomainCluster.TicketFile, $"{cluster.Folder}/tickets");
            await Command.RunAsync($"{DomainCluster.Lab}/tool", "kdestroy");
            cluster.Nodes[0].Kill();
            await outage;
            await RequireAllWorkAsync(clients, admin, writes: false);

            // A start and a password need no domain controller, nor does a ticket that the client has.
            await cluster.StartAsync(cluster.Nodes[0]);
            using var atFirst = AdminOf(cluster, cluster.Urls[0]);
            await atFirst.PingAsync();
            File.Copy($"{cluster.Folder}/tickets", DomainCluster.TicketFile);
            Assert.Equal(HttpStatusCode.OK, (await PostAsync(cluster.Urls[1], NewHeader())).Status);
        }
        finally
        {
            await Command.RunAsync("nft", "delete table ip outage");
        }
    }

    private static KvClient AdminOf(DomainCluster cluster, string? url = null) => new(
        $"Endpoints={url ?? string.Join(',', cluster.Urls)};CaFile={cluster.AuthorityFile};Timeout=120;"
        + "User=root;Password=pw");

    private static async Task<bool> IsAcceptedAsync(DomainCluster cluster, string token) =>
        !(await cluster.ErrorOfAsync(cluster.Urls[0], token, "get app/a")).Contains("invalid auth token");

    private static async Task<Drivers> HoldLocksAsync(DomainCluster cluster, KvClient admin)
    {
        var access = new Access(cluster.Urls, cluster.AuthorityFile, Source: "kerberos");
        var clients = new Drivers(null)
        {
            new LibraryDriver(access), new KvctlDriver(access), new ModuleDriver(access),
            new BlockedDriver(access),
        };
        await admin.PutAsync("app/watched/first", "");
        await clients.EachAsync(async client =>
        {
            client.Watch("app/watched/", 1);
            await client.WhenSeenAsync("app/watched/first");
            await client.LockAsync($"app/lock/{client.Name}");
        });
        return clients;
    }

    private static async Task RequireAllWorkAsync(Drivers clients, KvClient admin, bool writes = true)
    {
        await admin.PutAsync("app/watched/last", "");
        await clients.EachAsync(async client =>
        {
            await client.WhenSeenAsync("app/watched/last");
            Assert.Equal(["app/watched/first", "app/watched/last"], client.Seen);
            Assert.True(await client.IsHeldAsync(), $"{client.Name} lost its lock");
            await Eventually.Holds(
                async () => !writes || await client.PutAsync($"app/{client.Name}") == Outcome.Applied,
                $"{client.Name} writes");
        });
        Assert.Equal(clients.Count, (await admin.GetAllAsync("app/lock/")).Entries.Count);
    }
}
