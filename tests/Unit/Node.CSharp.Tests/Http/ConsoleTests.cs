using System.Net;
using System.Text.Json;
using Harness;
using Xunit;

namespace Kv.Node.Tests.Http;

/// <summary>Tests how the web console is served. Its content is tested in a browser.</summary>
public sealed class ConsoleTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    private readonly RunningNode _node = fixture.Node;

    [Fact]
    public async Task A_browser_that_asks_for_the_root_is_sent_to_the_console()
    {
        using var page = await SendAsync("", ("Accept", "text/html,application/xhtml+xml"));

        Assert.Equal("/console/", page.RequestMessage!.RequestUri!.AbsolutePath);
        Assert.Equal("text/html", page.Content.Headers.ContentType!.MediaType);
        Assert.Equal((404, "404 page not found\n"), await _node.GetAsync(""));
    }

    [Theory]
    [InlineData("console")]
    [InlineData("console/app.js")]
    [InlineData("console/api/settings")]
    [InlineData("console/nothing")]
    public async Task Nothing_of_it_runs_foreign_scripts_or_stands_in_a_frame(string path)
    {
        using var answer = await SendAsync(path);

        var policy = Assert.Single(answer.Headers.GetValues("Content-Security-Policy"));
        Assert.StartsWith("default-src 'none'; script-src 'self'; style-src 'self';", policy, StringComparison.Ordinal);
        Assert.Contains("frame-ancestors 'none'", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
        Assert.False(answer.Headers.Contains("Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task A_file_is_sent_compressed_and_only_if_the_browser_does_not_have_it()
    {
        using var first = await SendAsync("console/style.css", ("Accept-Encoding", "gzip, br"));
        Assert.Equal(["gzip"], first.Content.Headers.ContentEncoding);

        using var again = await SendAsync("console/style.css", ("If-None-Match", first.Headers.ETag!.ToString()));
        Assert.Equal(HttpStatusCode.NotModified, again.StatusCode);
    }

    [Fact]
    public void All_files_together_are_small() => Assert.InRange(
        new DirectoryInfo(Path.Combine(DocsPage.Repository, "Node.CSharp/Console/Web"))
            .EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length),
        1,
        490_000);

    [Theory]
    [InlineData("off", true)]
    [InlineData("read", false)]
    public async Task Turned_off_or_without_the_json_api_there_is_none(string console, bool hasGateway)
    {
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { Console = console, EnableGrpcGateway = hasGateway });

        Assert.Equal((404, "404 page not found\n"), await node.GetAsync("console/"));
    }

    [Fact]
    public async Task The_figures_tell_who_leads_and_what_was_done()
    {
        await _node.PostAsync("v3/kv/put", """{"key":"YQ=="}""");
        await Eventually.Holds(
            async () =>
            {
                using var view = JsonDocument.Parse((await _node.GetAsync("console/api/cluster?since=0")).Body);
                var member = view.RootElement.GetProperty("members")[0];
                Assert.Equal(view.RootElement.GetProperty("leader").GetString(), member.GetProperty("id").GetString());
                return member.GetProperty("figures").GetProperty("rows").EnumerateArray().Any(row => row[1].GetInt64() > 0);
            },
            "a second has a write");
    }

    [Fact]
    public async Task The_status_and_the_console_report_the_same_problems_and_warnings()
    {
        await using var node = await RunningNode.StartAsync();
        node.Engine.Context.Warnings.Add(() => ["A warning."]);
        await node.PostAsync(
            "v3/maintenance/alarm", """{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"1"}""");

        var status = (await node.PostAsync("v3/maintenance/status", "{}")).Body;
        var view = (await node.GetAsync("console/api/cluster")).Body;

        Assert.Contains("""{"problems":["ALARM NOSPACE"]}""", status, StringComparison.Ordinal);
        Assert.Contains("""[{"kind":"NOSPACE","reason":"ALARM NOSPACE",""", view, StringComparison.Ordinal);
        Assert.Contains("ALARM NOSPACE", (await node.GetAsync("health")).Body, StringComparison.Ordinal);
        Assert.All(
            [status, view], body => Assert.Contains("""["A warning."]""", body, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_figures_are_for_users_only_once_there_are_any()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { BcryptCost = 4 });
        foreach (var (path, body) in new[]
        {
            ("user/add", """{"name":"root","password":"pw"}"""),
            ("user/grant", """{"user":"root","role":"root"}"""),
            ("enable", "{}"),
        })
        {
            Assert.Equal(200, (await node.PostAsync("v3/auth/" + path, body)).Status);
        }

        Assert.Equal(400, (await node.GetAsync("console/api/cluster")).Status);
        Assert.Contains("\"hasUsers\":true", (await node.GetAsync("console/api/settings")).Body, StringComparison.Ordinal);
    }

    /// <summary>Each response to a search examines a limited number of keys, so a client reads several until it has all.</summary>
    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_search_finds_text_inside_keys_and_values_without_examining_all_keys_at_once()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { MaxTxnOps = 50_000, MaxRequestBytes = 16 << 20 });
        const int Keys = 50_000;

        // Most values are empty. This node has all others on disk, and outside Linux each read waits for another thread.
        var puts = string.Join(',', Enumerable.Range(0, Keys).Select(i =>
            $$$"""{"request_put":{"key":"{{{JsonClient.Base64($"key/{i}/Name")}}}","value":"{{{JsonClient.Base64(i % 123 == 0 ? $"v{i}v" : "")}}}"}}"""));
        Assert.Equal(200, (await node.PostAsync("v3/kv/txn", $$"""{"success":[{{puts}}]}""")).Status);

        Assert.Equal(("key/49999/Name", 2), await SearchAsync(node, "/49999/NAME", inValues: false));
        Assert.Equal(("key/123/Name", 2), await SearchAsync(node, "V123v", inValues: true));
        Assert.Equal(("", 2), await SearchAsync(node, "v123v", inValues: false));
    }

    private static async Task<(string Keys, int Responses)> SearchAsync(RunningNode node, string text, bool inValues)
    {
        var found = new List<string>();
        var responses = 0;
        for (var next = "AA=="; next is not null; responses++)
        {
            var (status, body) = await node.PostAsync(
                "console/api/search",
                $$"""{"key":"{{next}}","rangeEnd":"AA==","text":"{{JsonClient.Base64(text)}}","inValues":{{(inValues ? "true" : "false")}},"limit":100}""");
            Assert.Equal(200, status);
            using var answer = JsonDocument.Parse(body);
            found.AddRange(answer.RootElement.GetProperty("items").EnumerateArray().Select(item =>
                System.Text.Encoding.UTF8.GetString(item.GetProperty("key").GetBytesFromBase64())));
            next = answer.RootElement.TryGetProperty("next", out var more) ? more.GetString() : null;
        }

        return (string.Join(' ', found), responses);
    }

    private Task<HttpResponseMessage> SendAsync(string path, params (string Name, string Value)[] headers)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, new Uri(path, UriKind.Relative));
        foreach (var (name, value) in headers)
        {
            request.Headers.Add(name, value);
        }

        return _node.Http.SendAsync(request);
    }
}
