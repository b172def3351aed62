using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Storage.Backups;

namespace Kv.Node.Engine.Backups;

/// <summary>Relates states to times by linearizable reads. Reads at the beginning of consecutive seconds also yield the times of
/// entries, which a leader that runs etcd does not provide.</summary>
internal sealed class TimedReads(NodeContext node, ReplicatedStore store)
{
    /// <summary>A read that ends this early in a second counts as the state at its beginning.</summary>
    public static readonly TimeSpan PromptTime = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private Task<TimedState>? _next;
    private (long Complete, ulong Index) _previous;

    public async Task<TimedState> ReadAsync()
    {
        var complete = node.Clock.GetUtcNow().ToUnixTimeSeconds();
        var state = await store.ReadAsync(node.Stopping);
        var now = node.Clock.GetUtcNow();
        var isPrompt = (now - DateTimeOffset.FromUnixTimeSeconds(complete)).Duration() < PromptTime;
        return new TimedState(state, complete, isPrompt ? complete - 1 : now.ToUnixTimeSeconds());
    }

    /// <summary>Reads when the next second begins. Concurrent callers share the read.</summary>
    public Task<TimedState> ReadNextSecondAsync()
    {
        lock (_lock)
        {
            return _next = _next is { IsCompleted: false } ? _next : WaitAndReadAsync();
        }
    }

    private async Task<TimedState> WaitAndReadAsync()
    {
        try
        {
            // Timers may fire a little early.
            var start = node.Clock.GetUtcNow().ToUnixTimeSeconds();
            do
            {
                await Task.Delay(TimeSpan.FromMilliseconds(1_001 - node.Clock.GetUtcNow().Millisecond), node.Clock, node.Stopping);
            }
            while (node.Clock.GetUtcNow().ToUnixTimeSeconds() == start);

            var read = await ReadAsync();
            if (read.Second == _previous.Complete && read.State.AppliedIndex > _previous.Index)
            {
                node.AppendTimes!.Add(new TimeMark(read.Second, _previous.Index + 1, read.State.AppliedIndex, LeaderTerm: 0));
            }

            _previous = (read.Complete, read.State.AppliedIndex);
            return read;
        }
        finally
        {
            // The result would keep an old state in memory.
            lock (_lock)
            {
                _next = null;
            }
        }
    }
}

/// <summary>A state, with times in seconds since 1970.</summary>
/// <param name="Complete">It has every write that was acknowledged before this second.</param>
/// <param name="Second">It has no write of a later second.</param>
internal sealed record TimedState(StoreState State, long Complete, long Second);
