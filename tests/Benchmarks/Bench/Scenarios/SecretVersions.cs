using System.Net;
using Harness;

namespace Bench.Scenarios;

/// <summary>Compares many versions of one secret with as many separate secrets.</summary>
internal static class SecretVersions
{
    private const int Batch = 500;

    public static async Task<int> RunAsync(int count)
    {
        var separate = await MeasureAsync(count, number => $"{number:00000000}");
        var versions = await MeasureAsync(count, _ => "00000000");
        Print("start", separate.Start, versions.Start);
        Print("compaction", separate.Compaction, versions.Compaction);
        return 0;
    }

    private static void Print(string step, TimeSpan separate, TimeSpan versions) => Console.WriteLine(
        $"CPU time of a {step}: {separate.TotalMilliseconds:F0} ms for separate secrets, "
        + $"{versions.TotalMilliseconds:F0} ms for versions of one secret "
        + $"({versions / separate:F2} times as much)");

    /// <summary>No key gets a reference, so the compaction destroys all versions in both cases.</summary>
    private static async Task<(TimeSpan Start, TimeSpan Compaction)> MeasureAsync(
        int count, Func<int, string> keyOf)
    {
        using var cluster = await TestCluster.StartAsync(1, "--snapshot-count=20");
        var node = cluster.Nodes[0];
        using var client = new JsonClient(node.ClientUrl);
        foreach (var numbers in Enumerable.Range(0, count).Chunk(Batch))
        {
            var secrets = numbers.Select(number => $$"""{"key":"{{keyOf(number)}}","value":"dGV4dA=="}""");
            await CallAsync("secrets/store", $$"""{"secrets":[{{string.Join(',', secrets)}}]}""");
        }

        node.Process!.Terminate();
        await node.Process.WhenExitedAsync();
        await node.Start().WhenReadyAsync();
        var revision = (await CallAsync("kv/put", """{"key":"eA=="}""")).Header("revision");
        var start = node.Process.ProcessorTime;
        await CallAsync("kv/compaction", $$"""{"revision":{{revision}},"physical":true}""");
        return (start, node.Process.ProcessorTime - start);

        async Task<JsonReply> CallAsync(string path, string body)
        {
            var reply = await client.PostAsync($"/v3/{path}", body);
            return reply.Status == HttpStatusCode.OK
                ? reply
                : throw new InvalidOperationException($"{reply.Body}");
        }
    }
}
