// A write must not be applied after its client has given up, because it could then undo newer writes.
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Runs", "alone")]
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class GivingUpTests(FailoverNodes three) : IClassFixture<FailoverNodes>
{
    private static readonly ByteString Old = ByteString.CopyFromUtf8("old");

    /// <summary>Two of three members are paused, and a client of the third gives up. Then the third is paused, and the other two
    /// acknowledge a newer write.</summary>
    /// <param name="waitsForLoss">Whether the client calls only after the third member has detected the loss of its
    /// leader.</param>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_whose_client_gave_up_undoes_no_newer_one(bool waitsForLoss)
    {
        var key = $"k/{waitsForLoss}";
        var third = await FollowerAsync();
        var two = three.Cluster.Nodes.Where(node => node != third).ToArray();
        Array.ForEach(two, node => node.Process!.Pause());
        if (waitsForLoss)
        {
            await Eventually.Holds(() => HasNoLeaderAsync(third), "the third has no leader");
        }

        var old = await EtcdCtl.TryAsync(third.ClientUrl, "--command-timeout=1s", "put", key, "old");
        Assert.NotEqual(0, old.ExitCode);
        third.Process!.Pause();
        Array.ForEach(two, node => node.Process!.Resume());
        await Eventually.Holds(
            async () => (await EtcdCtl.TryAsync(two[0].ClientUrl, EtcdCtl.Briefly, "put", key, "new")).ExitCode == 0,
            "the two write");
        third.Process!.Resume();

        // All messages that it still had to send were sent before this.
        await Eventually.Holds(
            async () => (await EtcdCtl.TryAsync(third.ClientUrl, EtcdCtl.Briefly, "put", "end", "1")).ExitCode == 0,
            "the third writes");
        using var client = new Client(third.ClientUrl);
        var row = Assert.Single((await client.Kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8(key) })).Kvs);
        Assert.Equal(("new", 1), (row.Value.ToStringUtf8(), row.Version));
    }

    /// <summary>The request is in the socket buffer of a paused member when its client gives up.</summary>
    /// <param name="saysHowLong">True for a gRPC client, which sends its timeout; a JSON client only disconnects.</param>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_that_a_stopped_member_finds_when_it_goes_on_undoes_no_newer_one(bool saysHowLong)
    {
        var key = ByteString.CopyFromUtf8($"stopped/{saysHowLong}");
        var stopped = await FollowerAsync();
        using var client = new Client(stopped.ClientUrl);
        using var http = new HttpClient();
        await client.Kv.RangeAsync(new RangeRequest { Key = key });
        await http.GetStringAsync($"{stopped.ClientUrl}/version");

        stopped.Process!.Pause();
        if (saysHowLong)
        {
            await Assert.ThrowsAsync<RpcException>(() => client.Kv.PutAsync(
                new PutRequest { Key = key, Value = Old }, deadline: DateTime.UtcNow.AddSeconds(1)).ResponseAsync);
        }
        else
        {
            using var leaving = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => http.PostAsync(
                $"{stopped.ClientUrl}/v3/kv/put",
                new StringContent($$"""{"key":"{{key.ToBase64()}}","value":"{{Old.ToBase64()}}"}"""),
                leaving.Token));
        }

        await EtcdCtl.RunAsync(three.Cluster.Nodes.First(node => node != stopped).ClientUrl, "put", key.ToStringUtf8(), "new");
        stopped.Process.Resume();
        await EtcdCtl.RunAsync(stopped.ClientUrl, "put", "end", "1");
        var row = Assert.Single((await client.Kv.RangeAsync(new RangeRequest { Key = key })).Kvs);
        Assert.Equal(("new", 1), (row.Value.ToStringUtf8(), row.Version));
    }

    /// <summary>The duration of a member's pause does not count toward the timeout of later requests. On a busy machine, one of them
    /// may really take that long, so the pause is repeated.</summary>
    [Fact]
    public async Task A_member_accepts_new_writes_as_soon_as_it_is_resumed()
    {
        var paused = await FollowerAsync();
        using var client = new Client(paused.ClientUrl);
        using var http = new HttpClient { DefaultRequestHeaders = { { "Grpc-Timeout", "3S" } } };
        await Eventually.Holds(() => AcceptsWritesAfterPauseAsync(paused, client, http, TimeSpan.FromSeconds(3)), "writes after a pause");
    }

    /// <summary>Pauses a member for the timeout of its clients, and then returns whether it accepts their writes in time.</summary>
    private static async Task<bool> AcceptsWritesAfterPauseAsync(Node node, Client client, HttpClient http, TimeSpan timeout)
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("resumed"), Value = Old };
        await client.Kv.PutAsync(put);
        node.Process!.Pause();
        await Assert.ThrowsAsync<RpcException>(() => client.Kv.PutAsync(put, deadline: DateTime.UtcNow + timeout).ResponseAsync);
        node.Process.Resume();
        try
        {
            for (var i = 0; i < 5; i++)
            {
                await client.Kv.PutAsync(put, deadline: DateTime.UtcNow + timeout);
                using var response = await http.PostAsync(
                    $"{node.ClientUrl}/v3/kv/put", new StringContent("""{"key":"cmVzdW1lZA==","value":""}"""));
                response.EnsureSuccessStatusCode();
            }

            return true;
        }
        catch (Exception late) when (late is RpcException or HttpRequestException)
        {
            return false;
        }
    }

    private async Task<Node> FollowerAsync()
    {
        var leader = await three.Cluster.LeaderAsync();
        return three.Cluster.Nodes.First(node => node != leader);
    }

    private static async Task<bool> HasNoLeaderAsync(Node node)
    {
        using var http = new HttpClient();
        return (await http.GetStringAsync($"{node.ClientUrl}/metrics")).Contains("\netcd_server_has_leader 0", StringComparison.Ordinal);
    }
}
