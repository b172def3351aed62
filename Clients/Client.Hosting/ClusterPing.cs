namespace Kv.Client.Hosting;

/// <summary>Sends one ping at a time for all health checks of a connection. A ping continues after a check
/// has stopped waiting, so that a later check knows how it has ended.</summary>
internal sealed class ClusterPing
{
    private readonly Lock _gate = new();
    private Task<KvException?>? _running;
    private volatile KvException? _lastProblem;

    /// <summary>Null unless the last finished ping has failed.</summary>
    public KvException? LastProblem => _lastProblem;

    /// <summary>Returns why the ping has failed, or null.</summary>
    public Task<KvException?> RunAsync(IKvClient client)
    {
        lock (_gate)
        {
            return _running is { IsCompleted: false } ? _running : _running = SendAsync(client);
        }
    }

    private async Task<KvException?> SendAsync(IKvClient client)
    {
        try
        {
            await client.PingAsync(CancellationToken.None).ConfigureAwait(false);
            return _lastProblem = null;
        }
        catch (KvException problem)
        {
            return _lastProblem = problem;
        }
    }
}
