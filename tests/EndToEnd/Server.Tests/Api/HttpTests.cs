using System.Net;
using System.Text;
using System.Text.Json;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Plain HTTP/1.1 on the port for gRPC: the JSON gateway, health, version and metrics, as used by curl and
/// probes.</summary>
public sealed class HttpTests(OneNode node) : IClassFixture<OneNode>, IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = new Uri(node.Url) };

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Put_and_range_speak_etcds_json()
    {
        var put = await PostAsync("/v3/kv/put", """{"key":"Zm9v","value":"YmFy"}""");
        var revision = put.GetProperty("header").GetProperty("revision").GetString();
        var range = await PostAsync("/v3/kv/range", """{"key":"Zm9v","unknown_field":1}""");
        var row = range.GetProperty("kvs")[0];
        Assert.Equal("Zm9v", row.GetProperty("key").GetString());
        Assert.Equal("YmFy", row.GetProperty("value").GetString());
        Assert.Equal(revision, row.GetProperty("mod_revision").GetString());
        Assert.False(row.TryGetProperty("lease", out _));
        Assert.Equal("1", range.GetProperty("count").GetString());
    }

    [Theory]
    [InlineData("/v3/kv/put", "{\"key\":", 400, 3)]
    [InlineData("/v3/kv/put", "{\"key\":\"not base64!\"}", 400, 3)]
    [InlineData("/v3/kv/put", "{}", 400, 3)]
    [InlineData("/v3/lease/revoke", "{\"ID\":\"77\"}", 404, 5)]
    public async Task Bad_requests_get_etcds_codes(string path, string body, int status, int code)
    {
        using var answer = await _http.PostAsync(path, Json(body));
        var error = JsonElement.Parse(await answer.Content.ReadAsStringAsync());
        Assert.Equal(status, (int)answer.StatusCode);
        Assert.Equal(code, error.GetProperty("code").GetInt32());
        Assert.NotEmpty(error.GetProperty("message").GetString()!);
        Assert.Equal(error.GetProperty("message").GetString(), error.GetProperty("error").GetString());
    }

    [Fact]
    public async Task Watch_streams_a_line_for_each_revision()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/watch")
        {
            Content = Json("""{"create_request":{"key":"dw=="}}"""),
        };
        using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync());
        Assert.True(ParseLine(await reader.ReadLineAsync()).GetProperty("created").GetBoolean());
        await PostAsync("/v3/kv/put", """{"key":"dw==","value":"MQ=="}""");
        var first = ParseLine(await reader.ReadLineAsync()).GetProperty("events")[0];
        Assert.Equal("MQ==", first.GetProperty("kv").GetProperty("value").GetString());
        await PostAsync("/v3/kv/deleterange", """{"key":"dw=="}""");
        var second = ParseLine(await reader.ReadLineAsync()).GetProperty("events")[0];
        Assert.Equal("DELETE", second.GetProperty("type").GetString());
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task Health_version_and_metrics_answer()
    {
        Assert.Equal("""{"health":"true","reason":""}""", await _http.GetStringAsync("/health"));
        Assert.Equal("ok\n", await _http.GetStringAsync("/readyz"));
        var version = JsonElement.Parse(await _http.GetStringAsync("/version"));
        Assert.Matches(@"^3\.\d+\.\d+$", version.GetProperty("etcdserver").GetString());
        Assert.Matches(@"^3\.\d+\.0$", version.GetProperty("etcdcluster").GetString());
        var metrics = await _http.GetStringAsync("/metrics");
        Assert.Contains("\netcd_server_has_leader 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("etcd_disk_wal_fsync_duration_seconds_bucket", metrics, StringComparison.Ordinal);
        Assert.Contains("process_resident_memory_bytes", metrics, StringComparison.Ordinal);
        using var unknown = await _http.GetAsync("/nothing/here");
        Assert.Equal(HttpStatusCode.NotFound, unknown.StatusCode);
        Assert.StartsWith("404 page not found", await unknown.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("//health", "/health")]
    [InlineData("//health?serializable=true", "/health?serializable=true")]
    [InlineData("/%2fhealth", "/health")]
    [InlineData("/v3//kv///range", "/v3/kv/range")]
    [InlineData("//example.com/%E4%BD%A0//x", "/example.com/%E4%BD%A0/x")]
    [InlineData("//", "/")]
    public async Task Paths_with_empty_parts_are_redirected_as_by_etcd(string path, string clean)
    {
        using var plain = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false });
        foreach (var method in new[] { HttpMethod.Get, HttpMethod.Post })
        {
            using var answer = await plain.SendAsync(new HttpRequestMessage(method, node.Url + path));
            Assert.Equal((HttpStatusCode.MovedPermanently, clean), (answer.StatusCode, answer.Headers.Location?.OriginalString));
        }
    }

    private static StringContent Json(string body) => new(body, Encoding.UTF8, "application/json");

    private static JsonElement ParseLine(string? line) =>
        JsonElement.Parse(line ?? "").GetProperty("result");

    private async Task<JsonElement> PostAsync(string path, string body)
    {
        using var answer = await _http.PostAsync(path, Json(body));
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonElement.Parse(text);
    }
}
