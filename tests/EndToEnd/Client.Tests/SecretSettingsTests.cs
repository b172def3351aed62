using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Primitives;

namespace Kv.Client.Tests;

/// <summary>Applications that get secrets among their settings or variables.</summary>
[Collection(SharedServer.Name)]
public sealed class SecretSettingsTests(SharedServer server) : IDisposable
{
    private readonly KvClient _kv = server.Client;
    private readonly SecretReadRelay _relay = new(server.Server.Endpoint);

    private string Connection => TestClients.Settings($"Endpoints={_relay.Url}");

    public void Dispose() => _relay.Dispose();

    [Fact]
    public async Task Settings_follow_a_rotation_and_read_only_the_secrets_that_have_changed()
    {
        await _kv.PutSecretAsync("follow/Db/Password", "first");
        await _kv.PutSecretAsync("follow/Certificate", [0xff, 0]);
        var builder = HostingTests.CreateBuilder(Connection);
        using var settings = builder.Configuration;

        builder.AddKvConfiguration("kv", "follow/");

        Assert.Equal("first", settings["Db:Password"]);
        Assert.Equal([0xff, 0], settings.GetSection("Certificate").Get<byte[]>());
        await _kv.PutAsync("follow/Color", "blue");
        await Eventually.Holds(() => settings["Color"] == "blue", "the plain setting arrives");
        Assert.Equal(1, _relay.Reads);
        await _kv.PutSecretAsync("follow/Db/Password", "second");
        await Eventually.Holds(() => settings["Db:Password"] == "second", "the rotation arrives");
        await _kv.DeleteAsync("follow/Db/Password");
        await Eventually.Holds(() => settings["Db:Password"] is null, "the removal arrives");
    }

    [Fact]
    public async Task A_rotation_during_a_load_never_mixes_two_revisions()
    {
        await RotateAsync("mix/", 1);
        _relay.BeforeNextRead(() => RotateAsync("mix/", 2));

        using var settings = (ConfigurationRoot)new ConfigurationBuilder().AddKv(Connection, "mix/").Build();

        Assert.Equal("user2 password2", ReadLogin());
        ConcurrentQueue<string> reloads = [];
        using var listener =
            ChangeToken.OnChange(settings.GetReloadToken, () => reloads.Enqueue(ReadLogin()));
        _relay.BeforeNextRead(() => RotateAsync("mix/", 4));
        await RotateAsync("mix/", 3);
        await Eventually.Holds(() => !reloads.IsEmpty, "the settings reload");
        Assert.Equal(["user4 password4"], reloads);

        string ReadLogin() => $"{settings["USER"]} {settings["PASSWORD"]}";
    }

    [Fact]
    public async Task Settings_keep_their_values_until_a_rotated_secret_can_be_read()
    {
        var log = new TestLog();
        await RotateAsync("held/", 1);
        using var settings = (ConfigurationRoot)new ConfigurationBuilder()
            .AddKv($"{Connection};Timeout=1", "held/", false, Eventually.TimeLimit, Configure).Build();
        log.Dispose();
        _relay.BeforeNextRead(() => log.WhenLoggedAsync("Cannot load the settings under held/"));
        ConcurrentQueue<(string? Login, string Log)> reloads = [];
        using var listener = ChangeToken.OnChange(
            settings.GetReloadToken,
            () => reloads.Enqueue(($"{settings["USER"]} {settings["PASSWORD"]}", log.Text)));

        await RotateAsync("held/", 2);

        await Eventually.Holds(() => !reloads.IsEmpty, "the settings reload");
        Assert.Equal("user2 password2", Assert.Single(reloads).Login);
        Assert.Contains("Cannot load the settings under held/", reloads.Single().Log);

        void Configure(KvClientOptions options) => options.LoggerFactory = log;
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_rotation_during_kvctl_exec_never_mixes_two_revisions()
    {
        await RotateAsync("variables/", 1);
        _relay.BeforeNextRead(() => RotateAsync("variables/", 2));

        var output = await KvCtl.RunAsync(
            $"--endpoints={_relay.Url}", "exec", "--prefix=variables/", "--",
            "sh", "-c", "echo $USER $PASSWORD");

        Assert.Equal("user2 password2", output.Trim());
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task All_prefixes_of_kvctl_exec_are_read_at_one_revision()
    {
        await _kv.Transaction().Put("first/A", "1").Put("middle/B", "1").Put("last/C", "1")
            .PutSecret("middle/PASSWORD", "x").CommitAsync();
        _relay.BeforeNextRead(() => _kv.Transaction().Put("first/A", "2").Put("last/C", "2").CommitAsync());

        var output = await KvCtl.RunAsync(
            $"--endpoints={_relay.Url}", "exec", "--prefix=first/", "--prefix=middle/", "--prefix=last/",
            "--", "sh", "-c", "echo $A $B $C");

        Assert.Equal(("1 1 1", 1), (output.Trim(), _relay.Reads));
    }

    [Fact]
    public async Task A_settings_file_can_be_a_secret_that_no_error_quotes()
    {
        var log = new TestLog();
        var builder = new ConfigurationBuilder()
            .AddKvJson(Connection, "secret.json", configure: options => options.LoggerFactory = log);
        await _kv.PutSecretAsync("secret.json", """{"Password": topsecret}""");

        var error = Assert.Throws<InvalidDataException>(builder.Build);

        Assert.Contains("not valid JSON", log.Text);
        Assert.DoesNotContain("topsecret", $"{error} {log.Text}");
        await _kv.PutSecretAsync("secret.json", """{"Password": "topsecret"}""");
        using var settings = (ConfigurationRoot)builder.Build();
        Assert.Equal("topsecret", settings["Password"]);
    }

    private Task<KvTransactionResult> RotateAsync(string prefix, int number) => _kv.Transaction()
        .Put(prefix + "USER", $"user{number}").PutSecret(prefix + "PASSWORD", $"password{number}")
        .CommitAsync();
}
