using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Startup;

/// <summary>Applies the beginning of a long log piece by piece, before Raft starts. Raft keeps all entries after its start in memory,
/// and a large store can have gigabytes of them. To the engine, the result is the same as a later snapshot.</summary>
internal static class EarlyReplay
{
    /// <summary>The last entry to apply early. Only committed entries qualify.</summary>
    public static ulong EndOf(RecoveredLog log, ValueOptions options) =>
        Math.Min(log.HardState.Commit, log.IndexBeforeLast(options.ReplayBytes));

    /// <summary>Returns the state after the entries up to <paramref name="end"/>, with their large values in files.</summary>
    public static StoreState Apply(StoreState state, RecoveredLog log, ulong end, ValueDirectory values, ILogger logger, CancellationToken token)
    {
        // Next to etcd members, the engine has to see every entry (EtcdUpgrades).
        if (end <= state.AppliedIndex || state.Etcd is not null)
        {
            return state;
        }

        logger.ApplyingLog((int)(log.LastIndex - state.AppliedIndex));
        var writer = values.NewWriter();
        var (piece, bytes) = (new List<Entry>(), 0L);
        try
        {
            foreach (var entry in log.Read(state.AppliedIndex + 1, end))
            {
                piece.Add(entry);
                bytes += entry.Data.Length;
                if (new BatchLimit(values.Options.StepBytes).ToReplay(state).IsReached(piece.Count, bytes) || entry.Index == end)
                {
                    token.ThrowIfCancellationRequested();
                    state = Apply(state, [.. piece], writer, values.Options.LargeBytes);
                    piece.Clear();
                    bytes = 0;
                }
            }
        }
        catch (Exception problem) when (problem is DamagedValueException or DiskFailureException { IsShortage: true })
        {
            // The engine applies the rest: it can get values from other members, and keep values in memory while the disk is full.
            var reason = problem is DamagedValueException damaged
                ? $"the value written at revision {damaged.Value.Revision} is damaged ({damaged.Value.File})"
                : problem.Message;
            logger.LoadingRestOfLog((int)(log.LastIndex - state.AppliedIndex), reason);
        }

        values.Settle(writer.TakeAll());
        return state;
    }

    private static StoreState Apply(StoreState before, Entry[] entries, ValueWriter writer, int largeBytes)
    {
        var state = ValueReader.Apply(before, entries);
        Row[] moved =
        [
            .. state.RowsAfter(StateRows.EndOf(before.Revision))
                .Where(row => row.ValueLength >= largeBytes && row.Place is null)
                .Select(row => row.MovedTo(writer.TryAdd(ValueReader.Read(row).Span))),
        ];
        writer.Flush();
        return StoreMachine.MoveValues(state, moved);
    }
}
