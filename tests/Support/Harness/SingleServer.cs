namespace Harness;

/// <summary>A single server, kvnode or etcd, whose data directory may be a restored one.</summary>
internal sealed class SingleServer : IDisposable
{
    private readonly ServerProcess _process;

    private SingleServer(ServerProcess process, string url)
    {
        _process = process;
        Url = url;
        Client = new Client(url);
    }

    public string Url { get; }

    public Client Client { get; }

    /// <inheritdoc cref="ServerProcess.Log"/>
    public string Log => _process.Log;

    /// <summary>Starts a server with the default name, and waits until it is ready.</summary>
    public static async Task<SingleServer> StartAsync(
        string program, string dataDirectory, IReadOnlyDictionary<string, string>? environment = null)
    {
        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        // Advertise the default peer URL, as after a restore without flags. There are no peers.
        var process = ServerProcess.Start(program, [
            "--data-dir", dataDirectory, "--listen-client-urls", url, "--advertise-client-urls", url,
            "--listen-peer-urls", $"http://127.0.0.1:{ports[1]}"], environment);
        try
        {
            await process.WhenReadyAsync();
        }
        catch
        {
            process.Dispose();
            throw;
        }

        return new SingleServer(process, url);
    }

    public void Dispose()
    {
        Client.Dispose();
        _process.Dispose();
    }
}
