using System.Text.Json.Nodes;
using System.Threading.Channels;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests that no change stops the watch of a client with gRPC's default limit of 4 MiB, unless the
/// writer allows that.</summary>
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class LargeChangeWatcherTests(OneNode one) : IClassFixture<OneNode>
{
    private const string Last = "end";

    [Theory]
    [InlineData("dotnet-etcd")]
    [InlineData("python3-etcd3")]
    [InlineData("npm-etcd3")]
    public async Task A_watcher_gets_every_accepted_change(string client)
    {
        var folder = client + "/";
        using var changes = new ChangeClient(one.Url);
        var first = await changes.ApplyAsync(Puts(folder, ["a", "b"], 450_000));
        var refused = await changes.TryApplyAsync(Puts(folder, ["c", "d", "e", "f", "g"], 1_000_000));

        // With its previous values, this change is just below the limit. A watcher that catches up must not
        // get it together with the first one.
        await changes.ApplyAsync(Puts(folder, ["a", "b", "c"], 1_097_000));
        await changes.ApplyAsync(Puts(folder, [Last], 1));

        string[] expected = ["a", "b", "a", "b", "c", Last];
        Assert.Equal(expected.Select(name => folder + name), await WatchAsync(client, folder, first));
        Assert.Matches("split the change, or set allow_large", (string?)refused.Body["message"]);
    }

    private static string Puts(string folder, string[] names, int valueBytes)
    {
        var value = Convert.ToBase64String(new byte[valueBytes]);
        var puts = names
            .Select(name => new JsonObject { ["key"] = JsonClient.Base64(folder + name), ["value"] = value })
            .Select(put => new JsonObject { ["request_put"] = put });
        return new JsonObject
        {
            ["id"] = Convert.ToBase64String(Guid.NewGuid().ToByteArray()),
            ["txn"] = new JsonObject { ["success"] = new JsonArray([.. puts]) },
        }.ToJsonString();
    }

    private async Task<string[]> WatchAsync(string client, string folder, long revision)
    {
        if (client == "dotnet-etcd")
        {
            return await WatchInProcessAsync(folder, revision);
        }

        var (program, script) = client == "npm-etcd3"
            ? (Tools.NodeJs, Path.Combine(Tools.NpmPrograms, "watcher.js"))
            : (Tools.Python, Path.Combine(Tools.GrpcClients, "watcher.py"));
        var keys = await Command.RunAsync(program, script, new Uri(one.Url).Authority, folder, $"{revision}");
        return keys.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private async Task<string[]> WatchInProcessAsync(string folder, long revision)
    {
        using var client = new EtcdClient(
            one.Url, configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);
        using var stop = new CancellationTokenSource(Eventually.TimeLimit);
        var seen = Channel.CreateUnbounded<string>();
        var create = new WatchCreateRequest
        {
            Key = ByteString.CopyFromUtf8(folder),
            RangeEnd = ByteString.CopyFromUtf8(folder[..^1] + '0'),
            StartRevision = revision,
            PrevKv = true,
        };
        await client.WatchAsync(new WatchRequest { CreateRequest = create }, Receive);
        return await seen.Reader.ReadAllAsync(stop.Token).ToArrayAsync();

        void Receive(WatchResponse response)
        {
            foreach (var key in response.Events.Select(change => change.Kv.Key.ToStringUtf8()))
            {
                seen.Writer.TryWrite(key);
                if (key == folder + Last)
                {
                    seen.Writer.TryComplete();
                }
            }
        }
    }
}
