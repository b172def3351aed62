using System.Globalization;
using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests;

/// <summary>Clusters of one node each: an original, the successors of two restores, and a copy.</summary>
public sealed class Lineage : IAsyncLifetime
{
    private readonly List<TestCluster> _clusters = [];

    internal Store Original { get; private set; } = null!;

    internal Store Successor { get; private set; } = null!;

    /// <summary>Names only <see cref="Successor"/> as the cluster that it replaces.</summary>
    internal Store SecondSuccessor { get; private set; } = null!;

    internal Store Copy { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var copy = StartAsync();
        Original = await StartAsync();
        Successor = await StartAsync(replaced: Original);
        SecondSuccessor = await StartAsync(replaced: Successor);
        Copy = await copy;
    }

    public ValueTask DisposeAsync()
    {
        _clusters.ForEach(cluster => cluster.Dispose());
        return ValueTask.CompletedTask;
    }

    internal async Task<Store> StartAsync(Store? replaced = null)
    {
        var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        _clusters.Add(cluster);
        await cluster.Nodes[0].Start(replaced is null ? [] : [$"--replaces-clusters={replaced.Id:x}"])
            .WhenReadyAsync();
        using var client = new JsonClient(cluster.Endpoints);
        var header = (await client.PostAsync("/v3/cluster/member/list", "{}")).Body["header"]!;
        var id = ulong.Parse((string)header["cluster_id"]!, CultureInfo.InvariantCulture);
        return new(cluster.Endpoints, id, cluster.Directory);
    }

    internal sealed record Store(string Url, ulong Id, string Folder)
    {
        /// <summary>Writes a profile for this cluster, and returns its setting for a connection
        /// string.</summary>
        public string Profile(params string[] endpoints)
        {
            var path = Path.Combine(Folder, $"{Guid.NewGuid()}.kvprofile");
            File.WriteAllText(path, $"endpoints: {string.Join(", ", endpoints)}\ncluster-id: {Id:x}\n");
            return $"Profile={path}";
        }

        /// <summary>Returns an address that leads to this cluster until the test redirects it.</summary>
        public FaultyRelay Address() => FaultyRelay.To(Url);

        public async Task<bool> HasAsync(string key, string login = "")
        {
            using var kv = TestClients.Client($"Endpoints={Url};{login}");
            return await kv.GetAsync(key) is not null;
        }

        public async Task ProtectAsync(string rootPassword)
        {
            await KvCtl.RunAsync($"--endpoints={Url}", "user", "add", $"root:{rootPassword}");
            await KvCtl.RunAsync($"--endpoints={Url}", "auth", "enable");
        }
    }
}
