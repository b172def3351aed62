namespace Kv.ClientSimulation;

/// <summary>Checks that a watch delivers each change of one cluster once and in order, and that it reports
/// only true losses of history.</summary>
/// <param name="revision">The revision after which the watch begins.</param>
internal sealed class WatchCursor(SimClient client, Cluster cluster, long revision)
{
    private long _delivered = revision;

    public bool IsCurrent => cluster == World.Newest && Pending.Count == 0;

    private World World => client.World;

    private List<KeyValue> Pending => cluster.Store.ChangesAfter(_delivered, World.Data);

    /// <summary>Checks a response with events, or a progress notification.</summary>
    public void Advance(ResponseHeader header, WatchEvent[] events)
    {
        ClusterChoice.CheckEvents(client, header);
        var last = events.Length > 0 ? events[^1].Kv.ModRevision : header.Revision;
        var expected = Pending.FindAll(change => change.ModRevision <= last);
        var received = events.Select(change => change.Kv);
        if (header.ClusterId != cluster.Id)
        {
            var details = $"a watch of {client.Name} has moved from {cluster.Id:x} to {header.ClusterId:x}";
            World.Loop.Fail("watch-restore", details);
        }
        else if (!received.SequenceEqual(expected))
        {
            var details = $"{client.Name} got {Describe.Rows(received)} instead of {Describe.Rows(expected)}";
            World.Loop.Fail("watch-order", details);
        }

        _delivered = Math.Max(_delivered, last);
    }

    /// <summary>Checks an error that says that the history is lost.</summary>
    public void CheckLoss(Failure failure)
    {
        var isTrue = failure.Kind == FailureKind.Compacted
            ? cluster.Store.Compacted > _delivered + 1
            : cluster != World.Newest || client.MayUseReplacedCluster;
        if (!isTrue)
        {
            var details = $"a watch of {client.Name} has wrongly ended as {failure.Kind} after {_delivered}";
            World.Loop.Fail("watch-error", details);
        }
    }
}
