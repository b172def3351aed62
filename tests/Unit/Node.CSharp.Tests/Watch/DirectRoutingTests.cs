using Kv.Node.Api.Responses;
using Kv.Node.Api.Watch;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>Tests which changes the applier's thread routes itself. The hub's own loop does not run
/// here.</summary>
public sealed class DirectRoutingTests
{
    [Theory]
    [InlineData(2, 16, true)]
    [InlineData(3, 1, false)]
    [InlineData(1, 17, false)]
    public async Task Publishing_routes_only_few_changes_for_few_watchers(
        int watchers, int changes, bool isRouted)
    {
        var (store, metrics) = (new TestStore(), new NodeMetrics());
        var budget = new ResponseBudget(() => 1 << 30, TimeProvider.System, metrics);
        var loader = new ResponseLoader(
            new StubValueSource().Reader, budget, new Deliveries(TimeProvider.System, metrics));
        await using var hub = new WatchHub(
            () => store.State, new WatchSettings { DirectWatchersMax = 2 }, loader, HostServices.OfProcess,
                metrics, fault => throw fault);
        store.Published += hub.Publish;
        var key = WatchRange.Of(TestStore.Bytes("k0"), default);
        var waits = Enumerable.Range(0, watchers).Select(_ => hub.Expect(key, WatcherFlags.None)).ToList();

        var revision = store.PutAll([.. Enumerable.Range(0, changes).Select(i => $"k{i}")]);

        Assert.All(waits, wait => Assert.Equal(isRouted, wait.Revision.IsCompleted));
        hub.Advance();
        Assert.Equal(revision, await waits[^1].Revision);
    }
}
