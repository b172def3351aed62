using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Runs all attacks on both ports for a few seconds, together with idle connections. The node must keep serving other
/// clients and running, with bounded memory. scripts/bench.sh load hostile runs for minutes and measures the effects.</summary>
[Trait("Tier", "faults")]
public sealed class HostileTests
{
    [Fact]
    [Trait("Runs", "alone")]
    [Trait("Tier", "interop")]
    public async Task The_node_outlives_them_and_serves_others()
    {
        using var cluster = await StartAsync(memoryMax: 1 << 30);
        var node = cluster.Nodes[0];
        var (clients, peers) = (new Uri(node.ClientUrl), new Uri(node.PeerUrl));
        using var crowd = await Attackers.OpenIdleConnectionsAsync(clients, 1_000);
        using var other = await Attackers.OpenIdleConnectionsAsync(peers, 500);
        using var stop = new CancellationTokenSource();
        var attacks = Attackers.OnAnyPort.Values.SelectMany(attack => new[] { attack(clients, stop.Token), attack(peers, stop.Token) })
            .Concat(Attackers.OnClientPort.Values.Select(attack => attack(clients, stop.Token)))
            .ToArray();
        using var client = new Client(node.ClientUrl);
        var until = DateTime.UtcNow.AddSeconds(8);
        var served = 0;
        while (DateTime.UtcNow < until)
        {
            await client.Kv.PutAsync(
                new PutRequest { Key = ByteString.CopyFromUtf8(Attackers.WatchedKey), Value = ByteString.CopyFromUtf8($"{served++}") },
                deadline: DateTime.UtcNow + Eventually.TimeLimit);
        }

        await stop.CancelAsync();
        await Task.WhenAll(attacks);
        Assert.True(served > 0);
        Assert.False(node.Process!.HasExited, node.Process.Log);
        Assert.False(node.Process.Log.Contains(" error ", StringComparison.Ordinal), node.Process.Log);
        Assert.Equal($"{Attackers.WatchedKey}\n{served - 1}\n", await EtcdCtl.RunAsync(node.ClientUrl, "get", Attackers.WatchedKey));
    }

    [Fact]
    public async Task Compressed_messages_are_unpacked_only_as_far_as_a_message_may_be_long()
    {
        using var cluster = await StartAsync(memoryMax: 300 << 20);
        using var client = new Client(cluster.Nodes[0].ClientUrl);
        var packed = new Metadata { { "grpc-internal-encoding-request", "gzip" } };
        await client.Kv.PutAsync(Put(1_000_000), packed);
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await client.Kv.PutAsync(Put(400_000_000), packed));
        Assert.Equal(StatusCode.ResourceExhausted, refused.StatusCode);
        await client.Kv.PutAsync(Put(1_000_000), packed);

        static PutRequest Put(int length) =>
            new() { Key = ByteString.CopyFromUtf8("k"), Value = UnsafeByteOperations.UnsafeWrap(new byte[length]) };
    }

    /// <summary>Starts a node that fails if its managed heap exceeds this limit.</summary>
    private static async Task<TestCluster> StartAsync(int memoryMax)
    {
        var cluster = TestCluster.Plan(1);
        cluster.Nodes[0].Environment["DOTNET_GCHeapHardLimit"] = $"0x{memoryMax:X}";
        await cluster.StartAllAsync();
        return cluster;
    }
}
