// One watch stream of one server. It records responses until they are taken for comparison. Steps wait only if necessary, so that
// a sequence has the same effect on both servers.
using System.Threading.Channels;
using Etcdserverpb;
using Grpc.Core;

namespace Differential.Play;

/// <summary>A watch stream and its recorded responses.</summary>
internal sealed class WatchSession : IDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ProgressPause = TimeSpan.FromMilliseconds(20);

    private readonly string _side;
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;
    private readonly CancellationTokenSource _end = new();
    private readonly Channel<WatchResponse> _arrived = Channel.CreateUnbounded<WatchResponse>();
    private readonly HashSet<long> _active = [];
    private readonly HashSet<long> _ended = [];
    private List<WatchResponse> _recorded = [];

    /// <param name="side">The name of the server in reports.</param>
    /// <param name="client">Opens the stream.</param>
    /// <param name="metadata">Identifies the user.</param>
    public WatchSession(string side, Watch.WatchClient client, Metadata metadata)
    {
        _side = side;
        _call = client.Watch(metadata, cancellationToken: _end.Token);
        _ = ReadAsync();
    }

    /// <summary>Creates a watcher, and returns after the response.</summary>
    public async Task CreateAsync(WatchCreateRequest request)
    {
        await WriteAsync(new WatchRequest { CreateRequest = request });
        await UntilAsync(response => response.Created, "creating a watcher");
    }

    /// <summary>Cancels a watcher, and waits for the response if the watcher exists.</summary>
    public async Task CancelAsync(long id)
    {
        var isKnown = _active.Contains(id);
        await WriteAsync(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });
        if (isKnown)
        {
            await UntilAsync(response => response.Canceled && response.WatchId == id, "cancelling a watcher");
        }
    }

    /// <summary>Waits until all events up to a revision have arrived. Servers ignore a progress request while a watcher is
    /// behind, so it is repeated.</summary>
    /// <param name="revision">A revision created after the last watcher.</param>
    public async Task SettleAsync(long revision)
    {
        var deadline = DateTime.UtcNow + TimeLimit;
        while (_active.Count > 0)
        {
            if (DateTime.UtcNow > deadline)
            {
                throw new DifferenceException($"{_side} did not report that its watchers have caught up");
            }

            await WriteAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() });
            for (var next = await NextAsync(ProgressPause); next is not null; next = await NextAsync(ProgressPause))
            {
                if (IsProgress(next) && next.Header.Revision >= revision)
                {
                    return;
                }
            }
        }
    }

    /// <summary>Returns the responses since the last call, except progress notifications.</summary>
    public List<WatchResponse> Take()
    {
        var taken = _recorded;
        _recorded = [];
        return taken;
    }

    public void Dispose()
    {
        _end.Cancel();
        _call.Dispose();
    }

    private static bool IsProgress(WatchResponse response) =>
        response is { WatchId: -1, Created: false, Canceled: false, Events.Count: 0 };

    private async Task WriteAsync(WatchRequest request)
    {
        try
        {
            await _call.RequestStream.WriteAsync(request);
        }
        catch (RpcException e)
        {
            throw new DifferenceException($"{_side} ended a watch stream: {e.Status}");
        }
    }

    private async Task UntilAsync(Func<WatchResponse, bool> isLast, string what)
    {
        while (true)
        {
            var response = await NextAsync(TimeLimit) ?? throw new DifferenceException($"{_side} did not respond to {what}");
            if (isLast(response))
            {
                return;
            }
        }
    }

    /// <summary>Reads and records the next response; null if none arrives in time.</summary>
    private async Task<WatchResponse?> NextAsync(TimeSpan timeLimit)
    {
        if (!_arrived.Reader.TryRead(out var response))
        {
            using var limit = new CancellationTokenSource(timeLimit);
            try
            {
                response = await _arrived.Reader.ReadAsync(limit.Token);
            }
            catch (OperationCanceledException)
            {
                return null;
            }
            catch (ChannelClosedException e)
            {
                throw new DifferenceException($"{_side} ended a watch stream: {e.InnerException?.Message}");
            }
        }

        await RecordAsync(response);
        return response;
    }

    private async Task RecordAsync(WatchResponse response)
    {
        if (IsProgress(response) || (response.Canceled && _ended.Remove(response.WatchId)))
        {
            return;
        }

        _recorded.Add(response);
        if (response.Canceled)
        {
            _active.Remove(response.WatchId);
            if (response is { Created: false, CompactRevision: not 0 })
            {
                // Clients also cancel it: until then the id is in use, and etcd sends no progress notifications.
                _ended.Add(response.WatchId);
                await WriteAsync(
                    new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = response.WatchId } });
            }
        }
        else if (response.Created)
        {
            _active.Add(response.WatchId);
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _call.ResponseStream.MoveNext(CancellationToken.None))
            {
                await _arrived.Writer.WriteAsync(_call.ResponseStream.Current);
            }

            _arrived.Writer.TryComplete();
        }
        catch (Exception e)
        {
            _arrived.Writer.TryComplete(e);
        }
    }
}
