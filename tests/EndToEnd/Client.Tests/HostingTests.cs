using System.Collections.Concurrent;
using System.Threading.Channels;
using Kv.Client.Tests.Faults;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NSubstitute;

namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class HostingTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task Options_change_by_whole_revisions_and_outlast_an_invalid_value()
    {
        var builder = CreateBuilder(server.ConnectionString);
        builder.AddKvConfiguration("kv", "pair/", optional: true);
        builder.Services.Configure<Pair>(builder.Configuration.GetSection("Section"));
        using var host = builder.Build();
        var seen = new ConcurrentQueue<Pair>();
        host.Services.GetRequiredService<IOptionsMonitor<Pair>>().OnChange(seen.Enqueue);

        await _kv.PutAsync("pair/Section/Left", "no number");
        await Eventually.Holds(() => builder.Configuration["section:left"] == "no number", "the value arrives");
        for (var i = 1; i <= 50; i++)
        {
            await _kv.Transaction().Put("pair/Section/Left", $"{i}").Put("pair/Section/Right", $"{i}").CommitAsync();
        }

        await Eventually.Holds(() => seen.LastOrDefault()?.Left == 50, "the last change arrives");
        await _kv.Transaction().DeletePrefix("pair/").CommitAsync();
        await Eventually.Holds(() => seen.Last().Left == 0, "the settings are removed");
        Assert.All(seen, pair => Assert.Equal(pair.Left, pair.Right));
    }

    [Fact]
    public async Task Valid_json_that_does_not_bind_fails_only_its_options()
    {
        await _kv.PutAsync("pair.json", """{"Left": 1}""");
        using var log = new TestLog();
        using var host = Build();
        await host.StartAsync();
        var options = host.Services.GetRequiredService<IOptionsMonitor<Pair>>();
        var last = options.CurrentValue;
        options.OnChange(pair => last = pair);

        await _kv.PutAsync("pair.json", """{"Left": "no number"}""");
        await log.WhenLoggedAsync("failed to apply the settings");
        Assert.Throws<InvalidOperationException>(() => options.CurrentValue);
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal((1, HealthStatus.Degraded), (last.Left, report.Status));
        using var second = Build();
        await Assert.ThrowsAsync<InvalidOperationException>(() => second.StartAsync());

        await _kv.PutAsync("pair.json", """{"Left": 2}""");
        await Eventually.Holds(() => last.Left == 2, "the correction arrives");

        IHost Build()
        {
            var builder = CreateBuilder(server.ConnectionString);
            builder.AddKvJsonConfiguration("kv", "pair.json").Services.AddSingleton<ILoggerFactory>(log);
            builder.Services.AddOptions<Pair>().Bind(builder.Configuration).ValidateOnStart();
            return builder.Build();
        }
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task Settings_outlast_an_outage_which_the_health_check_reports()
    {
        await _kv.PutAsync("outage/Color", "blue");
        using var relay = FaultyRelay.To(server.Server.Endpoint);
        relay.IsCut = true;
        var (connection, brief, clock) =
            (TestClients.Settings($"Endpoints={relay.Url}"), TimeSpan.FromMilliseconds(100),
             new SkippingClock());
        Assert.Throws<KvUnavailableException>(() => CreateBuilder(connection).AddKvConfiguration("kv", "outage/", startupTimeout: brief));
        var builder = CreateBuilder(connection);
        builder.AddKvClient("kv", options => options.Timeout = brief);
        builder.AddKvConfiguration("kv", "outage/", optional: true, brief, options => options.TimeProvider = clock);
        using var host = builder.Build();
        Assert.Equal(HealthStatus.Degraded, await HealthAsync("kv"));
        Assert.Equal(HealthStatus.Degraded, await HealthAsync("kv:outage/"));

        relay.IsCut = false;
        await Eventually.Holds(async () => await HealthAsync("kv:outage/") == HealthStatus.Healthy, "the settings arrive");
        relay.IsCut = true;
        clock.Skip(60);
        await _kv.PutAsync("unrelated", "");
        Assert.Equal((HealthStatus.Degraded, "blue"), (await HealthAsync("kv:outage/"), builder.Configuration["Color"]));
        relay.IsCut = false;
        await Eventually.Holds(async () => await HealthAsync("kv:outage/") == HealthStatus.Healthy, "unchanged settings are confirmed");

        async Task<HealthStatus> HealthAsync(string name) =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == name)).Entries[name].Status;
    }

    [Fact]
    public async Task A_leader_resigns_or_competes_again_only_after_its_service_has_returned()
    {
        var runs = Channel.CreateUnbounded<Worker>();
        var builder = CreateBuilder(server.ConnectionString);
        builder.AddKvClient("kv").Services.AddSingleton(runs.Writer).AddKvLeaderService<Worker>("work");
        using var host = builder.Build();
        await host.StartAsync();

        var first = await runs.Reader.ReadAsync();
        await _kv.DeleteAsync(first.Held.Key);
        await Eventually.Holds(() => first.Stop.IsCancellationRequested, "the loss is reported");
        Assert.Null(await _kv.GetLeaderAsync("work"));
        first.End.SetException(new InvalidOperationException("a faulty service"));

        var second = await runs.Reader.ReadAsync();
        Assert.NotSame(first, second);
        var stopping = host.StopAsync();
        await Eventually.Holds(() => second.Stop.IsCancellationRequested, "the shutdown is reported");
        Assert.Null(await _kv.TryLockAsync("work", TimeSpan.Zero));
        second.End.SetResult();
        await stopping;
        Assert.Null(await _kv.GetLeaderAsync("work"));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(null, false)]
    [InlineData("kv", true)]
    [InlineData("kv", false)]
    public async Task The_health_check_calls_the_substitute_of_its_connection(string? key, bool isEarlier)
    {
        var substitute = Substitute.For<IKvClient>();
        var builder = CreateBuilder("");
        builder.Configuration["ConnectionStrings:real"] = server.ConnectionString;
        if (isEarlier)
        {
            builder.Services.AddKeyedSingleton(key, substitute);
        }

        builder.AddKvClient("kv").AddKvClient("real");
        if (!isEarlier)
        {
            builder.Services.AddKeyedSingleton(key, substitute);
        }

        using var host = builder.Build();
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, report.Entries["kv"].Status);
        Assert.Single(substitute.ReceivedCalls());
    }

    [Theory]
    [InlineData(HealthStatus.Degraded)]
    [InlineData(HealthStatus.Unhealthy)]
    public async Task An_outage_is_degraded_unless_the_application_chooses_otherwise(HealthStatus status)
    {
        using var relay = FaultyRelay.To(server.Server.Endpoint);
        relay.IsCut = true;
        var builder = CreateBuilder($"Endpoints={relay.Url};Timeout=0.05");
        builder.AddKvClient("kv");
        if (status == HealthStatus.Unhealthy)
        {
            builder.Services.Configure<HealthCheckServiceOptions>(
                health => health.Registrations.Single().FailureStatus = status);
        }

        using var host = builder.Build();

        await Eventually.Holds(async () => (await CheckAsync(host)).Exception is not null, "the ping fails");
        Assert.Equal(status, (await CheckAsync(host)).Status);
    }

    [Fact]
    public async Task The_health_check_responds_before_its_ping_has_ended()
    {
        var (first, second) = (new TaskCompletionSource(), new TaskCompletionSource());
        var substitute = Substitute.For<IKvClient>();
        substitute.PingAsync(Arg.Any<CancellationToken>()).Returns(first.Task, second.Task);
        var builder = CreateBuilder("");
        builder.AddKvClient("kv").Services.AddSingleton(substitute);
        using var host = builder.Build();

        var waiting = await CheckAsync(host).WaitAsync(Eventually.TimeLimit);
        first.SetException(new KvUnavailableException("no majority"));

        Assert.Equal(HealthStatus.Degraded, waiting.Status);
        await Eventually.Holds(
            async () => (await CheckAsync(host)).Description == "no majority", "the result is reported");
    }

    [Fact]
    public async Task An_application_with_optional_settings_is_healthy_without_a_connection_string()
    {
        var builder = CreateBuilder("");
        builder.AddKvClient("kv").AddKvConfiguration("kv", "laptop/", optional: true);
        using var host = builder.Build();

        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(host)).Status);
    }

    [Fact]
    public async Task Another_default_client_does_not_hide_an_outage()
    {
        using var relay = FaultyRelay.To(server.Server.Endpoint);
        relay.IsCut = true;
        var builder = CreateBuilder($"Endpoints={relay.Url};Timeout=0.05");
        builder.Configuration["ConnectionStrings:other"] = server.ConnectionString;
        builder.AddKvClient("kv").AddKvClient("other");
        builder.Services.AddSingleton(services => services.GetRequiredKeyedService<IKvClient>("other"));
        using var host = builder.Build();
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Degraded, report.Entries["kv"].Status);
    }

    internal static HostApplicationBuilder CreateBuilder(string connection) => Host.CreateEmptyApplicationBuilder(new() { Args = [$"--ConnectionStrings:kv={connection}"] });

    /// <summary>Returns the result of the first health check.</summary>
    internal static async Task<HealthReportEntry> CheckAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync())
            .Entries.First().Value;

    private sealed class Pair
    {
        public int Left { get; set; }

        public int Right { get; set; }
    }

    private sealed class Worker(ChannelWriter<Worker> runs) : IKvLeaderService
    {
        public KvLock Held { get; private set; } = null!;

        public CancellationToken Stop { get; private set; }

        public TaskCompletionSource End { get; } = new();

        public Task RunAsync(KvLock held, CancellationToken stop)
        {
            (Held, Stop) = (held, stop);
            runs.TryWrite(this);
            return End.Task;
        }
    }
}
