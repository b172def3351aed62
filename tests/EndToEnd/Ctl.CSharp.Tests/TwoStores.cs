using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Two independent kvnodes that serve both APIs.</summary>
public sealed class TwoStores : IAsyncLifetime
{
    private readonly TestCluster[] _stores = [TestCluster.Plan(1, "--enable-v2"), TestCluster.Plan(1, "--enable-v2")];

    public string KvUrl => _stores[0].Endpoints;

    public string OtherUrl => _stores[1].Endpoints;

    public async ValueTask InitializeAsync() =>
        await Task.WhenAll(_stores.Select(store => store.StartAllAsync()));

    public ValueTask DisposeAsync()
    {
        Array.ForEach(_stores, store => store.Dispose());
        return ValueTask.CompletedTask;
    }
}

/// <summary>Runs the test classes one after the other: servers and clients would compete for CPU time.</summary>
[CollectionDefinition(Name)]
public sealed class OneByOne : ICollectionFixture<TwoStores>
{
    public const string Name = "one by one";
}
