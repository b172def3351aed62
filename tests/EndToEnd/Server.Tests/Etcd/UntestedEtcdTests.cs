using System.Net;
using Harness;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Xunit;

namespace ServerTests;

/// <summary>Tests a learner in a cluster of an etcd release that kvnode has not been tested with. The cluster is a real etcd 3.5
/// behind a proxy that changes the release in its responses.</summary>
[Trait("Tier", "interop")]
public sealed class UntestedEtcdTests : IAsyncLifetime
{
    private const string Release = "3.8.0";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-untested-etcd-").FullName;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly WebApplication _proxy;
    private readonly Node _etcd;
    private readonly Node _own;
    private volatile bool _hidesHashes = true;

    public UntestedEtcdTests()
    {
        var ports = Ports.Free(5);
        var proxyUrl = $"http://127.0.0.1:{ports[4]}";
        _etcd = new Node("e1", _directory, "http", ports[0], ports[1], $"e1={proxyUrl}", "--initial-advertise-peer-urls", proxyUrl, Elections.Rare)
        {
            Program = Tools.Etcd,
        };
        _own = new Node(
            "k1", _directory, "http", ports[2], ports[3], $"e1={proxyUrl},k1=http://127.0.0.1:{ports[3]}", Elections.Rare, "--initial-cluster-state=existing");
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, ports[4]));
        _proxy = builder.Build();
        _proxy.Run(PassAsync);
    }

    public async ValueTask InitializeAsync()
    {
        await _proxy.StartAsync();
        await _etcd.Start().WhenReadyAsync();
        await EtcdCtl.RunAsync(_etcd.ClientUrl, "put", "k", "v");
        await Membership.AddAsync(_etcd.ClientUrl, _own);
    }

    public async ValueTask DisposeAsync()
    {
        await _proxy.DisposeAsync();
        _own.Dispose();
        _etcd.Dispose();
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task It_joins_only_if_accepted_and_is_promoted_only_after_its_data_has_matched()
    {
        Assert.NotEqual(0, await _own.Start().WhenExitedAsync());
        Assert.Contains("use --accept-etcd-release 3.8", _own.Process!.Log, StringComparison.Ordinal);

        await _own.Start("--accept-etcd-release", "3.8").WhenReadyAsync();
        var early = await EtcdCtl.TryAsync(_etcd.ClientUrl, "member", "promote", await Membership.IdOfAsync(_etcd.ClientUrl, _own));
        _hidesHashes = false;

        Assert.Contains("in sync with leader", early.Error, StringComparison.Ordinal);
        await Membership.PromoteAsync(_etcd.ClientUrl, _own);
        await _own.Process.WhenLoggedAsync("the data matches the etcd members");
        await EtcdCtl.RunAsync(_own.ClientUrl, "put", "k", "by a voter");
    }

    /// <summary>Takes a minute, because shorter failures are normal.</summary>
    [Fact]
    public async Task Comparisons_that_keep_failing_are_logged_and_counted()
    {
        await _own.Start("--accept-etcd-release", "3.8").WhenReadyAsync();

        await _own.Process!.WhenLoggedAsync("cannot compare the data with the etcd members, so differences would go unnoticed: e1: no response");

        var metrics = await Scrape.OfAsync(_http, _own.ClientUrl);
        Assert.True(metrics.Sum("kv_etcd_comparisons_total", "failed") >= 1);
        Assert.Equal(0, metrics.Sum("kv_etcd_comparisons_total", "equal"));
    }

    /// <summary>Forwards a request to the peer port of etcd.</summary>
    private async Task PassAsync(HttpContext http)
    {
        var path = http.Request.Path.Value!;
        if (_hidesHashes && path == "/members/hashkv")
        {
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), _etcd.PeerUrl + path);
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        request.Content = new ByteArrayContent(body.ToArray());
        foreach (var (name, value) in http.Request.Headers.Where(header => header.Key.StartsWith("X-", StringComparison.OrdinalIgnoreCase)))
        {
            request.Headers.TryAddWithoutValidation(name, value.ToString());
        }

        if (http.Request.ContentType is { } type)
        {
            request.Content.Headers.ContentType = new(type);
        }

        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, http.RequestAborted);
            http.Response.StatusCode = (int)response.StatusCode;
            foreach (var (name, values) in response.Headers.Where(header => header.Key.StartsWith("X-", StringComparison.OrdinalIgnoreCase)))
            {
                http.Response.Headers[name] = name.Equals("X-Server-Version", StringComparison.OrdinalIgnoreCase) ? Release : values.First();
            }

            if (path == "/version")
            {
                await http.Response.WriteAsync($$"""{"etcdserver":"{{Release}}","etcdcluster":"3.8.0"}""");
            }
            else if (response.StatusCode != HttpStatusCode.NoContent)
            {
                await CopyAsync(await response.Content.ReadAsStreamAsync(http.RequestAborted), http);
            }
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            http.Abort();
        }
    }

    /// <summary>Copies a stream that may be endless, without delay.</summary>
    private static async Task CopyAsync(Stream from, HttpContext http)
    {
        await http.Response.StartAsync(http.RequestAborted);
        await http.Response.Body.FlushAsync(http.RequestAborted);
        var buffer = new byte[64 * 1024];
        while (await from.ReadAsync(buffer, http.RequestAborted) is > 0 and var count)
        {
            await http.Response.Body.WriteAsync(buffer.AsMemory(0, count), http.RequestAborted);
            await http.Response.Body.FlushAsync(http.RequestAborted);
        }
    }
}
