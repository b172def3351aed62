using System.Net;
using System.Net.Http.Headers;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Http;

/// <summary>Tests the access of web pages: origins, host names, and the setting that disables the JSON gateway.</summary>
[Trait("Tier", "extended")]
public sealed class WebAccessTests
{
    [Fact]
    public async Task Pages_of_other_origins_are_refused_by_default()
    {
        await using var node = await RunningNode.StartAsync();

        using var query = await SendAsync(node, HttpMethod.Options, "v3/kv/put", "http://page.example");
        Assert.Null(Header(query.Headers, "Access-Control-Allow-Origin"));
        using var read = await SendAsync(node, HttpMethod.Get, "health", "http://page.example");
        Assert.Equal(HttpStatusCode.Forbidden, read.StatusCode);
        Assert.Equal(403, await PutAsync(node, "http://page.example", "cors", "*/*"));
    }

    [Theory]
    [InlineData("health", "rebound.example", "Origin: http://rebound.example", 421)]
    [InlineData("health", "rebound.example", "User-Agent: Mozilla/5.0 Gecko/20100101 Firefox/140.0", 421)]
    [InlineData("health", "rebound.example", "User-Agent: curl|Accept-Language: *", 421)]
    [InlineData("health", "rebound.example", "User-Agent: Mozilla/5.0 (Linux) PowerShell/7.6.0", 200)]
    [InlineData("health", "rebound.example", "Accept-Language: *|Sec-Fetch-Mode: cors", 200)]
    [InlineData("health", "localhost", "Accept-Language: en", 200)]
    [InlineData("health", "10.0.0.1:2379", "Accept-Language: en", 200)]
    [InlineData("health", "[::1]:2379", "Accept-Language: en", 200)]
    [InlineData("health", "KV.example", "Accept-Language: en", 200)]
    [InlineData("health", "localhost", "Origin: https://proxy.example|Sec-Fetch-Site: same-origin", 200)]
    [InlineData("new", "localhost", "Sec-Fetch-Site: cross-site", 403)]
    [InlineData("new", "10.0.0.1", "Accept-Language: en", 403)]
    [InlineData("new", "localhost", "User-Agent: curl", 200)]
    public async Task Only_browsers_must_name_a_known_host_by_default(
        string path, string host, string headers, int status)
    {
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { AdvertiseClientUrls = [new("http://kv.example:2379")] });
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(path, UriKind.Relative));
        request.Headers.Host = host;
        foreach (var header in headers.Split('|').Select(line => line.Split(": ")))
        {
            request.Headers.TryAddWithoutValidation(header[0], header[1]);
        }

        using var answer = await node.Http.SendAsync(request);

        Assert.Equal(status, (int)answer.StatusCode);
    }

    [Fact]
    public async Task A_star_allows_any_origin()
    {
        await using var node = await RunningNode.StartAsync(configure: AnyOrigin);

        using var query = await SendAsync(node, HttpMethod.Options, "v3/kv/put", "http://page.example");
        Assert.Equal(HttpStatusCode.OK, query.StatusCode);
        Assert.Equal("*", Header(query.Headers, "Access-Control-Allow-Origin"));
        Assert.Equal("POST, GET, OPTIONS, PUT, DELETE", Header(query.Headers, "Access-Control-Allow-Methods"));
        Assert.Equal("accept, content-type, authorization", Header(query.Headers, "Access-Control-Allow-Headers"));
        using var answer = await SendAsync(node, HttpMethod.Get, "health", "http://page.example");
        Assert.Equal("*", Header(answer.Headers, "Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task Only_the_origins_named_may_ask_then()
    {
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { Cors = ["http://page.example", "http://b.example:8080"] });

        using var named = await SendAsync(node, HttpMethod.Options, "v3/kv/put", "http://b.example:8080");
        Assert.Equal("http://b.example:8080", Header(named.Headers, "Access-Control-Allow-Origin"));
        using var stranger = await SendAsync(node, HttpMethod.Options, "v3/kv/put", "http://other.example");
        Assert.Equal(HttpStatusCode.OK, stranger.StatusCode);
        Assert.Null(Header(stranger.Headers, "Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task A_host_that_is_not_on_the_list_is_refused_before_anything_is_served()
    {
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { HostWhitelist = ["kv.example"] });

        using var stranger = await SendAsync(node, HttpMethod.Get, "health", origin: null, "rebound.example:2379");
        Assert.Equal(HttpStatusCode.MisdirectedRequest, stranger.StatusCode);
        Assert.Contains("CVE-2018-5702", await stranger.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        foreach (var host in new[] { "kv.example", "KV.example:99", "127.0.0.1:1", "[::1]:1", "localhost" })
        {
            using var known = await SendAsync(node, HttpMethod.Get, "health", origin: null, host);
            Assert.Equal(HttpStatusCode.OK, known.StatusCode);
        }
    }

    [Theory]
    [InlineData("console/api/calls.js", HttpStatusCode.OK)]
    [InlineData("console/api/settings", HttpStatusCode.Forbidden)]
    public async Task Only_the_scripts_of_the_console_load_for_another_origin(
        string path, HttpStatusCode status)
    {
        await using var node = await RunningNode.StartAsync();

        using var response = await SendAsync(node, HttpMethod.Get, path, "http://proxy.example");

        Assert.Equal(status, response.StatusCode);
    }

    [Theory]
    [InlineData("http://page.example", "navigate", "text/html", 403)]
    [InlineData("http://page.example", "no-cors", "*/*", 403)]
    [InlineData("http://page.example", null, "text/html,application/xhtml+xml", 403)]
    [InlineData("null", "navigate", "text/html", 403)]
    [InlineData("http://page.example", "cors", "*/*", 200)]
    [InlineData("http://page.example", null, "*/*", 200)]
    [InlineData("http://127.0.0.1", "cors", "*/*", 200)]
    [InlineData(null, null, "text/html", 200)]
    public async Task Forms_of_other_sites_change_nothing(string? origin, string? mode, string accept, int status)
    {
        await using var node = await RunningNode.StartAsync(configure: AnyOrigin);

        Assert.Equal(status, await PutAsync(node, origin, mode, accept));
    }

    [Fact]
    public async Task Scripts_of_origins_that_are_not_named_change_nothing()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { Cors = ["http://page.example"] });

        Assert.Equal(403, await PutAsync(node, "http://other.example", "cors", "*/*"));
        Assert.Equal(200, await PutAsync(node, "http://page.example", "cors", "*/*"));
        Assert.Equal(200, await PutAsync(node, node.Http.BaseAddress!.GetLeftPart(UriPartial.Authority), "cors", "*/*"));
    }

    [Fact]
    public async Task The_json_form_can_be_turned_off()
    {
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { EnableGrpcGateway = false });

        Assert.Equal((404, "404 page not found\n"), await node.PostAsync("v3/kv/range", """{"key":"YQ=="}"""));
        Assert.Equal(200, (await node.GetAsync("health")).Status);
    }

    private static NodeOptions AnyOrigin(NodeOptions options) => options with { Cors = ["*"] };

    private static string? Header(HttpHeaders headers, string name) =>
        headers.TryGetValues(name, out var values) ? Assert.Single(values) : null;

    /// <summary>Puts a key with the headers that a browser sends for a page.</summary>
    private static async Task<int> PutAsync(RunningNode node, string? origin, string? mode, string accept)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri("v3/kv/put", UriKind.Relative))
        {
            Content = new StringContent("""{"key":"YQ=="}"""),
        };
        request.Headers.Add("Accept", accept);
        request.Headers.Add("Origin", origin is null ? [] : [origin]);
        request.Headers.Add("Sec-Fetch-Mode", mode is null ? [] : [mode]);
        using var answer = await node.Http.SendAsync(request);
        return (int)answer.StatusCode;
    }

    private static Task<HttpResponseMessage> SendAsync(
        RunningNode node, HttpMethod method, string path, string? origin, string? host = null)
    {
        var request = new HttpRequestMessage(method, new Uri(path, UriKind.Relative));
        request.Headers.Host = host;
        if (origin is not null)
        {
            request.Headers.Add("Origin", origin);
        }

        return node.Http.SendAsync(request);
    }
}
