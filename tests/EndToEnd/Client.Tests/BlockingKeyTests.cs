using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Kv.Client.Tests;

/// <summary>A key below the name of a lock or election that is not a claim.</summary>
[Collection(SharedServer.Name)]
public sealed class BlockingKeyTests(SharedServer server)
{
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task An_expiring_key_is_named_in_warnings_and_timeouts()
    {
        const string Expected = "'dated' is blocked by the key 'dated/2027-01-03', which is not a claim";
        await _kv.PutAsync("dated/2027-01-03", "done", Week);
        using var log = new TestLog();
        using var kv = log.Connect(server.ConnectionString);
        using var stop = new CancellationTokenSource();
        var campaign = kv.CampaignAsync("dated", "me", stop.Token);
        await log.WhenLoggedAsync(Expected);
        await stop.CancelAsync();
        var canceled = await Assert.ThrowsAsync<OperationCanceledException>(() => campaign);
        Assert.Equal(stop.Token, canceled.CancellationToken);
        Assert.StartsWith($"The election 'dated' was not won in time. {Expected}", canceled.Message);

        var timeout = await Assert.ThrowsAsync<KvLockTimeoutException>(
            () => kv.AcquireLockAsync("dated", new() { Timeout = TimeSpan.Zero }));
        Assert.Contains(Expected, timeout.Message);
        var state = await kv.GetLockAsync("dated");
        Assert.Equal((0, "dated/2027-01-03"), (state.Holders.Count, Assert.Single(state.BlockingKeys)));
    }

    [Fact]
    public async Task A_key_that_is_not_a_claim_never_leads()
    {
        using var log = new TestLog();
        using var kv = log.Connect(server.ConnectionString);
        await using var leaders = kv.WatchLeaderAsync("stray").GetAsyncEnumerator();
        Assert.True(await leaders.MoveNextAsync() && leaders.Current is null);
        var next = leaders.MoveNextAsync();
        await _kv.PutAsync("stray/today", "done", Week);
        await log.WhenLoggedAsync("the key 'stray/today'");
        Assert.Null(await kv.GetLeaderAsync("stray"));
        Assert.Single(log.Text.Split('\n'), line => line.Contains("stray/today"));

        var campaign = _kv.CampaignAsync("stray", "me");
        await _kv.DeleteAsync("stray/today");
        await using var leadership = await campaign;
        Assert.Equal((true, "me"), (await next, leaders.Current?.Value.ToString()));
    }

    [Fact]
    public async Task The_health_check_names_the_key_for_as_long_as_it_blocks()
    {
        // The service is not next to the key in the queue, and is still waiting after the key is gone.
        await using var first = await _kv.CampaignAsync("ledger", "first");
        var second = await QueueAsync(1);
        await _kv.PutAsync("ledger/2027-01-03", "done", Week);
        var third = await QueueAsync(2);
        var builder = HostingTests.CreateBuilder(server.ConnectionString);
        builder.AddKvClient("kv").Services.AddKvLeaderService<Idle>("ledger");
        using var host = builder.Build();
        await host.StartAsync();
        await Eventually.Holds(
            async () => await HealthAsync() is { Status: HealthStatus.Degraded, Description: { } text }
                && text.Contains("the key 'ledger/2027-01-03'", StringComparison.Ordinal),
            "the check is degraded, and names the key");

        await _kv.DeleteAsync("ledger/2027-01-03");
        await Eventually.Holds(async () => (await HealthAsync()).Status == HealthStatus.Healthy, "healthy");
        await host.StopAsync();
        await first.DisposeAsync();
        await (await second).DisposeAsync();
        await (await third).DisposeAsync();

        async Task<Task<KvLock>> QueueAsync(int place)
        {
            var campaign = _kv.CampaignAsync("ledger", "other");
            await Eventually.Holds(
                async () => (await _kv.GetLockAsync("ledger")).Waiters.Count == place, "the candidate waits");
            return campaign;
        }

        async Task<HealthReportEntry> HealthAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["kv"];
    }

    private sealed class Idle : IKvLeaderService
    {
        public Task RunAsync(KvLock held, CancellationToken stop) => Task.Delay(Timeout.Infinite, stop);
    }
}
