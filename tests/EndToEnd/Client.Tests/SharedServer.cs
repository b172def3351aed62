using Kv.Testing;

namespace Kv.Client.Tests;

/// <summary>One test server for all tests that do not disturb it.</summary>
[CollectionDefinition(Name)]
public sealed class SharedServer : ICollectionFixture<SharedServer>, IAsyncLifetime
{
    public const string Name = "shared server";

    /// <summary>Limits that a stalling machine does not reach.</summary>
    public const string Patience = ";Timeout=120;FailoverTimeout=120;LockTimeToLive=600";

    public KvTestServer Server { get; private set; } = null!;

    public KvClient Client { get; private set; } = null!;

    public string ConnectionString => Server.ConnectionString + Patience;

    public async Task InitializeAsync()
    {
        // The package copies the node to this place.
        var link = Path.Combine(AppContext.BaseDirectory, "kvnode");
        File.Delete(link);
        Directory.CreateSymbolicLink(link, Path.GetDirectoryName(Tools.KvNode)!);
        Server = await KvTestServer.StartAsync();
        Client = new KvClient(ConnectionString);
    }

    public async Task DisposeAsync()
    {
        Client.Dispose();
        await Server.DisposeAsync();
    }
}
