using Harness;
using Xunit;

namespace Browser;

/// <summary>Three members for all tests of a class.</summary>
public sealed class Cluster : IAsyncLifetime
{
    internal TestCluster Nodes { get; private set; } = null!;

    /// <summary>The URL of a member's console.</summary>
    internal string Console(int node = 0) => $"{Nodes.Nodes[node].ClientUrl}/console/";

    public async ValueTask InitializeAsync() => Nodes = await TestCluster.StartAsync(3, "--console=write");

    public ValueTask DisposeAsync()
    {
        Nodes.Dispose();
        return ValueTask.CompletedTask;
    }
}
