using Harness;
using Xunit;

// These tests mostly wait for servers. With more tests in parallel, the servers would compete for CPU time.
[assembly: Xunit.v3.Parallelization(MaxThreads = 4)]

namespace ServerTests;

/// <summary>A cluster that all tests of a class share, because most tests take less time than starting one. Later tests see the
/// data of earlier ones, so each test uses its own keys.</summary>
public abstract class SharedCluster(int count, params string[] flags) : IAsyncLifetime
{
    internal TestCluster Cluster { get; } = TestCluster.Plan(count, flags);

    /// <summary>The client URL of the first member.</summary>
    public string Url => Cluster.Nodes[0].ClientUrl;

    public async ValueTask InitializeAsync() => await Cluster.StartAllAsync();

    public ValueTask DisposeAsync()
    {
        Cluster.Dispose();
        return ValueTask.CompletedTask;
    }
}

public sealed class OneNode() : SharedCluster(1);

public sealed class ThreeNodes() : SharedCluster(3);

public sealed class FailoverNodes() : SharedCluster(3, Elections.AsShipped);
