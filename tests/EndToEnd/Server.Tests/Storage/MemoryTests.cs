using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
[Trait("Needs", "linux")]
public sealed class MemoryTests
{
    [Fact]
    public async Task A_small_store_returns_the_memory_of_a_burst()
    {
        using var cluster = await TestCluster.StartAsync(1, "--snapshot-catchup-entries=10");
        var url = cluster.Nodes[0].ClientUrl;
        using var json = new JsonClient(url);
        using var http = new HttpClient();
        var value = new string('v', 1_200);
        var puts = Enumerable.Range(1_000, 100)
            .Select(key => $$"""{"request_put":{"key":"{{key}}","value":"{{value}}"} }""");
        var transaction = $$"""{"success":[{{string.Join(',', puts)}}]}""";
        var revision = 0L;
        while (revision < 1_500)
        {
            revision = (await json.PostAsync("/v3/kv/txn", transaction)).Header("revision");
        }

        var busy = await ResidentAsync();
        await json.PostAsync("/v3/kv/compaction", $$"""{"revision":{{revision}}}""");
        await Eventually.Holds(async () => await ResidentAsync() < busy - 100e6, "the memory is returned");

        async Task<double> ResidentAsync() =>
            (await Scrape.OfAsync(http, url))["process_resident_memory_bytes"];
    }
}
