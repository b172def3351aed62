using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Watches;

namespace Kv.Client.Core.Locks;

/// <summary>A key or range whose deletions end a wait.</summary>
internal sealed record Wake(RangeRequest Keys, bool OnPut = false)
{
    /// <summary>A key also leaves the queue when it loses its lease. In a range, such a write is usually
    /// data, so the periodic check finds it instead.</summary>
    public bool IsCausedBy(WatchEvent change) =>
        OnPut || change.Type == EventType.Delete
            || (Keys.RangeEnd is null && !LockState.IsQueued(change.Kv.Lease));
}

/// <summary>Waits until the queue of a lock may have changed after a read.</summary>
internal sealed class QueueWatch : IDisposable
{
    private readonly List<WatchStream> _watches = [];

    public QueueWatch(ClusterClient client, IEnumerable<Wake> wakes, ResponseHeader read, Call call)
    {
        List<Task> waits = [];
        foreach (var wake in wakes)
        {
            var request = new WatchCreateRequest
            {
                Key = wake.Keys.Key,
                RangeEnd = wake.Keys.RangeEnd,
                StartRevision = read.Revision + 1,
            };
            var watch = new WatchStream(client, request, call, WatchHistory.After(read));
            _watches.Add(watch);
            waits.Add(WaitAsync(client, watch, wake, call.Stop).Observed());
        }

        Changed = FirstAsync(waits).Observed();
    }

    public Task Changed { get; }

    public bool WasOpen => _watches.TrueForAll(watch => watch.WasOpen);

    public void Dispose() => _watches.ForEach(watch => watch.Dispose());

    private static async Task FirstAsync(List<Task> waits) =>
        await (await Task.WhenAny(waits).ConfigureAwait(false)).ConfigureAwait(false);

    private static async Task WaitAsync(
        ClusterClient client, WatchStream watch, Wake wake, CancellationToken stop)
    {
        try
        {
            while (!(await watch.NextChangesAsync().ConfigureAwait(false)).Any(wake.IsCausedBy))
            {
            }
        }
        catch (Exception problem) when (problem.AsFailure() is { IsHistoryLost: true })
        {
            // The next read shows what has changed.
            await client.PauseAsync(stop).ConfigureAwait(false);
        }
    }
}
