namespace Kv.ClientSimulation;

/// <summary>A stream with one watch. Its messages stay in order, so a lost message silences the stream for
/// good.</summary>
internal sealed class WatchCall(Link link, WatchCreateRequest request, Attempt attempt)
    : Exchange(link, request, attempt), IWatchCall
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private readonly WatchCreateRequest _request = request;
    private readonly ulong _knownCluster = link.Client.NewestCluster;
    private readonly Queue<WatchResponse> _unread = new();
    private TaskCompletionSource<WatchResponse>? _reader;
    private Exception? _problem;
    private TimeSpan _lastArrival;
    private long _next;
    private bool _isSilent;
    private bool _hasRecentEvents;

    private bool IsSending => _next > 0 && !_isSilent && !HasEnded;

    public Task<WatchResponse> ReadAsync()
    {
        World.Loop.Enter();
        var reader = _reader = new();
        WakeReader();
        return reader.Task;
    }

    public void RequestProgress()
    {
        if (World.Loop.Enter() && Client.IsMultiplexed && !HasEnded)
        {
            SendToServer(() => SendProgress(WatchResponse.WholeStream));
        }
    }

    public void Dispose()
    {
        World.Loop.Enter();
        Cancel();
    }

    protected override void Serve()
    {
        if (World.Api.CheckHeaders(Server, Attempt) is { } refusal)
        {
            Refuse(refusal);
            return;
        }

        if (!World.Api.AcceptsToken(Server, Attempt))
        {
            RefuseToken(isFirst: true);
            return;
        }

        ClusterChoice.CheckRequest(Client, _request, Server.Cluster, _knownCluster);
        _next = _request.StartRevision > 0 ? _request.StartRevision : Server.Revision + 1;
        Send(new() { Created = true });
        Follow();
        if (_request.ProgressNotify && !Client.IsMultiplexed && !World.Setup.IsEtcd)
        {
            World.Loop.After(ProgressInterval, () => RunAtServer(Tick));
        }
    }

    protected override void Report(Exception problem)
    {
        _problem = problem;
        WakeReader();
    }

    private void Follow()
    {
        if (!IsSending)
        {
            return;
        }

        if (Attempt.NeedsLeader && !Server.HasLeader)
        {
            Refuse(RefusalException.NoLeader);
        }
        else if (!World.Setup.IsEtcd && !World.Api.AcceptsToken(Server, Attempt))
        {
            RefuseToken(isFirst: false);
        }
        else if (_next < Server.Compacted)
        {
            Send(new() { Canceled = true, CompactRevision = Server.Compacted });
        }
        else
        {
            SendEvents();
            Server.OnChange(() => RunAtServer(Follow));
        }
    }

    private void SendEvents()
    {
        var changes = Server.Cluster.Store.ChangesAfter(_next - 1, new(_request.Key, _request.RangeEnd));
        changes.RemoveAll(change => change.ModRevision > Server.Revision);
        _next = Math.Max(_next, Server.Revision + 1);
        if (changes.Count == 0)
        {
            return;
        }

        // The header of each batch has the member's revision, which may be far beyond the batch's events.
        var revisions = changes.GroupBy(change => change.ModRevision);
        foreach (var batch in revisions.Chunk(World.Chance.Pick([1, 1, 8])))
        {
            _hasRecentEvents = true;
            Send(new() { Events = [.. batch.SelectMany(revision => revision).Select(EventOf)] });
        }

        static WatchEvent EventOf(KeyValue change) =>
            new() { Kv = change, Type = change.Version == 0 ? EventType.Delete : EventType.Put };
    }

    private void Tick()
    {
        if (!_hasRecentEvents)
        {
            SendProgress(watchId: 0);
        }

        _hasRecentEvents = false;
        if (IsSending)
        {
            World.Loop.After(ProgressInterval, () => RunAtServer(Tick));
        }
    }

    private void SendProgress(long watchId)
    {
        var isIgnored = World.Setup.IsEtcd && _request.StartRevision > Server.Revision;
        if (IsSending && _next > Server.Revision && !isIgnored)
        {
            Send(new() { WatchId = watchId });
        }
    }

    private void RefuseToken(bool isFirst)
    {
        Client.RefusedTokens++;
        var reason = RefusalException.InvalidToken.Message;
        Send(new() { Created = isFirst, Canceled = true, CancelReason = reason });
    }

    private void Refuse(RefusalException refusal)
    {
        Transmit(() => Fail(refusal.At(Link.Member.Address)));
        _isSilent = true;
    }

    private void Send(WatchResponse response)
    {
        response.Header = Server.Header;
        Transmit(() =>
        {
            World.Loop.Trace?.Invoke($"{this} received: {Describe.Response(response)}");
            _unread.Enqueue(response);
            Client.Runtime.Post(WakeReader);
        });
        _isSilent |= response.Canceled;
    }

    private void Transmit(Action receive)
    {
        if (_isSilent || HasEnded || Client.Wire.Carry(this, isResponse: true) is not { } latency)
        {
            _isSilent = true;
            return;
        }

        _lastArrival = Durations.Max(_lastArrival, World.Loop.Now + latency);
        World.Loop.After(_lastArrival - World.Loop.Now, () =>
        {
            if (!HasEnded)
            {
                Link.NoteBytes();
                receive();
            }
        });
    }

    private void WakeReader()
    {
        if (_reader is not { } reader || (_unread.Count == 0 && _problem is null))
        {
            return;
        }

        _reader = null;
        if (_unread.TryDequeue(out var response))
        {
            if (response.Created)
            {
                Client.CreatedWatches[_request.Key] = response.Header;
            }

            reader.SetResult(response);
        }
        else
        {
            reader.SetException(_problem!);
        }
    }
}
