namespace Kv.ClientSimulation;

/// <summary>Keeps a copy of the data with a <see cref="StateWatch"/>. Each read must show one revision, and
/// the changes must continue it.</summary>
internal sealed class Mirror(SimClient client) : Actor(client)
{
    private readonly ReloadAfter _reloads = client.World.Chance.Pick(Enum.GetValues<ReloadAfter>());
    private WatchCursor? _cursor;
    private bool _hasLoaded;

    public override bool IsDone => _cursor is { IsCurrent: true };

    public override async Task RunAsync()
    {
        while (true)
        {
            await TryAsync(FollowAsync);
            (_cursor, _hasLoaded) = (null, false);
            await SleepAsync(100, 1_000);
        }
    }

    protected override bool Expects(Failure failure)
    {
        if (!_hasLoaded)
        {
            return base.Expects(failure) || World.ExplainsLoss(failure);
        }

        if (_reloads == ReloadAfter.Restore && failure.Kind == FailureKind.Compacted)
        {
            _cursor?.CheckLoss(failure);
            return true;
        }

        return _reloads != ReloadAfter.AnyFailure && failure.Kind != FailureKind.Unavailable
            && base.Expects(failure);
    }

    private async Task FollowAsync()
    {
        var keys = new WatchCreateRequest { Key = World.Data.Key, RangeEnd = World.Data.End };
        using var watch = new StateWatch(Core, keys with { ProgressNotify = true }, _reloads);
        List<KeyValue> rows = [];
        while (true)
        {
            var update = await watch.NextAsync(default);
            if (update.Page is null)
            {
                _cursor!.Advance(update.Header, update.Changes);
                continue;
            }

            if (update.IsFirstPage)
            {
                (rows, _cursor) = ([], null);
            }

            rows.AddRange(update.Page);
            if (update.IsLastPage)
            {
                Begin(rows, update.Header);
            }
        }
    }

    private void Begin(List<KeyValue> rows, ResponseHeader header)
    {
        var cluster = World.ClusterOf(header.ClusterId);
        if (!rows.SequenceEqual(cluster.Store.Read(World.Data, header.Revision)))
        {
            World.Loop.Fail("one-revision", $"{this} got {Describe.Rows(rows)} at {header.Revision}");
        }

        (_cursor, _hasLoaded) = (new(Client, cluster, header.Revision), true);
    }
}
