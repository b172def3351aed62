using System.ComponentModel.DataAnnotations;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Kv.Client.Tests;

/// <summary>Applications that keep their last good settings, in a cache and in their options. The server has
/// no authentication, so it accepts any login.</summary>
[Collection(SharedServer.Name)]
public sealed class SettingsCacheTests(SharedServer server) : IAsyncLifetime
{
    private const string Login = "User=shop;Password=pw";

    private readonly KvClient _kv = server.Client;
    private readonly FaultyRelay _relay = FaultyRelay.To(server.Server.Endpoint);
    private readonly TestLog _log = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("kv-cache-").FullName;

    private string Cache => Path.Join(_folder, "new", "cache");

    public async ValueTask InitializeAsync() => await _kv.Transaction()
        .Put("cache/Db/PoolSize", "10").PutSecret("cache/Db/Password", "marked").Put("other/A", "1")
        .CommitAsync();

    public ValueTask DisposeAsync()
    {
        _relay.Dispose();
        _log.Dispose();
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task An_application_starts_from_its_cache_and_switches_when_the_cluster_returns()
    {
        (await StartAsync(prefixes: ["cache/", "other/"])).Dispose();
        _relay.IsDown = true;
        await _kv.PutSecretAsync("cache/Db/Password", "rotated");

        using var host = await StartAsync(prefixes: ["cache/", "other/"]);

        Assert.Equal(("marked", "1"), (OptionsOf(host).Password, SettingsOf(host)["A"]));
        Assert.Matches(@"cached settings under cache/, from revision \d+, which was current \d+ ", _log.Text);
        Assert.Equal(HealthStatus.Degraded, (await HostingTests.CheckAsync(host)).Status);
        _relay.IsDown = false;
        await WhenAsync(host, HealthStatus.Healthy);
        Assert.Equal("rotated", OptionsOf(host).Password);
    }

    [Fact]
    public async Task The_cache_is_private_and_has_no_name_or_value_in_plain_text()
    {
        (await StartAsync()).Dispose();

        var content = await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles($"{_folder}/new")));

        Assert.DoesNotMatch("marked|PoolSize|shop", content);
        Assert.True(OperatingSystem.IsWindows()
            || File.GetUnixFileMode(Cache) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Theory]
    [InlineData("User=other;Password=pw", "cache/", "belongs to another cluster, user or prefix")]
    [InlineData($"{Login};Endpoints=RELAY,RELAY", "cache/", "belongs to another cluster, user or prefix")]
    [InlineData(Login, "other/", "belongs to another cluster, user or prefix")]
    [InlineData("User=shop;Password=wrong", "cache/", "was written with another password")]
    public async Task A_foreign_cache_is_not_used(string login, string prefix, string reason)
    {
        (await StartAsync()).Dispose();
        _relay.IsDown = true;

        var problem = await Assert.ThrowsAsync<KvUnavailableException>(
            () => StartAsync(login.Replace("RELAY", _relay.Url), [prefix]));

        Assert.Contains($"cannot use the cache {Cache}: it ", problem.Message);
        Assert.Contains(reason, problem.Message);
    }

    [Fact]
    public async Task A_damaged_cache_is_not_used_and_the_next_start_replaces_it()
    {
        (await StartAsync()).Dispose();
        var whole = await File.ReadAllBytesAsync(Cache);
        byte[][] damaged = [[], whole[..40], whole[..^1], [.. whole, 0], [.. whole[..^1], (byte)~whole[^1]]];
        _relay.IsDown = true;

        foreach (var content in damaged)
        {
            await File.WriteAllBytesAsync(Cache, content);
            var problem = await Assert.ThrowsAsync<KvUnavailableException>(() => StartAsync());
            Assert.Contains("it is damaged", problem.Message);
        }

        _relay.IsDown = false;
        (await StartAsync()).Dispose();
        _relay.IsDown = true;
        using var host = await StartAsync();
        Assert.Equal("marked", OptionsOf(host).Password);
    }

    [Theory]
    [InlineData("new", "cannot write the cache")]
    [InlineData("new/cache", "is another kind of file")]
    public async Task A_file_in_the_way_of_the_cache_stays_and_the_application_is_degraded(
        string name, string reason)
    {
        var path = Path.Join(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, "mine", Encoding.ASCII);

        using var host = await StartAsync();

        var health = await HostingTests.CheckAsync(host);
        Assert.Equal((HealthStatus.Degraded, 10), (health.Status, OptionsOf(host).PoolSize));
        Assert.All([health.Description, _log.Text], text => Assert.Contains(reason, text));
        Assert.Equal("mine", await File.ReadAllTextAsync(path));
    }

    [Theory]
    [InlineData("5000", "between 1 and 100")]
    [InlineData("many", "Failed to convert")]
    public async Task Requests_keep_the_last_valid_options_and_the_revision_is_not_cached(
        string size, string reason)
    {
        using var host = await StartAsync();

        var revision = await _kv.PutAsync("cache/Db/PoolSize", size);

        await _log.WhenLoggedAsync($"the settings of revision {revision} under cache/");
        var health = await HostingTests.CheckAsync(host);
        Assert.Equal((HealthStatus.Degraded, size), (health.Status, SettingsOf(host)["Db:PoolSize"]));
        Assert.Contains(reason, _log.Text);
        using var request = host.Services.CreateScope();
        var snapshot = request.ServiceProvider.GetRequiredService<IOptionsSnapshot<DbOptions>>();
        Assert.Equal((10, 10), (OptionsOf(host).PoolSize, snapshot.Value.PoolSize));
        foreach (var isDown in new[] { false, true })
        {
            _relay.IsDown = isDown;
            using var restarted = await StartAsync();
            var status = (await HostingTests.CheckAsync(restarted)).Status;
            Assert.Equal((10, HealthStatus.Degraded), (OptionsOf(restarted).PoolSize, status));
        }

        _relay.IsDown = false;
        await _kv.PutAsync("cache/Db/PoolSize", "20");
        await WhenAsync(host, HealthStatus.Healthy);
        Assert.Equal(20, OptionsOf(host).PoolSize);
    }

    [Fact]
    public async Task Invalid_settings_stop_a_start_without_a_cache()
    {
        await _kv.PutAsync("cache/Db/PoolSize", "5000");

        var problem = await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync());

        Assert.Contains("PoolSize", problem.ToString());
    }

    [Fact]
    public async Task The_report_of_invalid_options_does_not_quote_a_secret()
    {
        using var host = await StartAsync();

        await _kv.PutSecretAsync("cache/Db/PoolSize", "misplaced");

        await _log.WhenLoggedAsync("Failed to convert");
        await _kv.DeleteAsync("cache/Db/PoolSize");
        Assert.DoesNotContain("misplaced", _log.Text);
    }

    private static IConfiguration SettingsOf(IHost host) =>
        host.Services.GetRequiredService<IConfiguration>();

    private static DbOptions OptionsOf(IHost host) =>
        host.Services.GetRequiredService<IOptionsMonitor<DbOptions>>().CurrentValue;

    private static Task WhenAsync(IHost host, HealthStatus status) => Eventually.Holds(
        async () => (await HostingTests.CheckAsync(host)).Status == status, $"the check is {status}");

    /// <param name="prefixes">Each is a source of its own.</param>
    private async Task<IHost> StartAsync(string login = Login, string[]? prefixes = null)
    {
        var builder = HostingTests.CreateBuilder(
            TestClients.Settings($"Endpoints={_relay.Url};CacheFile={Cache};{login}"));
        var wait = _relay.IsDown ? TimeSpan.Zero : Eventually.TimeLimit;
        foreach (var prefix in prefixes ?? ["cache/"])
        {
            builder.AddKvConfiguration("kv", prefix, startupTimeout: wait);
        }

        #region last valid options
        builder.Services.AddOptions<DbOptions>().BindConfiguration("Db")
            .ValidateDataAnnotations()
            .KeepLastValid();
        #endregion
        builder.Services.AddSingleton<ILoggerFactory>(_log);
        var host = builder.Build();
        try
        {
            await host.StartAsync();
            return host;
        }
        catch (Exception problem) when (problem is OptionsValidationException or InvalidOperationException)
        {
            host.Dispose();
            throw new InvalidDataException("The host has not started.", problem);
        }
    }

    private sealed class DbOptions
    {
        [Range(1, 100)]
        public int PoolSize { get; set; } = 1;

        public string Password { get; set; } = "";
    }
}
