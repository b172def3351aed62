using Harness;
using Kv.Core.Apply;

namespace Differential.Log;

/// <summary>Applies etcd's log to the core.</summary>
internal static class Replay
{
    /// <summary>Describes the first difference from etcd's state; empty if there is none.</summary>
    public static string Difference(EtcdLog log) => Difference(log, []);

    /// <param name="outcomes">Receives the result of each entry.</param>
    public static string Difference(EtcdLog log, List<Outcome> outcomes)
    {
        var state = StoreState.CreateJoining(log.ClusterId, [], log.Rules);
        var marks = new Queue<Mark>(log.Marks);
        var compactions = log.Compactions.ToDictionary();
        foreach (var entry in log.Entries)
        {
            var before = state;
            state = Apply(state, entry, log.LearnersMax, outcomes);
            if (state.CompactRevision > before.CompactRevision && compactions.Remove(state.CompactRevision, out var compaction)
                && before.CompactionHash(state.CompactRevision) is var (hash, previous) && (hash, previous) != compaction)
            {
                return $"compaction at revision {state.CompactRevision}: hash {hash:x8} since {previous}, etcd: {compaction.Hash:x8} since {compaction.Previous}";
            }

            for (; marks.TryPeek(out var mark) && mark.Index == entry.Index; marks.Dequeue())
            {
                if (Picture.OfKeys(state) != mark.Keys)
                {
                    return $"after entry {entry.Index}: {Picture.OfKeys(state)}\netcd: {mark.Keys}\n{Last(log, outcomes, entry.Index)}";
                }
            }
        }

        var end = Picture.Of(state, log.LeaseTtlCompared);
        return marks.Count > 0 ? $"the log ends before mark {marks.Peek()}"
            : compactions.Count > 0 ? $"the log has no compaction at revision {compactions.Keys.First()}"
            : end == log.End ? ""
            : $"at the end:\n{end}\n\netcd:\n{log.End}";
    }

    private static StoreState Apply(StoreState state, WalEntry entry, int learnersMax, List<Outcome> outcomes)
    {
        var isRefused = entry.IsChange && EtcdEntry.IsRefused(state, [], entry.Data, learnersMax);
        var imported = EtcdEntry.Import(entry.Index, entry.Term, entry.IsChange, entry.Data, isRefused);
        if (!EtcdEntry.TryExport(imported, out var isChange, out var data)
            || isChange != entry.IsChange || !data.Span.SequenceEqual(entry.Data))
        {
            throw new InvalidDataException($"entry {entry.Index} does not match its original after encoding it again");
        }

        return StoreMachine.Apply(state, [imported], outcomes);
    }

    /// <summary>Lists the entries since the previous mark with their results.</summary>
    private static string Last(EtcdLog log, List<Outcome> outcomes, ulong index)
    {
        var from = log.Marks.Where(mark => mark.Index < index).Select(mark => mark.Index).LastOrDefault();
        return string.Join('\n', outcomes.Where(outcome => outcome.Index > from).Select(outcome =>
            $"{outcome.Index} {outcome.Error}: {Convert.ToHexString(log.Entries[(int)outcome.Index - 1].Data)}"));
    }
}
