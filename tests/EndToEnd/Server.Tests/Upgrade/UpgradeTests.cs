using System.Text;
using System.Text.Json.Nodes;
using Harness;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests.Upgrade;

/// <summary>Opens a data directory of every previous format. Each is stored as an archive together with the data that a client
/// saw at that time. KV_WRITE_FORMAT=N creates format-N.tar.gz when the format has changed (docs/internals/wal-format.md).</summary>
public sealed class UpgradeTests : IDisposable
{
    private static readonly string Releases = Path.Combine(Tools.Scripts, "../tests/testdata/releases");

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-upgrade-").FullName;

    public static TheoryData<string> Archives =>
        [.. Directory.GetFiles(Releases, "*.tar.gz").Select(path => Path.GetFileName(path)[..^".tar.gz".Length]).Order()];

    /// <summary>Only archives from format 6 on have this file.</summary>
    private string RecordsFile => Path.Combine(_directory, "records.txt");

    /// <summary>Each line is a key, a space and its secret. Only archives from format 7 on have this
    /// file.</summary>
    private string SecretsFile => Path.Combine(_directory, "secrets.txt");

    /// <summary>The facts of the secrets, and a role with options. Only archives from format 8 on have this
    /// file.</summary>
    private string FactsFile => Path.Combine(_directory, "facts.txt");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [Trait("Needs", "linux")]
    [MemberData(nameof(Archives))]
    public async Task The_data_of_a_release_opens_in_this_one(string release)
    {
        await Command.RunAsync("tar", "-C", _directory, "-xzf", Path.Combine(Releases, release + ".tar.gz"));
        var expected = (await File.ReadAllTextAsync(Path.Combine(_directory, "seen.txt"))).Trim();
        for (var start = 0; start < 2; start++)
        {
            // Open the directory again after this release has written to it.
            using var node = await StartAsync();
            Assert.Equal(expected, await SeeAsync(node.Url));
            await node.CallAsync("/v3/maintenance/hashkv", "{}");
            if (File.Exists(RecordsFile))
            {
                Assert.Equal(await File.ReadAllLinesAsync(RecordsFile), await RecordsAsync(node.Url));
            }

            if (File.Exists(FactsFile))
            {
                Assert.Equal(await File.ReadAllLinesAsync(FactsFile), await FactsAsync(node.Url));
            }

            string[] secrets = File.Exists(SecretsFile) ? await File.ReadAllLinesAsync(SecretsFile) : [];
            foreach (var words in secrets.Select(line => line.Split(' ')))
            {
                Assert.Equal(words[1], await SecretAccess.ReadAsync(node.Url, words[0]));
            }
        }

        // The directory has the current format now, and that format has an archive.
        var format = await File.ReadAllTextAsync(Path.Combine(_directory, "data/member/format"));
        Assert.True(File.Exists(Path.Combine(Releases, $"format-{format.Split(' ')[0]}.tar.gz")), format);
    }

    /// <summary>Each line of times.txt is a response of the release to <c>GET /kv/revision</c>.</summary>
    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("0.5.0")]
    [InlineData("0.6.0")]
    [InlineData("0.7.0")]
    [InlineData("0.8.0")]
    public async Task The_revisions_that_a_release_recorded_are_still_found_by_time(string release)
    {
        await Command.RunAsync("tar", "-C", _directory, "-xzf", Path.Combine(Releases, release + ".tar.gz"));
        var responses = await File.ReadAllLinesAsync(Path.Combine(_directory, "times.txt"));
        Assert.Equal(2, responses.Length);
        for (var start = 0; start < 2; start++)
        {
            using var node = await StartAsync();

            // Wait until this release has added to the index of times.
            await RecordTimeAsync(node);
            foreach (var expected in responses)
            {
                Assert.Equal(expected, await RevisionAtAsync(node, (string)JsonNode.Parse(expected)!["at"]!));
            }
        }
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_present_format_is_written_when_it_is_asked_for()
    {
        using (var node = await StartAsync())
        {
            for (var i = 0; i < 120; i++)
            {
                var (key, value) = (JsonClient.Base64($"large/{i % 5}"), JsonClient.Base64(new string('v', 2_000 + i)));
                await node.CallAsync("/v3/kv/put", $$"""{"key":"{{key}}","value":"{{value}}"}""");
            }
        }

        // Large values are in files after a restart, and the next snapshots refer to them.
        using (var node = await StartAsync())
        {
            var beforeFill = await RecordTimeAsync(node);
            using var changes = new ChangeClient(node.Url);
            await changes.ApplyAsync(ChangeClient.Puts("changed/", count: 200, "1"), "in a snapshot");
            await SecretAccess.PutAsync(node.Url, "secret/snapshot", "earlier");
            await SecretAccess.PutAsync(node.Url, "secret/snapshot", "one");
            await node.CallAsync("/v3/security/role", """{"role":"o","is_new":true,"enable":["audit"]}""");
            await FillAsync(node);
            await node.CallAsync("/v3/security/role", """{"role":"o","enable":["exclude-secrets"]}""");
            await node.CallAsync("/v3/secrets/datakey/replace", "{}");
            await SecretAccess.PutAsync(node.Url, "secret/log", "two");
            await node.CallAsync("/v3/secrets/clear", $$"""{"key":"{{JsonClient.Base64("secret/log")}}"}""");
            await File.WriteAllLinesAsync(SecretsFile, ["secret/snapshot one", "secret/log two"]);
            await File.WriteAllLinesAsync(FactsFile, await FactsAsync(node.Url));
            await changes.ApplyAsync(ChangeClient.Puts("changed/", count: 200, "2"), "in the log");
            await File.WriteAllLinesAsync(RecordsFile, await RecordsAsync(node.Url));
            var afterFill = await RecordTimeAsync(node);
            await File.WriteAllLinesAsync(Path.Combine(_directory, "times.txt"), [beforeFill, afterFill]);
            var seen = await SeeAsync(node.Url);
            Assert.Contains("root", seen, StringComparison.Ordinal);
            await File.WriteAllTextAsync(Path.Combine(_directory, "seen.txt"), seen + "\n");
        }

        if (Environment.GetEnvironmentVariable("KV_WRITE_FORMAT") is { Length: > 0 } format)
        {
            await Command.RunAsync(
                "tar", "-C", _directory, "--exclude=next.tmp", "-czf",
                Path.Combine(Releases, $"format-{format}.tar.gz"), "data", "seen.txt", "times.txt",
                "records.txt", "secrets.txt", "facts.txt");
        }
    }

    private static async Task<string[]> FactsAsync(string url)
    {
        using var client = new JsonClient(url);
        var secrets = await client.PostAsync("/v3/secrets/list", """{"key":"AA==","range_end":"AA=="}""");
        foreach (var secret in secrets.Body["secrets"]!.AsArray())
        {
            // The wording of this reason is not stored.
            secret!.AsObject().Remove("doubt");
        }

        var role = await client.PostAsync("/v3/auth/role/get", """{"role":"o"}""");
        return [secrets.Body["secrets"]!.ToJsonString(), role.Body["options"]!.ToJsonString()];
    }

    private static async Task<string[]> RecordsAsync(string url)
    {
        using var client = new ChangeClient(url);
        return [.. (await client.ListAsync(ChangeClient.KeyOf("changed/", 0))).Select(change => $"{change}")];
    }

    /// <summary>Waits until the node's index of times has the current revision.</summary>
    /// <returns>The response that maps the current time to that revision.</returns>
    private static async Task<string> RecordTimeAsync(Running node)
    {
        using var client = new JsonClient(node.Url);
        var revision = (await client.PostAsync("/v3/kv/range", """{"key":"AA=="}""")).Header("revision");
        var response = "";
        await Eventually.Holds(
            async () =>
            {
                response = await RevisionAtAsync(node, $"{DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()}");
                return (string?)JsonNode.Parse(response)!["revision"] == $"{revision}";
            },
            $"the node has recorded the time of revision {revision}");
        return response;
    }

    private static async Task<string> RevisionAtAsync(Running node, string milliseconds)
    {
        using var http = new HttpClient { BaseAddress = new Uri(node.Url) };
        using var response = await http.GetAsync($"/kv/revision?at={milliseconds}");
        return (await response.Content.ReadAsStringAsync()).Trim();
    }

    /// <summary>Writes all types of data, both in snapshots and in the log after them.</summary>
    private static async Task FillAsync(Running node)
    {
        await node.CallAsync("/v3/lease/grant", """{"ID":7,"TTL":9000000000}""");
        for (var i = 0; i < 300; i++)
        {
            var key = JsonClient.Base64($"k/{i % 40}");
            var lease = i % 7 == 0 ? ""","lease":7""" : "";
            await node.CallAsync("/v3/kv/put", $$"""{"key":"{{key}}","value":"{{JsonClient.Base64(new string('v', i % 90))}}"{{lease}}}""");
            if (i % 11 == 0)
            {
                await node.CallAsync("/v3/kv/deleterange", $$"""{"key":"{{JsonClient.Base64($"k/{i % 13}")}}"}""");
            }
        }

        await node.CallAsync("/v3/kv/compaction", """{"revision":100,"physical":true}""");
        await node.CallAsync("/v3/kv/txn", """{"success":[{"request_put":{"key":"dA==","value":"MQ=="}},{"request_put":{"key":"dQ==","value":"Mg=="}}]}""");
        using var v2 = new HttpClient { BaseAddress = new Uri(node.Url) };
        for (var i = 0; i < 20; i++)
        {
            using var content = new FormUrlEncodedContent(new Dictionary<string, string> { ["value"] = $"{i}" });
            (await v2.PutAsync($"/v2/keys/dir/{i}", content)).EnsureSuccessStatusCode();
        }

        foreach (var (path, body) in new[]
        {
            ("user/add", """{"name":"root","password":"pw"}"""), ("user/add", """{"name":"cert","options":{"no_password":true}}"""),
            ("user/grant", """{"user":"root","role":"root"}"""), ("role/add", """{"name":"r"}"""),
            ("role/grant", """{"name":"r","perm":{"permType":"READWRITE","key":"YQ==","range_end":"AA=="}}"""),
            ("user/grant", """{"user":"cert","role":"r"}"""),
        })
        {
            await node.CallAsync($"/v3/auth/{path}", body);
        }
    }

    /// <summary>Returns all data that a client can see.</summary>
    private static async Task<string> SeeAsync(string url)
    {
        using var node = new JsonClient(url);
        var seen = new StringBuilder();
        foreach (var (path, body) in new[]
        {
            ("kv/range", """{"key":"AA==","range_end":"AA=="}"""), ("kv/range", """{"key":"AA==","range_end":"AA==","revision":150}"""),
            ("kv/range", """{"key":"AA==","range_end":"AA==","revision":99}"""), ("maintenance/hashkv", """{"revision":200}"""),
            ("lease/leases", "{}"), ("lease/timetolive", """{"ID":7,"keys":true}"""), ("auth/status", "{}"), ("auth/user/list", "{}"),
            ("auth/user/get", """{"name":"cert"}"""), ("auth/role/get", """{"role":"r"}"""), ("maintenance/alarm", "{}"),
        })
        {
            var body1 = (await node.PostAsync("/v3/" + path, body)).Body;
            (body1["header"] as JsonObject)?.Remove("raft_term");
            body1.Remove("TTL");
            seen.AppendLine($"{path} {body} {body1.ToJsonString()}");
        }

        using var v2 = new HttpClient { BaseAddress = new Uri(url) };
        seen.Append(await v2.GetStringAsync("/v2/keys/?recursive=true&sorted=true"));
        return seen.ToString().Trim();
    }

    private async Task<Running> StartAsync()
    {
        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        var process = ServerProcess.Start(Tools.KvNode,
        [
            "--data-dir", Path.Combine(_directory, "data"), "--listen-client-urls", url, "--advertise-client-urls", url,
            "--listen-peer-urls", $"http://127.0.0.1:{ports[1]}", "--enable-v2", "--snapshot-count", "100",
        ]);
        try
        {
            await process.WhenReadyAsync();
            return new Running(process, url);
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }

    private sealed class Running(ServerProcess process, string url) : IDisposable
    {
        private readonly JsonClient _client = new(url);

        public string Url => url;

        public async Task CallAsync(string path, string body)
        {
            var reply = await _client.PostAsync(path, body);
            Assert.True((int)reply.Status == 200, $"{path} {body}: {reply.Body.ToJsonString()}");
        }

        public void Dispose()
        {
            _client.Dispose();
            process.Dispose();
        }
    }
}
