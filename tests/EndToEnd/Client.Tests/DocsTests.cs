using System.Text.Json.Serialization;
using Kv.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NSubstitute;

namespace Kv.Client.Tests;

/// <summary>Runs the examples of docs/dotnet.md and the README, which are regions of the tests.</summary>
[Collection(SharedServer.Name)]
public sealed partial class DocsTests(SharedServer shared)
{
    private static readonly string[] Sources =
    [
        nameof(DocsTests), nameof(RecipeTests), nameof(TelemetryTests), nameof(WebFactoryTests),
        nameof(SettingsCacheTests),
    ];

    [Fact]
    public void The_page_has_the_code_that_is_tested() => Assert.All(
        Sources.SelectMany(name => DocsPage.Regions($"tests/EndToEnd/Client.Tests/{name}.cs")),
        region =>
        {
            var (page, code) = region.Name == "readme" ? ("../README.md", AsProgram(region.Code)) : ("dotnet.md", region.Code);
            DocsPage.HasPart(page, region.Name, code);

            static string AsProgram(string example) => example.Replace("csharp\n", "csharp\nusing Kv.Client;\n\n", StringComparison.Ordinal)
                .Replace("connectionString", "\"Endpoints=http://127.0.0.1:2379\"", StringComparison.Ordinal);
        });

    [Fact]
    public async Task Readme()
    {
        var connectionString = shared.ConnectionString;
        #region readme
        await using var kv = new KvClient(connectionString);

        // One holder among all machines. If the lock is lost, stop is canceled and the call throws.
        await kv.UseLockAsync("greeter", async (held, stop) =>
        {
            await kv.Transaction().If(held.IsHeld).Put("greeting", "hello").CommitAsync(stop);
        });
        #endregion
        Assert.Equal("hello", (await shared.Client.GetAsync("greeting"))!.Value.ToString());
    }

    [Fact]
    public async Task Secrets()
    {
        var (kv, generated) = (shared.Client, "first");
        #region secrets
        await kv.PutSecretAsync("db/password", generated);      // a string or bytes
        var password = (await kv.GetSecretAsync("db/password"))?.Value.ToString();
        await kv.Transaction().Put("db/user", "shop2").PutSecret("db/password", generated).CommitAsync();
        var destroyed = await kv.ClearSecretAsync("db/password");   // the earlier versions
        var due = DateTimeOffset.Now.AddDays(90);
        await kv.Transaction().PutSecret("db/token", generated).RotateBy(due).CommitAsync();
        var seen = (await kv.ListSecretsAsync("db/")).Where(one => one.Readers.Contains("anna"));
        #endregion
        Assert.Equal(("first", 1), (password, destroyed));
    }

    [Fact]
    public async Task Keys()
    {
        var connectionString = shared.ConnectionString;
        #region keys
        await using var kv = new KvClient(connectionString);    // "Endpoints=http://127.0.0.1:2379"

        await kv.PutAsync("app/color", "blue");
        var color = await kv.GetAsync("app/color");             // null if it does not exist
        var saved = await kv.TryUpdateAsync("app/color", "red", color!.ModRevision);
        var all = await kv.ListAsync("app/").ToListAsync();     // read in pages, at one revision
        #endregion
        Assert.Equal((true, "blue", "red"), (saved, color.Value.ToString(), Assert.Single(all).Value.ToString()));
        #region json
        await kv.PutAsync("mail", KvValue.Json(new Mail("smtp", 25)));
        var mail = (await kv.GetAsync("mail"))?.Value.ReadJson<Mail>();
        var same = (await kv.GetAsync("mail"))?.Value.ReadJson(AppJson.Default.Mail);   // without reflection
        #endregion
        Assert.Equal((new Mail("smtp", 25), mail), (mail, same));
        #region history
        var before = await kv.GetAtRevisionAsync("app/color", color.ModRevision);       // blue
        var deleted = await kv.DeletePrefixAsync("app/");                               // 1
        var changes = await kv.GetHistoryAsync("app/color").ToListAsync();              // blue, red, deleted
        #endregion
        Assert.Equal(("blue", 1), (before!.Value.ToString(), deleted));
        Assert.Equal(["blue", "red", null], changes.Select(change => change.Entry?.Value.ToString()));
        #region changes
        var settings = new Dictionary<string, KvValue> { ["host"] = "db2", ["port"] = "5432" };
        await kv.SyncPrefixAsync("shop/", settings, new() { Comment = "ticket 4711" });
        var history = kv.GetChangesAsync("shop/");                      // newest first
        await kv.UndoAsync(await history.FirstAsync(one => one.Record.Comment == "ticket 4711"));
        #endregion
        var last = await kv.GetChangesAsync("shop/").LastAsync();
        Assert.Equal(("ticket 4711", 2), (last.Record.Comment, last.Changes.Count));
        Assert.Null(await kv.GetAsync("shop/host"));
        await kv.PutAsync("task/1", "free");
        #region transaction
        var result = await kv.Transaction()
            .If(KvCondition.HasValue("task/1", "free"))
            .Put("task/1", "taken").Put("owner/1", "me")
            .Else().Get("owner/1")
            .CommitAsync();
        var owner = result.Succeeded ? "me" : result.Entries[0]?.Value.ToString();
        #endregion
        Assert.Equal(("me", "taken"), (owner, (await kv.GetAsync("task/1"))!.Value.ToString()));
    }

    [Fact]
    public async Task Watches()
    {
        var kv = shared.Client;
        using var end = new CancellationTokenSource();
        var (stop, shown) = (end.Token, "");
        var watching = WatchAsync();
        await Eventually.Holds(async () => await kv.PutAsync("job/1", "new") > 0 && watching.IsCompleted, "a change is shown");
        Assert.Equal("job/1 is new", shown);
        #region view
        await using var view = await kv.OpenViewAsync("route/");
        var before = view.Current;                              // immutable; needs no request
        await kv.PutAsync("route/shop", "10.0.0.7");
        var after = await view.WaitForChangeAsync(before);
        #endregion
        Assert.Equal((0, "10.0.0.7"), (before.Entries.Count, after.Entries["route/shop"].Value.ToString()));
        await view.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => view.WaitForChangeAsync(after));

        void Show(string text)
        {
            shown = text;
            end.Cancel();
        }

        async Task WatchAsync()
        {
            #region watch
            var jobs = await kv.GetAllAsync("job/", stop);
            await foreach (var batch in kv.WatchAsync("job/", jobs.Revision + 1, stop))
            {
                foreach (var change in batch.Changes)               // all changes of one revision
                {
                    Show($"{change.Key} is {change.Entry?.Value.ToString() ?? "deleted"}");
                }
            }
            #endregion
        }
    }

    [Fact]
    public async Task Leases_locks_and_elections()
    {
        var kv = shared.Client;
        #region lease
        await using var lease = await kv.GrantLeaseAsync(TimeSpan.FromSeconds(30));
        await kv.PutAsync("worker/a", "http://10.0.0.7", lease);
        await kv.PutAsync("session/7", "anna", TimeSpan.FromMinutes(20));   // expires; is not renewed
        #endregion
        Assert.Equal(lease.Id, (await kv.GetAsync("worker/a"))!.LeaseId);
        await lease.DisposeAsync();
        Assert.Null(await kv.GetAsync("worker/a"));
        #region lock
        await kv.UseLockAsync("deploy", async (held, stop) =>
        {
            await DeployAsync(held.FencingToken, stop);
            await kv.Transaction().If(held.IsHeld).Put("deploy/version", "7").CommitAsync(stop);
        });
        #endregion
        Assert.Equal("7", (await kv.GetAsync("deploy/version"))?.Value.ToString());
        #region several holders
        var options = new KvLockOptions { MaxHolders = 2, Timeout = TimeSpan.FromMinutes(5) };
        await using var slot = await kv.AcquireLockAsync("import", options);
        var state = await kv.GetLockAsync("import");            // Holders, Waiters and BlockingKeys
        #endregion
        Assert.Equal((slot.Key, 2), (Assert.Single(state.Holders).Key, state.MaxHolders));
        #region election
        await using var leadership = await kv.CampaignAsync("primary", "http://10.0.0.7");
        var leader = await kv.GetLeaderAsync("primary");        // or WatchLeaderAsync
        #endregion
        Assert.Equal("http://10.0.0.7", leader!.Value.ToString());

        Task DeployAsync(long token, CancellationToken lost) => kv.PutAsync("deployed", $"{token}", lost);
    }

    [Fact]
    public async Task Hosting()
    {
        await shared.Client.PutAsync("settings/Mail/Host", "smtp");
        var builder = HostingTests.CreateBuilder(shared.ConnectionString);
        #region hosting
        builder.AddKvClient("kv");                              // reads ConnectionStrings:kv
        builder.AddKvConfiguration("kv", "settings/");          // settings/Mail/Host is Mail:Host
        builder.Services.AddKvLeaderService<Billing>("billing");
        #endregion
        Assert.Equal("smtp", builder.Configuration["Mail:Host"]);
        using var host = builder.Build();
        await host.StartAsync();
        await Eventually.Holds(async () => await shared.Client.GetAsync("billed") is not null, "the service runs");
        await host.StopAsync();
    }

    [Fact]
    public async Task Test_server()
    {
        #region test server
        await using var server = await KvTestServer.StartAsync();
        await using var kv = new KvClient(server.ConnectionString);
        #endregion
        Assert.Empty((await kv.GetAllAsync("")).Entries);
        Assert.Contains("no-such-flag", (await Assert.ThrowsAsync<InvalidOperationException>(() => KvTestServer.StartAsync(["--no-such-flag"]))).Message);
    }

    [Fact]
    public async Task Settings_file()
    {
        await shared.Client.PutAsync("shop/appsettings.json", """{"Types": {"text/html": "page"}}""");
        var connectionString = shared.ConnectionString;
        var builder = HostingTests.CreateBuilder(connectionString);
        #region settings file
        builder.AddKvJsonConfiguration("kv", "shop/appsettings.json");

        // Without a host. AddKv loads a prefix instead.
        var settings = new ConfigurationBuilder().AddKvJson(connectionString, "shop/appsettings.json").Build();
        #endregion
        using var host = builder.Build();
        using var root = (IDisposable)settings;
        Assert.Equal(("page", "page"), (builder.Configuration["Types:text/html"], settings["Types:text/html"]));
    }

    [Fact]
    public async Task Substitutes()
    {
        using var loss = new CancellationTokenSource();
        #region substitute
        var kv = Substitute.For<IKvClient>();                   // NSubstitute, or any other library
        kv.GetAsync("app/color").Returns(KvFakes.Entry("app/color", "blue"));
        kv.LockAsync("deploy").Returns(KvFakes.Lock("deploy", lost: loss.Token));
        kv.Transaction().Returns(_ => KvFakes.Transaction(succeeded: true));
        #endregion
        var held = await kv.LockAsync("deploy");
        var billing = new Billing(kv, NullLogger<Billing>.Instance).RunAsync(held, held.Lost);
        await loss.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => billing);

        var first = KvFakes.Snapshot(1, (await kv.GetAsync("app/color"))!);
        await using var view = KvFakes.View(first, new[] { KvFakes.Batch(2, [KvFakes.Entry("new", "")], "app/color") }.ToAsyncEnumerable());
        Assert.Equal(["new"], (await view.WaitForChangeAsync(first)).Entries.Keys);
    }

#pragma warning disable CA1848 // The example logs as most applications do.
    #region leader service
    internal sealed class Billing(IKvClient kv, ILogger<Billing> log) : IKvLeaderService
    {
        public async Task RunAsync(KvLock held, CancellationToken stop)
        {
            while (true)
            {
                try
                {
                    var write = kv.Transaction().If(held.IsHeld).Put("billed", $"{DateTime.UtcNow:O}");
                    if (!(await write.CommitAsync(stop)).Succeeded)
                    {
                        return;                         // this instance no longer leads
                    }

                    await Task.Delay(TimeSpan.FromMinutes(1), stop);
                }
                catch (KvException error) when (error is KvUnavailableException or KvOutcomeUnknownException)
                {
                    // A member has failed, but this instance still leads. This write is safe to repeat.
                    log.LogWarning(error, "Cannot record the billing run; retrying");
                    await Task.Delay(TimeSpan.FromSeconds(1), stop);
                }
            }
        }
    }
    #endregion
#pragma warning restore CA1848

    private sealed record Mail(string Host, int Port);

    [JsonSerializable(typeof(Mail))]
    private sealed partial class AppJson : JsonSerializerContext;
}
