namespace Kv.Client.Tests.Faults;

[Trait("Needs", "linux")]
[Trait("Runs", "alone")]
public sealed class IdentityTests
{
    [Fact]
    public async Task Locks_and_idle_watches_outlive_tokens_signing_keys_and_a_rolling_restart()
    {
        using var cluster = new IdentityCluster(3, Elections.AsShipped);
        await cluster.StartAsync();
        var issuer = cluster.Issuer;
        issuer.LifeSeconds = 12;
        issuer.Variables("http").ToList().ForEach(variable => Environment.SetEnvironmentVariable(variable.Key, variable.Value));
        var file = cluster.Write("token", issuer.Token());
        await using var kubelet = new Timer(_ => File.Move(cluster.Write($"{Guid.NewGuid()}", issuer.Token()), file, overwrite: true), null, 1000, 1000);

        var access = new Access([.. cluster.Nodes.Select(node => node.ClientUrl)], cluster.AuthorityFile, Source: "github");
        using var admin = new KvClient($"{cluster.ConnectionString};User=root;Password=pw");
        using var clients = new Drivers(null)
        {
            new LibraryDriver(access), new KvctlDriver(access), new ModuleDriver(access), new BlockedDriver(access with { Source = $"file:{file}" }),
        };
        await admin.PutAsync("app/watched/first", "");
        await clients.EachAsync(async client =>
        {
            client.Watch("app/watched/", 1);
            await client.WhenSeenAsync("app/watched/first");
            await client.LockAsync($"app/lock/{client.Name}");
        });
        var locks = (await admin.GetAllAsync("app/lock/")).Entries.Keys;

        await admin.PutAsync("other", "");
        await OutliveTokenAsync();
        issuer.Rotate();
        await OutliveTokenAsync();
        await cluster.AsRootAsync($"compaction {(await admin.GetAsync("other"))!.ModRevision}");
        foreach (var member in cluster.Nodes)
        {
            member.Process!.Terminate();
            await member.Process.WhenExitedAsync();
            await cluster.StartAsync(member);
        }

        await OutliveTokenAsync();
        await admin.PutAsync("app/watched/last", "");
        await clients.EachAsync(async client =>
        {
            await client.WhenSeenAsync("app/watched/last");
            Assert.Equal(["app/watched/first", "app/watched/last"], client.Seen);
            Assert.True(await client.IsHeldAsync(), $"{client.Name} lost its lock");
            await Eventually.Holds(async () => await client.PutAsync($"app/{client.Name}") == Outcome.Applied, $"{client.Name} writes");
        });
        Assert.Equal(locks, (await admin.GetAllAsync("app/lock/")).Entries.Keys);

        async Task OutliveTokenAsync()
        {
            using var canary = new KvClient($"{cluster.ConnectionString};User=deploy;Password={issuer.Token()}");
            await canary.PingAsync();
            await Eventually.Holds(async () => await Record.ExceptionAsync(() => canary.PingAsync()) is not null, "a token expires");
        }
    }

    /// <summary>Clients take their locks at different times, so the outage hits each age of a
    /// token.</summary>
    [Fact]
    [Trait("Tier", "faults")]
    public async Task Locks_outlast_thirty_seconds_without_the_token_service()
    {
        using var cluster = new IdentityCluster();
        await cluster.StartAsync();
        var issuer = cluster.Issuer;
        issuer.LifeSeconds = 60;
        foreach (var (name, value) in issuer.Variables("http"))
        {
            Environment.SetEnvironmentVariable(name, value);
        }

        var access = new Access([cluster.Nodes[0].ClientUrl], cluster.AuthorityFile, Source: "github");
        using var clients = new Drivers(null);
        for (var wave = 0; wave < 4; wave++)
        {
            Driver[] added = [new LibraryDriver(access), new KvctlDriver(access), new ModuleDriver(access)];
            foreach (var client in added)
            {
                clients.Add(client);
                await client.LockAsync($"app/lock/{wave}-{client.Name}");
            }

            await Task.Delay(TimeSpan.FromSeconds(12));
        }

        issuer.Fault = _ => (503, "");
        using var late = new KvClient($"{access.ConnectionString};Timeout=30");
        var failure = await Assert.ThrowsAsync<KvUnavailableException>(() => late.PingAsync());
        issuer.Fault = _ => null;

        Assert.Equal("cannot get an identity token from 127.0.0.1: HTTP 503", failure.Message);
        await clients.EachAsync(
            async client => Assert.True(await client.IsHeldAsync(), $"{client.Name} lost its lock"));
        Assert.Equal(12, (await late.GetAllAsync("app/lock/")).Entries.Count);
    }
}
