namespace Kv.ClientSimulation;

/// <summary>Reads the history of a key, which must have no gap except before a compaction.</summary>
internal sealed class HistoryReader(SimClient client) : Caller(client)
{
    protected override async Task StepAsync()
    {
        var (key, cluster) = (World.PickKey(), World.Newest);
        var begun = cluster.Store.Revision;
        using var history = new KeyHistory(Core, key, default);
        List<KeyValue> read = [];
        while (await history.NextAsync() is { } changes)
        {
            read.AddRange(changes.Select(change => change.Kv));
        }

        // The result does not name its cluster, so any cluster may explain it.
        if (!World.Clusters.Any(one => Matches(read, one.Store, key, World.Clusters.Count == 1 ? begun : 0)))
        {
            var stored = Describe.Rows(cluster.Store.ChangesAfter(0, new(key)));
            World.Loop.Fail("key-history", $"{this} got {Describe.Rows(read)} instead of {stored}");
        }
    }

    protected override bool Expects(Failure failure) => base.Expects(failure) || World.ExplainsLoss(failure);

    /// <param name="begun">The history must reach this revision.</param>
    private static bool Matches(List<KeyValue> read, Store store, byte[] key, long begun)
    {
        var all = store.ChangesAfter(0, new(key));
        var first = read.Count > 0 ? all.IndexOf(read[0]) : 0;
        var required = all.Where(change => change.ModRevision > store.Compacted)
            .Concat(store.Read(new(key), store.Compacted))
            .Where(change => change.ModRevision <= begun);
        return first >= 0
            && all.Skip(first).Take(read.Count).SequenceEqual(read)
            && required.All(read.Contains);
    }
}
