using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Kv.Client.Tests.Faults;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;

namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class SettingsTests(SharedServer server) : IDisposable
{
    private static readonly string[] Names = ["Mail", "text/html", "a:b", "", "0", "ä 密", "x.y", "/", "quote\""];
    private static readonly string[] Values = ["null", "\"null\"", "true", "1.10", "-1e5", "\"\"", "\"a\\n\\u00e4 ß\"", "\"2026-01-01T00:00:00Z\""];

    private readonly KvClient _kv = server.Client;
    private readonly string _file = Path.Combine(Directory.CreateTempSubdirectory("kv-settings-").FullName, "appsettings.json");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_file)!, recursive: true);

    [Fact]
    public async Task A_stored_file_binds_like_the_file()
    {
        using var shell = ModuleDriver.Connect(new([server.Server.Endpoint]));
        var random = new Random(1);
        for (var i = 0; i < 60; i++)
        {
            await File.WriteAllTextAsync(_file, Map(3), random.GetItems([new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode], 1)[0]);
            await (i % 2 == 0
                ? ModuleDriver.RunAsync(shell, $"Set-KvKey generated.json ([IO.File]::ReadAllText('{_file}')); 'done'")
                : (Task)_kv.PutAsync("generated.json", await File.ReadAllBytesAsync(_file)));
            using var expected = (ConfigurationRoot)new ConfigurationBuilder().AddJsonFile(_file).Build();
            using var actual = (ConfigurationRoot)new ConfigurationBuilder().AddKvJson(server.ConnectionString, "generated.json").Build();
            Assert.Equal(expected.AsEnumerable(), actual.AsEnumerable());
        }

        string Map(int depth) =>
            $"{{ // comment\r\n{string.Concat(Names.Where(_ => random.Next(3) == 0).Select(name => $"{JsonSerializer.Serialize(name)}: {Value(depth)},"))}}}";

        string Value(int depth) => (depth == 0 ? 2 : random.Next(4)) switch
        {
            0 => Map(depth - 1),
            1 => $"[{string.Join(',', Enumerable.Range(0, random.Next(3)).Select(_ => Value(depth - 1)))}]",
            _ => Values[random.Next(Values.Length)],
        };
    }

    [Fact]
    public async Task A_missing_or_invalid_file_stops_the_start_but_not_a_running_application()
    {
        var builder = HostingTests.CreateBuilder(server.ConnectionString);
        var missing = Assert.Throws<InvalidDataException>(() => new ConfigurationBuilder().AddKvJson(server.ConnectionString, "file.json").Build());
        Assert.Contains("the key does not exist", missing.Message);
        builder.AddKvJsonConfiguration("kv", "file.json", optional: true);
        using var host = builder.Build();
        var health = host.Services.GetRequiredService<HealthCheckService>();

        await _kv.PutAsync("file.json", """{"Color": "blue"}""");
        await Eventually.Holds(() => builder.Configuration["Color"] == "blue", "the settings arrive");
        await _kv.PutAsync("file.json", "{");
        await Eventually.Holds(async () => (await health.CheckHealthAsync()).Status == HealthStatus.Degraded, "the mistake is reported");
        Assert.Equal("blue", builder.Configuration["Color"]);
        await _kv.PutAsync("file.json", "{}");
        await Eventually.Holds(() => builder.Configuration["Color"] is null, "the correction arrives");
    }

    [Fact]
    public async Task The_application_warns_where_keys_bind_differently()
    {
        await File.WriteAllTextAsync(_file, """{"Mail": {"Host": "new", "Proxy": "null"}}""");
        using var shell = ModuleDriver.Connect(new([server.Server.Endpoint]));
        await ModuleDriver.RunAsync(shell, $"$null = Import-KvKey '{_file}' -Prefix store; 'done'");
        await _kv.PutAsync("store/mail/host", "old");
        await _kv.PutAsync("store/Mail/Host", "new");

        using var log = new TestLog();
        var builder = HostingTests.CreateBuilder(server.ConnectionString);
        builder.AddKvConfiguration("kv", "store").Services.AddSingleton<ILoggerFactory>(log);
        using var host = builder.Build();
        await host.StartAsync();
        Assert.All(
            ["store/Mail/Host hides store/mail/host", "store/Mail/Proxy binds as"],
            text => Assert.Contains(text, log.Text));
        using var plain = (ConfigurationRoot)new ConfigurationBuilder().AddKv(server.ConnectionString, "store/").Build();
        Assert.Equal("new", plain["Mail:Host"]);
    }

    [Theory]
    [InlineData("market", "Color=blue")]
    [InlineData("market/", "Color=blue")]
    [InlineData("market-", "admin:Password=secret")]
    public async Task A_prefix_that_ends_with_a_letter_loads_only_its_folder(string prefix, string expected)
    {
        await _kv.Transaction()
            .Put("market", "own").Put("market/Color", "blue").Put("market-admin/Password", "secret")
            .CommitAsync();

        using var settings = new ConfigurationManager();
        settings.AddKv(server.ConnectionString, prefix);

        var loaded = Assert.Single(settings.AsEnumerable(), pair => pair.Value is not null);
        Assert.Equal(expected, $"{loaded.Key}={loaded.Value}");
    }

    [Fact]
    public async Task Several_prefixes_combine_at_one_revision_and_reload_only_for_a_changed_value()
    {
        await _kv.Transaction()
            .Put("base/Db__Port", "1").Put("base/Left", "0").Put("base/Hosts/0", "a").Put("base/Hosts/1", "b")
            .Put("own/Hosts/0", "c").Put("own/Right", "0").CommitAsync();
        using var settings = new ConfigurationManager();
        settings.AddKv(server.ConnectionString, ["base", "own/"]);
        Assert.Equal(("1", "c", null), (settings["Db:Port"], settings["Hosts:0"], settings["Hosts:1"]));
        ConcurrentQueue<(string? Left, string? Right)> reloads = [];
        using var listener = ChangeToken.OnChange(
            ((IConfiguration)settings).GetReloadToken,
            () => reloads.Enqueue((settings["Left"], settings["Right"])));

        for (var i = 1; i <= 20; i++)
        {
            await _kv.PutAsync("base/Db__Port", "1");
            await _kv.PutAsync("base/Hosts/1", $"hidden {i}");
            await using var held = await _kv.LockAsync("own/deploy");
            await _kv.Transaction().Put("base/Left", $"{i}").Put("own/Right", $"{i}").CommitAsync();
        }

        await Eventually.Holds(() => reloads.LastOrDefault().Left == "20", "the last change arrives");
        Assert.All(reloads, one => Assert.Equal(one.Left, one.Right));
        Assert.Equal(reloads.Distinct().Where(one => one.Left != "0"), reloads);
    }

    [Theory]
    [InlineData("typo/", "there are no keys below typo/; check the prefix, or pass optional: true")]
    [InlineData("spelled/", "'db__host' in spelled/ and 'Db/Host' in needed/")]
    public async Task Required_settings_stop_the_start(string prefix, string reason)
    {
        await _kv.Transaction().Put("needed/Db/Host", "1").Put("spelled/db__host", "2").CommitAsync();
        var builder = HostingTests.CreateBuilder(server.ConnectionString);

        var problem = Assert.Throws<InvalidDataException>(
            () => builder.AddKvConfiguration("kv", ["needed/", prefix]));

        Assert.Contains(reason, problem.Message);
    }

    [Fact]
    public async Task A_running_application_keeps_the_settings_of_a_removed_folder_and_is_degraded()
    {
        await _kv.PutAsync("removed/Color", "blue");
        var builder = HostingTests.CreateBuilder(server.ConnectionString);
        builder.AddKvConfiguration("kv", "removed/");
        using var host = builder.Build();

        await _kv.DeletePrefixAsync("removed/");

        await WhenAsync(HealthStatus.Degraded);
        Assert.Equal("blue", builder.Configuration["Color"]);
        await _kv.PutAsync("removed/Color", "blue");
        await WhenAsync(HealthStatus.Healthy);

        Task WhenAsync(HealthStatus status) => Eventually.Holds(
            async () => (await HostingTests.CheckAsync(host)).Status == status, $"the check is {status}");
    }

    [Fact]
    public async Task A_reload_runs_outside_the_span_in_which_the_configuration_was_built()
    {
        using var start = new Activity("start").Start();
        using var settings = new ConfigurationManager();
        settings.AddKv(server.ConnectionString, "traced/", optional: true);
        var reloaded = new TaskCompletionSource<Activity?>();
        using var listener = ChangeToken.OnChange(
            ((IConfiguration)settings).GetReloadToken, () => reloaded.TrySetResult(Activity.Current));

        await _kv.PutAsync("traced/Color", "blue");

        Assert.Null(await reloaded.Task.WaitAsync(Eventually.TimeLimit));
    }

    [Fact]
    public Task Optional_settings_wait_once() => StartDuringOutageAsync(TimeSpan.FromSeconds(0.1), "0.1");

    [Fact]
    [Trait("Tier", "extended")]
    public Task Optional_settings_wait_briefly_by_default() => StartDuringOutageAsync(null, "5");

    private async Task StartDuringOutageAsync(TimeSpan? timeout, string seconds)
    {
        await _kv.PutAsync("late/Color", "blue");
        using var relay = FaultyRelay.To(server.Server.Endpoint);
        relay.IsCut = true;
        var cut = TestClients.Settings($"Endpoints={relay.Url}");
        using var log = new TestLog();
        using var settings = new ConfigurationManager();
        settings.AddKv(cut, "late/", optional: true, timeout, options => options.LoggerFactory = log);
        settings.AddKvJson(cut, "late.json", optional: true, timeout, options => options.LoggerFactory = log);
        // This replaces all providers.
        settings.SetBasePath(AppContext.BaseDirectory);

        var waits = log.Text.Split('\n').Where(line => line.Contains("Starting without"));
        Assert.Equal([seconds, "0", "0", "0"], waits.Select(line => line.Split(' ')[^2]));
        relay.IsCut = false;
        await Eventually.Holds(() => settings["Color"] == "blue", "the settings arrive");
    }
}
