using Grpc.Core;

namespace Kv.Client.Tests;

/// <summary>Reads at a revision and a key's history. The test compacts, so it has its own server.</summary>
public sealed class PastKeyTests
{
    [Fact]
    [Trait("Tier", "extended")]
    public Task Kv_returns_the_past_until_it_is_compacted() => RunAsync(null);

    [Fact]
    [Trait("Tier", "interop")]
    public Task Etcd_returns_the_past_until_it_is_compacted() => RunAsync(Tools.Etcd);

    private static async Task RunAsync(string? program)
    {
        using var cluster = TestCluster.Plan(1);
        cluster.Nodes[0].Program = program;
        await cluster.Nodes[0].Start().WhenReadyAsync();
        using var kv = TestClients.Client($"Endpoints={cluster.Endpoints}");
        Assert.Equal("", await HistoryAsync("a"));
        await kv.PutAsync("a", "one");
        await kv.Transaction().Put("a", "two").Put("ab", "x").CommitAsync();
        await kv.DeleteAsync("a");
        await kv.PutAsync("b", "y");
        Assert.Equal(("2=one 3=two 4=", ""), (await HistoryAsync("a"), await HistoryAsync("never")));
        await kv.PutAsync("a", "three");
        await kv.DeleteAsync("ab");
        Assert.Equal("2=one 3=two 4= 6=three", await HistoryAsync("a"));

        Assert.Equal("one", (await kv.GetAtRevisionAsync("a", 2))?.Value.ToString());
        Assert.Null(await kv.GetAtRevisionAsync("a", 4));
        var past = await kv.GetAllAtRevisionAsync("a", 3);
        Assert.Equal(3, past.Revision);
        Assert.Equal(["two", "x"], past.Entries.Values.Select(one => one.Value.ToString()));
        var future = await Assert.ThrowsAsync<KvException>(() => kv.GetAtRevisionAsync("a", 100));
        Assert.Equal(StatusCode.OutOfRange, future.StatusCode);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => kv.GetAtRevisionAsync("a", 0));

        await CompactAsync(3);
        await Assert.ThrowsAsync<KvHistoryLostException>(() => kv.GetAllAtRevisionAsync("a", 2));
        Assert.Equal(("3=two 4= 6=three", "3=x 7="), (await HistoryAsync("a"), await HistoryAsync("ab")));
        await CompactAsync(5);
        Assert.Equal(("6=three", "5=y"), (await HistoryAsync("a"), await HistoryAsync("b")));
        await CompactAsync(7);

        // Only Kv reports a deletion in the revision of the compaction.
        var deletion = program is null ? "7=" : "";
        Assert.Equal(("6=three", deletion), (await HistoryAsync("a"), await HistoryAsync("ab")));

        Task CompactAsync(int revision) =>
            KvCtl.RunAsync($"--endpoints={cluster.Endpoints}", "compaction", $"{revision}", "--physical");

        async Task<string> HistoryAsync(string key) => string.Join(
            ' ',
            await kv.GetHistoryAsync(key).Select(one => $"{one.Revision}={one.Entry?.Value}").ToListAsync());
    }
}
