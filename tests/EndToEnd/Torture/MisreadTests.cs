using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Torture.Hosts;
using Torture.Workload;
using Xunit;

namespace Torture;

/// <summary>Tests a member whose disk returns no value correctly.</summary>
public sealed class MisreadTests
{
    private const int Keys = 100;

    [Fact]
    public async Task Clients_get_every_value_although_another_member_is_suspended()
    {
        using var cluster = TestCluster.Plan(3);
        using var system = new Interposer(await Interposer.BuildAsync(cluster.Directory), Path.Combine(cluster.Directory, "orders"));
        var node = cluster.Nodes[0];
        foreach (var (name, value) in system.Environment.Append(new("KVNODE_SMALL_FILES", "1")))
        {
            node.Environment[name] = value;
        }

        await cluster.StartAllAsync();
        using var client = new Client(node.ClientUrl);
        for (var i = 0; i < Keys; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = Key(i), Value = Value(i) });
        }

        using var http = new HttpClient();
        await Eventually.Holds(
            async () => (await Scrape.OfAsync(http, node.ClientUrl))["kv_values_on_disk_bytes"] > Keys / 2 * Value(0).Length, "most values are in files");
        foreach (var other in cluster.Nodes[1..])
        {
            // A linearizable read returns once this member has all keys.
            using var reader = new Client(other.ClientUrl);
            await reader.Kv.RangeAsync(new RangeRequest { Key = Key(0) });
        }

        cluster.Nodes[1].Process!.Pause();
        system.MisreadPercent = 100;
        for (var i = 0; i < Keys; i++)
        {
            Assert.Equal(Value(i), (await client.Kv.RangeAsync(new RangeRequest { Key = Key(i), Serializable = true })).Kvs[0].Value);
        }

        Assert.InRange(system.Misreads, Keys, long.MaxValue);
        await node.Process!.WhenLoggedAsync($"replaced it with that of member {cluster.Nodes[2].Name}");
    }

    private static ByteString Key(int number) => MessageMapping.Bytes($"k{number}");

    private static ByteString Value(int number) => MessageMapping.Bytes($"{number}".PadLeft(20_000));
}
