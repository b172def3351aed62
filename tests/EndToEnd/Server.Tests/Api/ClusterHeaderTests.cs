using System.Net;
using System.Text.Json;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests the header kv-cluster-id on a real node. ExpectedClusterTests has the cases.</summary>
public sealed class ClusterHeaderTests
{
    private const string Header = "kv-cluster-id";

    [Fact]
    public async Task A_call_for_another_cluster_is_refused_before_it_runs()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        await node.Start("--replaces-clusters=a1, B2").WhenReadyAsync();
        using var client = new Client(node.ClientUrl);
        var own = $"{(await client.Maintenance.StatusAsync(new())).Header.ClusterId:x}";
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("key") };

        var unary = await Assert.ThrowsAsync<RpcException>(
            async () => await client.Kv.PutAsync(put, new Metadata { { Header, "b2" } }));
        using var watch = client.Watch.Watch(new Metadata { { Header, "f00" } });
        var stream = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext());
        using var json = await PostAsync($"{node.ClientUrl}/v3/kv/put", """{"key":"a2V5"}""", "a1");

        var start = $"etcdserver: this member belongs to cluster {own}";
        Assert.Equal(StatusCode.FailedPrecondition, unary.StatusCode);
        Assert.Equal($"{start}, which replaces cluster b2", unary.Status.Detail);
        Assert.Equal($"{start}, not to cluster f00", stream.Status.Detail);
        Assert.Equal(HttpStatusCode.BadRequest, json.StatusCode);
        var text = await json.Content.ReadAsStringAsync();
        Assert.Contains($"{start}, which replaces cluster a1", text, StringComparison.Ordinal);
        using var route = await PostAsync($"{node.ClientUrl}/kv/revision?at=0", "", "a1");
        Assert.Equal(text, await route.Content.ReadAsStringAsync());
        Assert.Empty(await client.ReadAllAsync("key", serializable: false));

        using var served = await PostAsync($"{node.ClientUrl}/v3/maintenance/status", "{}", own);
        using var status = JsonDocument.Parse(await served.Content.ReadAsStringAsync());
        Assert.Equal("""["161","178"]""", status.RootElement.GetProperty("replacedClusters").GetRawText());
    }

    private static async Task<HttpResponseMessage> PostAsync(string url, string body, string clusterId)
    {
        using var http = new HttpClient { Timeout = Eventually.TimeLimit };
        using var content = new StringContent(body);
        http.DefaultRequestHeaders.Add(Header, clusterId);
        return await http.PostAsync(url, content);
    }
}
