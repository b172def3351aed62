using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Tests.Faults;

/// <summary>The two programs of docs/secrets.md, with three members, TLS and a user of their own.</summary>
[Trait("Tier", "extended")]
[Trait("Needs", "linux")]
public sealed class ApplicationTests(FaultyCluster.OfKv cluster)
    : IClassFixture<FaultyCluster.OfKv>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kv-programs-").FullName;
    private readonly string _page = File.ReadAllText(Path.Combine(DocsPage.Repository, "docs/secrets.md"));
    private readonly int _port = Ports.FreeOne();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Both_programs_restart_during_an_outage_and_follow_a_rotation_afterwards()
    {
        using var authority = new TestCertificates(_folder);
        await AddUserAsync("web");
        await cluster.RunWithInputAsync("first", "secret", "put", "prod/shop/Db/Password");
        await cluster.RunWithInputAsync("hello", "secret", "put", "prod/web/Greeting");
        var first = await RotateAsync(authority);
        await (await StartServiceAsync("web", Eventually.TimeLimit)).DisposeAsync();
        using (var earlier = StartServer("web", "120s"))
        {
            await WhenServedAsync(authority, first);
            earlier.Terminate();
            await earlier.WhenExitedAsync();
        }

        Array.ForEach(cluster.Members, member => member.Kill());
        await using var service = await StartServiceAsync("web", wait: null);
        using var server = StartServer("web", "5s");

        Assert.Equal("first Degraded", await AskAsync(service));
        await WhenServedAsync(authority, first);
        await server.WhenLoggedAsync("degraded: starting with the cached settings");
        using var end = new CancellationTokenSource();
        var requests = RequestUntilAsync(authority, end.Token);
        await cluster.RepairAsync();
        await cluster.RunWithInputAsync("second", "secret", "put", "prod/shop/Db/Password");
        await Eventually.Holds(async () => await AskAsync(service) == "second Healthy", "the secret arrives");
        for (var rotation = 0; rotation < 2; rotation++)
        {
            await WhenServedAsync(authority, await RotateAsync(authority));
        }

        await end.CancelAsync();
        await requests;
        server.Terminate();
        await server.WhenExitedAsync();
    }

    [Fact]
    public async Task A_refusal_deletes_the_caches_of_running_and_of_starting_programs()
    {
        await AddUserAsync("gone");
        await cluster.RunWithInputAsync("first", "secret", "put", "prod/shop/Db/Password");
        string[] exec =
            [.. Flags("gone"), "exec", "--prefix=prod/shop/", $"--cache={_folder}/exec", "--", "true"];
        await KvCtl.RunAsync(exec);
        await using var running = await StartServiceAsync("gone", Eventually.TimeLimit);
        var saved = await File.ReadAllBytesAsync($"{_folder}/service");

        await cluster.RunAsync("role", "revoke-permission", "gone", "prod/", "--prefix");

        await Eventually.Holds(() => !File.Exists($"{_folder}/service"), "the cache is deleted");
        Assert.Equal("first Degraded", await AskAsync(running));
        await running.DisposeAsync();
        await File.WriteAllBytesAsync($"{_folder}/service", saved);
        await cluster.RunWithInputAsync("other", "user", "passwd", "gone", "--interactive=false");
        await Assert.ThrowsAsync<KvException>(() => StartServiceAsync("gone", Eventually.TimeLimit));
        Assert.Contains("authentication failed", (await KvCtl.TryAsync(exec)).Error);
        Assert.Empty(Directory.GetFiles(_folder));
    }

    private static async Task<string> AskAsync(WebApplication service)
    {
        using var http = new HttpClient { BaseAddress = new(service.Urls.Single()) };
        return $"{await http.GetStringAsync("/")} {await http.GetStringAsync("/health")}";
    }

    private async Task AddUserAsync(string name)
    {
        await cluster.RunAsync("user", "add", $"{name}:pw");
        await cluster.RunAsync("role", "add", name);
        await cluster.RunAsync("role", "grant-permission", name, "read", "prod/", "--prefix");
        await cluster.RunAsync("user", "grant-role", name, name);
    }

    private string[] Flags(string user) =>
        [.. cluster.Direct.Flags.Select(flag => flag.Replace("--user=root", $"--user={user}"))];

    /// <summary>Returns the arguments of a command in the manual, with the paths of this test.</summary>
    private string[] Documented(string start) => InFolder(
        Regex.Match(_page, $"^kvctl ({start} .*)$", RegexOptions.Multiline).Groups[1].Value).Split(' ');

    private string InFolder(string text) => Regex.Replace(
        text.Replace("8443", $"{_port}").Replace("node web", $"{Tools.NodeJs} web"),
        @"/run/|/var/lib/|(?<=[= ])(?=(key\.pem|cert\.pem|web\.mjs))", _folder + "/");

    /// <summary>Returns the serial number of the new certificate.</summary>
    private async Task<string> RotateAsync(TestCertificates authority)
    {
        var issued = authority.IssueNode("cert");
        File.Move(issued.Key, $"{_folder}/key.pem", overwrite: true);
        await cluster.RunAsync(Documented("secret put"));
        return issued.Serial;
    }

    private ServerProcess StartServer(string user, string timeout)
    {
        var source = Regex.Match(_page, "(?s)```js\n(.*?)```").Groups[1].Value;
        File.WriteAllText(
            $"{_folder}/web.mjs", InFolder(source).Replace($"{_port}", $"{_port}, '127.0.0.1'"));
        return ServerProcess.Start(
            Tools.KvCtl, [.. Flags(user), $"--command-timeout={timeout}", .. Documented("exec")]);
    }

    private async Task<WebApplication> StartServiceAsync(string user, TimeSpan? wait)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Configuration["ConnectionStrings:kv"] =
            $"{cluster.ConnectionString};User={user};CacheFile={_folder}/service";
        builder.AddKvClient("kv").AddKvConfiguration("kv", "prod/shop/", startupTimeout: wait);
        var service = builder.Build();
        service.MapGet("/", () => service.Configuration["Db:Password"]);
        service.MapHealthChecks("/health");
        await service.StartAsync();
        return service;
    }

    /// <summary>Uses a new connection, and returns the serial number of its certificate.</summary>
    private async Task<string?> RequestAsync(TestCertificates authority)
    {
        string? serial = null;
        var handler = TestCertificates.Trusting(authority.AuthorityFile);
        handler.SslOptions.AllowTlsResume = false;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
        {
            serial = certificate?.GetSerialNumberString();
            return errors == System.Net.Security.SslPolicyErrors.None;
        };
        using var http = new HttpClient(handler);
        Assert.Equal("hello", await http.GetStringAsync($"https://127.0.0.1:{_port}/"));
        return serial;
    }

    private async Task RequestUntilAsync(TestCertificates authority, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            await RequestAsync(authority);
        }
    }

    private Task WhenServedAsync(TestCertificates authority, string serial) => Eventually.Holds(
        async () =>
        {
            try
            {
                return await RequestAsync(authority) == serial;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        },
        "the server has the certificate");
}
