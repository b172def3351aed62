using Grpc.Core;
using Kv.Common.Protos;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Watch;
using Kv.Node.Storage.Values;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

/// <summary>A watch stream between a client and the node's own handler. It delivers responses in order or not at all.
/// It ends with the process or the link, and the client notices this.</summary>
internal sealed class WatchConnection(World world, SimMember member, Chance chance, Action<WatchResponse> received)
    : IAsyncStreamReader<WatchRequest>, IAsyncStreamWriter<WatchResponse>
{
    private readonly Queue<WatchRequest> _requests = new();
    private TaskCompletionSource<bool>? _reading;
    private SimProcess? _process;
    private long _arrives;
    private bool _isClosed;

    public WatchRequest Current { get; private set; } = new();

    public WriteOptions? WriteOptions { get; set; }

    /// <summary>True if no more responses can arrive.</summary>
    public bool IsDead => _isClosed || _process is null || _process.HasEnded;

    /// <summary>Connects. Returns false if the member is not ready.</summary>
    public bool Open()
    {
        if (member.Services is not { } services
            || world.Links.IsCut(Links.Clients, member.Number) || world.Links.IsCut(member.Number, Links.Clients))
        {
            return false;
        }

        _process = services.Process;
        _process.Run(() =>
        {
            var stream = new ServerWatchStream(services.Hub, services.WatchSettings, services.Headers.At, this, CallIdentity.Node);
            Serve(stream);
        });
        return true;
    }

    /// <summary>Serves the stream, which only the end of the process may end, or a value that the disk does not return.</summary>
    private async void Serve(ServerWatchStream stream)
    {
        try
        {
            await stream.RunAsync(this, CancellationToken.None);
        }
        catch (DamagedValueException) when (member.Disk.Misreads > 0)
        {
            _isClosed = true;
        }
        catch (Exception error) when (error is not SimulatedCrashException)
        {
            throw new Violation("watch-stream", $"a stream of {member.Name} ended: {error}");
        }
    }

    public void Send(WatchRequest request)
    {
        var delay = world.Links.ConnectionDelay(Links.Clients, member.Number);
        if (delay < 0)
        {
            _isClosed = true;
            return;
        }

        world.Events.After(delay, () => _process!.Run(() =>
        {
            _requests.Enqueue(request);
            _reading?.TrySetResult(true);
        }));
    }

    /// <summary>Drops the connection without notice.</summary>
    public void Close() => _isClosed = true;

    async Task<bool> IAsyncStreamReader<WatchRequest>.MoveNext(CancellationToken cancellationToken)
    {
        if (_requests.Count == 0)
        {
            _reading = new TaskCompletionSource<bool>();
            await _reading.Task;
        }

        Current = _requests.Dequeue();
        return true;
    }

    Task IAsyncStreamWriter<WatchResponse>.WriteAsync(WatchResponse message) =>
        ((IAsyncStreamWriter<WatchResponse>)this).WriteAsync(message, CancellationToken.None);

    Task IAsyncStreamWriter<WatchResponse>.WriteAsync(WatchResponse message, CancellationToken cancellationToken)
    {
        var done = new TaskCompletionSource();
        var delay = world.Links.ConnectionDelay(member.Number, Links.Clients);
        if (delay < 0 || _isClosed)
        {
            // The node does not notice that the link is cut.
            _isClosed = true;
            return done.Task;
        }

        _arrives = Math.Max(_arrives, world.Events.Now + delay);
        world.Events.After(_arrives - world.Events.Now, () =>
        {
            if (!_isClosed)
            {
                world.Clients.Run(() => received(message));
            }
        });
        // Some clients read slowly.
        world.Events.After(chance.Permille(50) ? chance.Between(0, VirtualTime.Second) : 0, () => _process!.Run(done.SetResult));
        return done.Task;
    }
}
