using System.Net;
using System.Text.Json;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests health checks and metrics: --listen-metrics-urls, all health endpoints, and /debug/vars.</summary>
public sealed class MonitoringTests : IDisposable
{
    private readonly HttpClient _http = new();

    public void Dispose() => _http.Dispose();

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_metrics_port_serves_metrics_and_health_and_nothing_else()
    {
        var url = $"http://127.0.0.1:{Ports.FreeOne()}";
        using var cluster = await TestCluster.StartAsync(1, "--listen-metrics-urls", url, "--enable-pprof");
        Assert.Contains("etcd_server_has_leader 1", await _http.GetStringAsync($"{url}/metrics"), StringComparison.Ordinal);
        Assert.Equal("""{"health":"true","reason":""}""", await _http.GetStringAsync($"{url}/health"));
        using (var health = await _http.GetAsync($"{url}/health"))
        {
            Assert.Equal("text/plain", health.Content.Headers.ContentType?.MediaType);
        }

        using (var posted = await _http.PostAsync($"{url}/metrics", null))
        {
            Assert.Equal(HttpStatusCode.OK, posted.StatusCode);
        }

        Assert.Equal("ok\n", await _http.GetStringAsync($"{url}/livez"));
        Assert.Equal("ok\n", await _http.GetStringAsync($"{url}/readyz/linearizable_read"));
        foreach (var path in new[] { "/version", "/v3/kv/range", "/debug/vars", "/", "/health/more" })
        {
            Assert.Equal(HttpStatusCode.NotFound, (await AskAsync(url + path)).Status);
        }

        Assert.Contains("--enable-pprof has no effect", cluster.Nodes[0].Process!.Log, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task A_member_without_a_quorum_is_alive_and_not_ready()
    {
        var ports = Ports.Free(7);
        var directory = Directory.CreateTempSubdirectory("kv-test-");
        var monitoring = $"http://127.0.0.1:{ports[6]}";
        var initial = string.Join(',', Enumerable.Range(1, 3).Select(i => $"n{i}=http://127.0.0.1:{ports[2 + i]}"));
        using var node = new Node(
            "n1", directory.FullName, "http", ports[0], ports[3], initial,
            "--listen-metrics-urls", monitoring, "--heartbeat-interval", "20", "--election-timeout", "200");
        node.Start();
        await Eventually.Holds(
            async () =>
            {
                try
                {
                    return (await AskAsync($"{monitoring}/livez")).Status == HttpStatusCode.OK;
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            },
            "the metrics port is open");

        Assert.Equal(
            (HttpStatusCode.ServiceUnavailable, """{"health":"false","reason":"RAFT NO LEADER"}""" + "\n"),
            await AskAsync($"{monitoring}/health"));
        Assert.Equal(HttpStatusCode.OK, (await AskAsync($"{monitoring}/health?serializable=true")).Status);
        Assert.Equal(HttpStatusCode.OK, (await AskAsync($"{monitoring}/readyz?exclude=linearizable_read")).Status);
        var (status, lines) = await AskAsync($"{monitoring}/readyz");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("[+]data_corruption ok\n[+]serializable_read ok\n[-]linearizable_read failed: ", lines, StringComparison.Ordinal);
        Assert.Contains("etcd_server_has_leader 0", (await AskAsync($"{monitoring}/metrics")).Body, StringComparison.Ordinal);
        node.Kill();
        directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Debug_vars_tell_of_the_process_and_of_raft()
    {
        using var cluster = await TestCluster.StartAsync(3);
        JsonElement[] documents = [];
        await Eventually.Holds(
            async () =>
            {
                documents = await Task.WhenAll(cluster.Nodes.Select(
                    async node => JsonElement.Parse(await _http.GetStringAsync($"{node.ClientUrl}/debug/vars"))));
                return documents.Count(IsLeader) == 1 && documents.All(d => d.GetProperty("raft.status").GetProperty("lead").GetString() != "0");
            },
            "all know one leader");
        foreach (var document in documents)
        {
            Assert.Contains("--name", document.GetProperty("cmdline").EnumerateArray().Select(a => a.GetString()));
            Assert.True(document.GetProperty("memstats").GetProperty("HeapAlloc").GetInt64() > 0);
        }

        Assert.NotEmpty(documents.Single(IsLeader).GetProperty("raft.status").GetProperty("progress").EnumerateObject());

        static bool IsLeader(JsonElement document) =>
            document.GetProperty("raft.status").GetProperty("raftState").GetString() == "StateLeader";
    }

    [Fact]
    public async Task An_empty_store_has_a_size_for_every_client()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var url = cluster.Nodes[0].ClientUrl;
        using var answer = await _http.PostAsync($"{url}/v3/maintenance/status", new StringContent("{}"));
        var status = JsonElement.Parse(await answer.Content.ReadAsStringAsync());
        Assert.NotEqual("0", status.GetProperty("dbSize").GetString());
        Assert.Equal(status.GetProperty("dbSize").GetString(), status.GetProperty("dbSizeInUse").GetString());
        var scrape = await Scrape.OfAsync(_http, url);
        Assert.Equal(status.GetProperty("dbSize").GetString(), $"{scrape["etcd_mvcc_db_total_size_in_bytes"]}");
        Assert.Equal(1, scrape.Sum("etcd_network_known_peers"));
    }

    /// <summary>The output on a terminal: of commands, of a failed start, and of a running node.</summary>
    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_terminal_gets_text_and_no_escape_sequences()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        var data = Path.Combine(cluster.Directory, "terminal");
        var serve = $"{Tools.KvNode} --data-dir {data} --listen-client-urls {node.ClientUrl} --advertise-client-urls {node.ClientUrl} "
            + $"--listen-peer-urls {node.PeerUrl} --initial-advertise-peer-urls {node.PeerUrl} --initial-cluster default={node.PeerUrl}";
        string[] lines =
        [
            $"{Tools.KvNode} --version", $"{Tools.KvNode} --help", $"{Tools.KvNode} check --data-dir {data}",
            $"{Tools.KvNode} snapshot status nothing || true", $"{Tools.KvNode} replay nothing || true",
            $"{Tools.KvNode} --no-such-flag || true",
            $"{serve} & until curl -sf {node.ClientUrl}/health; do sleep 0.1; done; kill $!; wait $!",
        ];
        foreach (var line in lines)
        {
            var printed = await Command.RunAsync("/usr/bin/env", "TERM=xterm", "script", "-qec", line, "/dev/null");
            Assert.NotEmpty(printed);
            Assert.DoesNotContain('\u001b', printed);
        }
    }

    private async Task<(HttpStatusCode Status, string Body)> AskAsync(string url)
    {
        using var answer = await _http.GetAsync(url);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
