using System.Globalization;
using Harness;
using Xunit;

namespace ServerTests.V2;

/// <summary>Compares the responses of kvnode and etcd to random v2 requests. KV_V2_SEED and KV_V2_REQUESTS select another run:
/// <c>KV_V2_REQUESTS=50000 dotnet test tests/EndToEnd/Server.Tests --filter V2Differential</c>.</summary>
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class V2DifferentialTests(V2ReferencePair servers, ITestOutputHelper output)
    : IClassFixture<V2ReferencePair>
{
    private static readonly int Seed = Setting("KV_V2_SEED", 20_141_126);

    private static readonly int Requests = Setting("KV_V2_REQUESTS", 1_500);

    [Fact]
    public Task Random_requests_give_etcds_answers() => RunAsync(Seed);

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : otherwise;

    private async Task RunAsync(int seed)
    {
        output.WriteLine($"seed {seed}");
        using var pair = await V2Pair.AlignAsync(servers);
        var generator = new V2Generator(seed);
        var first = pair.Index;
        var block = 0;
        try
        {
            while (pair.Count < Requests)
            {
                await BlockAsync(pair, generator, first, $"end-{seed}-{block++}");
            }
        }
        catch (Exception failure)
        {
            throw new Xunit.Sdk.XunitException($"seed {seed}, request {pair.Count}: {failure.Message}");
        }
    }

    /// <summary>Sends some requests with some watches, and finally makes a change that every watch sees.</summary>
    private static async Task BlockAsync(V2Pair pair, V2Generator generator, ulong first, string end)
    {
        var watches = new List<V2WatchPair>();
        try
        {
            for (var i = 0; i < 60; i++)
            {
                if (i % 10 == 0 && await WatchAsync(pair, generator, first) is { } watch)
                {
                    watches.Add(watch);
                }

                await OneAsync(pair, generator);
            }

            foreach (var watch in watches)
            {
                var top = watch.Path.Split('/')[1];
                await pair.SameAsync(new V2Request("DELETE", $"/v2/keys/{top}?recursive=true"));
                await pair.SameAsync(new V2Request("PUT", $"/v2/keys{watch.Path}", $"value={end}"));
                await watch.CompareAsync(end);
            }
        }
        finally
        {
            watches.ForEach(watch => watch.Dispose());
        }
    }

    private static async Task OneAsync(V2Pair pair, V2Generator generator)
    {
        var request = generator.Next(pair.Index);
        // etcd 3.5 cannot change the time to live of a directory. kvnode can, which has its own test.
        var mayUpdate = request.Method == "PUT"
            && $"{request.Target}&{request.Form}".Contains("prevExist=", StringComparison.Ordinal);
        if (!mayUpdate || !await pair.IsDirectoryAsync(request.Target.Split('?')[0]["/v2/keys".Length..]))
        {
            await pair.SameAsync(request);
        }
    }

    private static Task<V2WatchPair?> WatchAsync(V2Pair pair, V2Generator generator, ulong first)
    {
        var path = generator.Path();
        while (path.Length == 0)
        {
            path = generator.Path();
        }

        var recursive = generator.Next(2) == 0 ? "&recursive=true" : "";
        // etcd ends a stream that starts in the past after one event. kvnode continues it, which has its own test.
        var how = generator.Next(3) switch
        {
            0 => "&stream=true",
            1 => $"&waitIndex={Math.Max((long)first + 1, (long)pair.Index - 40 + generator.Next(43))}",
            _ => "",
        };
        return V2WatchPair.OpenAsync(pair, path, recursive + how);
    }
}
