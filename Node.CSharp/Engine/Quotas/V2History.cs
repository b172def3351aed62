using Kv.Core.Apply;
using Kv.Core.V2;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Quotas;

/// <summary>Bounds the size of the v2 event history, which keeps old and deleted values. All releases keep
/// exactly 1,000 events, so only further events can remove large ones. This class writes tiny events that
/// clients cannot see. A refusal would not help: without writes, the history would never shrink.</summary>
internal sealed class V2History(NodeContext node, ReplicatedStore store, StoreQuota quota)
{
    /// <summary>The history may use this fraction of the quota and of the memory limit.</summary>
    private const long Share = 8;

    /// <summary>Shortening takes up to 1,000 log entries, so it must not happen after every few
    /// writes.</summary>
    private const long BytesMin = 4 << 20;

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private Task _running = Task.CompletedTask;
    private long? _loggedAt;

    /// <summary>Shortens the history if it is too large. Completes without an error even if that
    /// fails.</summary>
    public Task ShortenIfDueAsync()
    {
        var state = store.State;
        var limit = StoreLimits.Min(quota.Bytes, quota.Effective.MemoryBytes);
        var bytesMax = Math.Max(BytesMin, limit / Share);
        if (limit == 0 || state.V2.HistoryBytes <= bytesMax || !node.Policy.For(state).MaintainsStore)
        {
            return Task.CompletedTask;
        }

        lock (_lock)
        {
            if (_running.IsCompleted)
            {
                _running = node.RunInBackground(() => ShortenAsync(bytesMax));
            }

            return _running;
        }
    }

    private async Task ShortenAsync(long bytesMax)
    {
        var state = store.State.V2;
        if (_loggedAt is not { } at || node.Clock.GetElapsedTime(at) >= LogInterval)
        {
            _loggedAt = node.Clock.GetTimestamp();
            node.Logger.V2HistoryShortened(state.HistoryBytes, bytesMax);
        }

        var filler = Command.NewV2Write(V2Reserved.Filler(node.Clock.GetUtcNow().ToUnixTimeNanoseconds()));
        try
        {
            await Task.WhenAll(Enumerable.Range(0, state.EventsToShrinkHistory(bytesMax / 2))
                .Select(async _ => await store.ProposeOwnAsync(filler, CancellationToken.None)));
        }
        catch (EtcdException)
        {
            // There is no leader, or the log is full. The next write or the next check retries.
        }
    }
}
