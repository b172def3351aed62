using System.Net;
using System.Net.Http.Headers;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests what web pages and callers without a login can do to a node.</summary>
public sealed class StrangerTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-stranger-").FullName;
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory]
    [InlineData("--discovery-service", false, false)]
    [InlineData("--open-discovery", true, false)]
    [InlineData("--open-v2-keys", true, true)]
    public async Task Authentication_closes_the_registry_and_the_v2_keys(
        string flag, bool opensRegistry, bool opensKeys)
    {
        using var cluster = await TestCluster.StartAsync(1, "--enable-v2", "--bcrypt-cost=4", flag);
        var url = cluster.Nodes[0].ClientUrl;
        await EnableAsync(url);

        Assert.Equal(opensRegistry, await MayAsync(HttpMethod.Get, $"{url}/new"));
        Assert.Equal(
            opensRegistry, await MayAsync(HttpMethod.Put, $"{url}/v2/keys/_etcd/registry/a?value=1"));
        Assert.Equal(opensKeys, await MayAsync(HttpMethod.Put, $"{url}/v2/keys/_etcd/registry2?value=1"));
        Assert.Equal(opensKeys, await MayAsync(HttpMethod.Get, $"{url}/v2/keys/"));
        Assert.True(await MayAsync(HttpMethod.Put, $"{url}/v2/keys/a?value=1", "root:p"));

        // Enabling the users of v2 creates a guest role that may do everything.
        Assert.True(await MayAsync(
            HttpMethod.Put, $"{url}/v2/auth/users/root", "root:p", """{"user":"root","password":"p"}"""));
        Assert.True(await MayAsync(HttpMethod.Put, $"{url}/v2/auth/enable", "root:p"));
        Assert.Equal(opensKeys, await MayAsync(HttpMethod.Put, $"{url}/v2/keys/a?value=2"));
    }

    [Fact]
    public async Task Refused_calls_neither_push_out_a_change_nor_reveal_an_unknown_name()
    {
        using var cluster = await TestCluster.StartAsync(
            1, "--bcrypt-cost=4", $"--audit-log={_directory}/audit.log", "--audit-log-max-size=1",
            "--audit-log-max-backups=1");
        var node = cluster.Nodes[0];
        using var json = new JsonClient(node.ClientUrl);
        await json.PostAsync("/v3/kv/deleterange", $$"""{"key":"{{JsonClient.Base64("evidence")}}"}""");
        await EnableAsync(node.ClientUrl);

        // The line of each transaction has 100 KB.
        var puts = Enumerable.Range(0, 100).Select(i =>
            $$$"""{"request_put":{"key":"{{{JsonClient.Base64($"{i}/".PadRight(1_000, 'x'))}}}"}}""");
        var txn = $$"""{"success":[{{string.Join(',', puts)}}]}""";
        await Eventually.Holds(
            async () =>
            {
                Assert.NotEqual(HttpStatusCode.OK, (await json.PostAsync("/v3/kv/txn", txn)).Status);
                return Directory.GetFiles(_directory, "*-2*.log").Length > 0;
            },
            "a file was rotated");
        await json.PostAsync("/v3/auth/authenticate", """{"name":"s3cret","password":"x"}""");
        Assert.False(await MayAsync(HttpMethod.Get, $"{node.ClientUrl}/new", "s3cret:x"));
        await json.PostAsync("/v3/auth/authenticate", """{"name":"root","password":"x"}""");
        await Eventually.Holds(
            () => Read("audit-refused*").Contains("\"target_user\":\"root\"", StringComparison.Ordinal),
            "the last refusal has its line");

        Assert.Contains("evidence", Read("audit.log"), StringComparison.Ordinal);
        Assert.DoesNotContain("KV/Txn", Read("audit.log"), StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", Read("*"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Wine", "unsupported")]
    public async Task A_page_can_use_neither_grpc_nor_the_peer_port()
    {
        var (port, page) = (Ports.Free(1)[0], "http://page.example");
        using var authority = new TestCertificates(_directory);
        var certificate = authority.IssueNode("node");
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        await node.Start(
            $"--listen-client-urls={node.ClientUrl},https://127.0.0.1:{port}",
            $"--cert-file={certificate.Certificate}", $"--key-file={certificate.Key}").WhenReadyAsync();
        using var channel = GrpcChannel.ForAddress(
            $"https://127.0.0.1:{port}",
            new() { HttpHandler = TestCertificates.Trusting(authority.AuthorityFile) });
        var (kv, put) = (new KV.KVClient(channel), new PutRequest { Key = ByteString.CopyFromUtf8("k") });

        await kv.PutAsync(put);
        var refusal = await Assert.ThrowsAsync<RpcException>(
            async () => await kv.PutAsync(put, new Metadata { { "origin", page } }));

        Assert.Equal(StatusCode.PermissionDenied, refusal.StatusCode);
        _http.DefaultRequestHeaders.Add("Origin", page);
        using var members = await _http.GetAsync(new Uri($"{node.PeerUrl}/members"));
        Assert.Equal(HttpStatusCode.Forbidden, members.StatusCode);
    }

    private static async Task EnableAsync(string url)
    {
        using var json = new JsonClient(url);
        await json.PostAsync("/v3/auth/user/add", """{"name":"root","password":"p"}""");
        await json.PostAsync("/v3/auth/user/grant", """{"user":"root","role":"root"}""");
        Assert.Equal(HttpStatusCode.OK, (await json.PostAsync("/v3/auth/enable", "{}")).Status);
    }

    private string Read(string pattern) =>
        string.Concat(Directory.GetFiles(_directory, pattern).Select(file =>
        {
            try
            {
                using var reader = new StreamReader(
                    File.Open(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
                return reader.ReadToEnd();
            }
            catch (FileNotFoundException)
            {
                // A rotation has moved the file.
                return "";
            }
        }));

    private async Task<bool> MayAsync(HttpMethod method, string url, string? user = null, string? body = null)
    {
        using var request = new HttpRequestMessage(method, url);
        request.Headers.Authorization = user is null ? null : new("Basic", JsonClient.Base64(user));
        if (body is not null)
        {
            request.Content = new StringContent(body, new MediaTypeHeaderValue("application/json"));
        }

        using var response = await _http.SendAsync(request);
        Assert.True(response.IsSuccessStatusCode || response.StatusCode == HttpStatusCode.Unauthorized, url);
        return response.IsSuccessStatusCode;
    }
}
