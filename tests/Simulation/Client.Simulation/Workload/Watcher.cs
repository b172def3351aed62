namespace Kv.ClientSimulation;

/// <summary>Watches the data, and starts a new watch after each error.</summary>
internal sealed class Watcher(SimClient client) : Actor(client)
{
    /// <summary>The identity of this array distinguishes the actor's streams from all others.</summary>
    private readonly byte[] _keys = [.. World.Data.Key];
    private WatchCursor? _cursor;

    public override bool IsDone => _cursor is { IsCurrent: true };

    public override async Task RunAsync()
    {
        while (true)
        {
            await TryAsync(WatchAsync);
            _cursor = null;
            await SleepAsync(100, 1_000);
        }
    }

    protected override bool Expects(Failure failure)
    {
        if (_cursor is not null && failure.IsHistoryLost)
        {
            _cursor.CheckLoss(failure);
            return true;
        }

        // A watch that has started waits for an unavailable cluster.
        return base.Expects(failure) && (_cursor is null || failure.Kind != FailureKind.Unavailable);
    }

    private async Task WatchAsync()
    {
        var request = new WatchCreateRequest
        {
            Key = _keys,
            RangeEnd = World.Data.End,
            ProgressNotify = Chance.Percent(50),
        };
        var history = new WatchHistory();
        if (Chance.Percent(50))
        {
            var read = (await Core.SendAsync(new RangeRequest { Key = World.Data.Key }, default)).Header;
            var after = Math.Max(1, read.Revision - Chance.Between(0, 30));
            (request, history) = (request with { StartRevision = after + 1 }, WatchHistory.After(read));
            _cursor = new(Client, World.ClusterOf(read.ClusterId), after);
        }

        using var watch = new WatchStream(Core, request, new() { Observer = new Start(this) }, history);
        while (true)
        {
            var response = await watch.NextAsync();
            var events = watch.ChangesOf(response);
            _cursor!.Advance(response.Header, events);
            await SleepAsync(0, Chance.Pick([0, 0, 1_000]));
        }
    }

    /// <summary>A watch without a start revision begins at the response that has opened its first
    /// stream.</summary>
    private sealed class Start(Watcher watcher) : ClientObserver
    {
        public override void WatchOpened(string endpoint, long revision)
        {
            var (client, header) = (watcher.Client, watcher.Client.CreatedWatches[watcher._keys]);
            watcher._cursor ??= new(client, client.World.ClusterOf(header.ClusterId), header.Revision);
        }
    }
}
