using Kv.Client.Core.Host;

namespace Kv.Client.Core.Members;

/// <summary>The part of a client that its members share: the options, the pool and the lifetime.</summary>
internal abstract class ClientContext : IDisposable
{
    /// <summary>The pause of a search, lease, lock or watch after a failure.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _closed = new();

    protected ClientContext(CoreOptions options)
    {
        Options = options;
        Members = new MemberPool(this);
    }

    public CoreOptions Options { get; }

    public MemberPool Members { get; }

    public IRuntime Runtime => Options.Runtime;

    public ClusterTracker Cluster => Options.Cluster;

    public CancellationToken Closed => _closed.Token;

    public bool IsClosed => _closed.IsCancellationRequested;

    public Task PauseAsync(CancellationToken stop) => Runtime.SleepAsync(Pause, stop);

    public void Dispose()
    {
        _closed.Cancel();
        Members.Dispose();
    }
}
