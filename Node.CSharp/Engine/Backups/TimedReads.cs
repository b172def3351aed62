using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Backups;

/// <summary>Relates states to times by linearizable reads. Reads at the beginning of consecutive seconds also yield the times of
/// entries, which a leader that runs etcd does not provide.</summary>
internal sealed class TimedReads(NodeContext node, ReplicatedStore store)
{
    private readonly Lock _lock = new();
    private Task<TimedState>? _next;
    private (long Complete, ulong Index) _previous;

    public async Task<TimedState> ReadAsync()
    {
        var complete = node.Clock.GetUtcNow().ToUnixTimeSeconds();
        var arrived = node.AppendTimes!.ArrivedBefore(complete);
        var state = await store.ReadAsync(node.Stopping);

        // Entries of another term may have been replaced.
        var earlier = arrived.Term == state.AppliedTerm ? Math.Min(arrived.Index, state.AppliedIndex) : 0;
        return new TimedState(state, complete, earlier == state.AppliedIndex ? complete - 1 : node.Clock.GetUtcNow().ToUnixTimeSeconds(), earlier);
    }

    /// <summary>Reads when the next second begins. Concurrent callers share the read.</summary>
    public Task<TimedState> ReadNextSecondAsync()
    {
        lock (_lock)
        {
            return _next = _next is { IsCompleted: false } ? _next : WaitAndReadAsync();
        }
    }

    private void Note(TimeMark mark)
    {
        if (mark.First <= mark.Last)
        {
            node.AppendTimes!.Add(mark);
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
            if (read.Complete == _previous.Complete + 1 && read.Second <= read.Complete)
            {
                Note(new TimeMark(_previous.Complete, _previous.Index + 1, read.Earlier, TimeMark.Read));
                Note(new TimeMark(read.Complete, Math.Max(_previous.Index, read.Earlier) + 1, read.State.AppliedIndex, TimeMark.Estimated));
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
/// <param name="Earlier">Its entries up to this index were written before <paramref name="Complete"/>.</param>
internal sealed record TimedState(StoreState State, long Complete, long Second, ulong Earlier);
