// A real cluster of three nodes for tests that do not stop or change its members. The module itself starts it, like a user would.

using Kv.PowerShell.Model;

namespace PSModule.Tests.Hosting;

public sealed class NodeFixture : IDisposable
{
    internal const string Name = "node";

    private readonly Shell _shell = new();

    public NodeFixture() => Nodes = _shell.Run(
            "New-KvCluster -Count 3 -Name shared -Path $a | Start-KvNode -NodePath $b -PassThru",
            TestPaths.NewFolder(),
            TestPaths.NodeProgram)
        .WithoutErrors().As<KvNode>();

    public IReadOnlyList<KvNode> Nodes { get; }

    public string[] Endpoints => [.. Nodes.Select(static n => n.ClientUrl)];

    /// <summary>Returns a shell with a connection to the cluster.</summary>
    internal Shell Connect()
    {
        var shell = new Shell();
        shell.Run("Connect-KvCluster $a", (object)Endpoints).WithoutErrors();
        return shell;
    }

    public void Dispose()
    {
        _shell.Run("$a | Stop-KvNode", (object)Nodes.ToArray()).WithoutErrors();
        _shell.Dispose();
    }
}

[CollectionDefinition(NodeFixture.Name)]
public sealed class NodeCollection : ICollectionFixture<NodeFixture>;
