namespace Kv.ClientSimulation;

/// <summary>Follows the election. It must report only true leaders, and finally the current one.</summary>
internal sealed class ElectionObserver(SimClient client) : Actor(client)
{
    private static readonly KeyRange Candidates = KeyRange.Below(World.Election);

    private Leader? _last;

    public override bool IsDone =>
        _last is not null && _last.Key == LeaderAt(World.Newest.Store, long.MaxValue);

    public override async Task RunAsync()
    {
        while (true)
        {
            await TryAsync(FollowAsync);
            _last = null;
            await SleepAsync(100, 1_000);
        }
    }

    protected override bool Expects(Failure failure) =>
        base.Expects(failure) && (_last is null || failure.Kind != FailureKind.Unavailable);

    private static KeyValue? LeaderAt(Store store, long revision) =>
        store.Read(Candidates, revision).MinBy(row => row.CreateRevision);

    private async Task FollowAsync()
    {
        using var watch = new LeaderWatch(new(Core, World.Election.Bytes()), default, Durations.Forever);
        while (true)
        {
            _last = await watch.NextAsync();
            if (_last.Key is not { } key)
            {
                continue;
            }

            var store = World.ClusterOf(_last.Header.ClusterId).Store;
            var changes = store.ChangesAfter(key.ModRevision - 1, Candidates)
                .Where(change => change.ModRevision <= _last.Header.Revision);
            if (!changes.Any(change => LeaderAt(store, change.ModRevision) == key))
            {
                World.Loop.Fail("true-leader", $"{this} reported {key.Key.Text()}, which has never led");
            }
        }
    }
}
