using Kv.Testing;

namespace Kv.Client.Tests;

/// <summary>One test server for all tests that do not disturb it.</summary>
[CollectionDefinition(Name)]
public sealed class SharedServer : ICollectionFixture<SharedServer>, IAsyncLifetime
{
    public const string Name = "shared server";

    public KvTestServer Server { get; private set; } = null!;

    public KvClient Client { get; private set; } = null!;

    public string ConnectionString => TestClients.Settings(Server.ConnectionString);

    public async ValueTask InitializeAsync()
    {
        // The package copies the node to this place.
        var source = Tools.Portable;
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "kvnode")).FullName;
        foreach (var file in Directory.GetFiles(source).Where(file => Path.GetExtension(file) is ".dll" or ".json"))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
        }

        Server = await KvTestServer.StartAsync();
        Client = new KvClient(ConnectionString);
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Server.DisposeAsync();
    }
}
