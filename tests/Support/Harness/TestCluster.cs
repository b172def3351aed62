namespace Harness;

/// <summary>A cluster of kvnodes in its own directory. Several members have <see cref="Elections.Rare"/>, unless the flags set
/// another timeout.</summary>
internal sealed class TestCluster : IDisposable
{
    private TestCluster(string directory, Node[] nodes) => (Directory, Nodes) = (directory, nodes);

    public string Directory { get; }

    public Node[] Nodes { get; private set; }

    /// <summary>All client URLs in the format of etcdctl.</summary>
    public string Endpoints => string.Join(',', Nodes.Select(n => n.ClientUrl));

    /// <summary>Starts a cluster and waits until every node is ready.</summary>
    public static async Task<TestCluster> StartAsync(int count, params string[] flags)
    {
        var cluster = Plan(count, flags);
        await cluster.StartAllAsync();
        return cluster;
    }

    /// <summary>Creates a cluster without starting it.</summary>
    public static TestCluster Plan(int count, params string[] flags) => Plan(count, "http", flags);

    /// <summary>Creates a cluster with TLS on both ports without starting it.</summary>
    public static TestCluster PlanSecure(int count, params string[] flags) => Plan(count, "https", flags);

    private static TestCluster Plan(int count, string scheme, string[] flags)
    {
        var directory = System.IO.Directory.CreateTempSubdirectory("kv-test-").FullName;
        var nodes =
            Node.PlanCluster(count, directory, scheme, count > 1 ? [Elections.Rare, .. flags] : flags);
        return new TestCluster(directory, nodes);
    }

    /// <summary>Adds a node that will join the existing ones; it belongs to <see cref="Nodes"/> from now on.</summary>
    public Node PlanJoiner(params string[] flags)
    {
        var ports = Ports.Free(2);
        var name = $"j{Nodes.Length + 1}";
        var initial = string.Join(
            ',', Nodes.Select(n => $"{n.Name}={n.PeerUrl}").Append($"{name}=http://127.0.0.1:{ports[1]}"));
        var node = new Node(
            name, Directory, "http", ports[0], ports[1], initial, [Elections.Rare, "--initial-cluster-state", "existing", .. flags]);
        Nodes = [.. Nodes, node];
        return node;
    }

    /// <summary>Removes a node that has left the cluster.</summary>
    public void Forget(Node node)
    {
        Nodes = [.. Nodes.Where(n => n != node)];
        node.Dispose();
    }

    /// <summary>Waits for a leader and returns its node.</summary>
    public Task<Node> LeaderAsync() => LeaderAsync(Nodes);

    /// <inheritdoc cref="LeaderAsync()"/>
    public static async Task<Node> LeaderAsync(IReadOnlyList<Node> nodes)
    {
        Node? leader = null;
        await Eventually.Holds(
            async () =>
            {
                foreach (var node in nodes)
                {
                    using var client = new Client(node.ClientUrl);
                    if (await client.LeadsAsync())
                    {
                        leader = node;
                    }
                }

                return leader is not null;
            },
            "there is a leader");
        return leader!;
    }

    /// <summary>Waits until all members have applied every acknowledged write. An acknowledgment proves that
    /// only for the member that sent it. Clients must have stopped writing.</summary>
    public async Task WhenAppliedAsync()
    {
        // Unlike the status, the metrics need no login.
        using var http = new HttpClient { Timeout = Eventually.TimeLimit };
        await Eventually.Holds(
            async () =>
            {
                var metrics = await Task.WhenAll(Nodes.Select(node => Scrape.OfAsync(http, node.ClientUrl)));
                var indexes = Array.ConvertAll(
                    metrics, member => member["etcd_server_proposals_applied_total"]);
                return indexes[0] > 0 && indexes.Distinct().Count() == 1;
            },
            "all members have applied the same entries");
    }

    public async Task StartAllAsync()
    {
        var processes = Nodes.Select(node => node.Start()).ToArray();
        foreach (var process in processes)
        {
            await process.WhenReadyAsync();
        }
    }

    public void Dispose()
    {
        foreach (var node in Nodes)
        {
            node.Dispose();
        }

        System.IO.Directory.Delete(Directory, recursive: true);
    }
}
