using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Backups;

/// <summary>Remembers in which second log entries were written. Entries carry no time of their own.</summary>
/// <remarks>The leader notes the time after a write has arrived and before it is acknowledged. So a state with all
/// entries before a second contains every write that was acknowledged by then, and none that started later. Followers
/// receive entries later, and use the leader's times if they can get them.</remarks>
internal sealed class AppendTimes(TimeProvider clock, FaultBarrier barrier)
{
    /// <summary>More than a day with writes in every second.</summary>
    private const int MarksMax = 100_000;

    private readonly Lock _lock = new();
    private readonly List<TimeMark> _marks = [];

    /// <summary>Notes the time of new entries. Called by the Raft loop.</summary>
    public void Note(Entry[] entries, bool isLeader)
    {
        try
        {
            Add(entries, isLeader);
        }
        catch (Exception fault)
        {
            barrier.Report(fault);
        }
    }

    private void Add(Entry[] entries, bool isLeader)
    {
        if (entries.Length == 0)
        {
            return;
        }

        var mark = new TimeMark(clock.GetUtcNow().ToUnixTimeSeconds(), entries[0].Index, isLeader ? entries[^1].Term : 0);
        lock (_lock)
        {
            // New entries replace uncommitted ones.
            while (_marks is [.., var replaced] && replaced.First >= mark.First)
            {
                _marks.RemoveAt(_marks.Count - 1);
            }

            if (_marks is not [.., var last] || (last.Second, last.LeaderTerm) != (mark.Second, mark.LeaderTerm))
            {
                _marks.Add(mark);
            }

            if (_marks.Count > MarksMax)
            {
                _marks.RemoveRange(0, MarksMax / 8);
            }
        }
    }

    /// <summary>Returns the marks for the entries after an index.</summary>
    public TimeMark[] After(ulong index)
    {
        lock (_lock)
        {
            var start = _marks.FindLastIndex(mark => mark.First <= index + 1);
            return [.. _marks.Skip(Math.Max(start, 0))];
        }
    }
}

/// <summary>The second in which an entry and those after it were written.</summary>
/// <param name="Second">Seconds since 1970.</param>
/// <param name="First">Index of the first entry.</param>
/// <param name="LeaderTerm">The term, if this member wrote the entries as its leader; 0 if it received them.</param>
internal readonly record struct TimeMark(long Second, ulong First, ulong LeaderTerm);

/// <summary>Finds the times of entries in index order.</summary>
/// <param name="own">The marks of this member.</param>
/// <param name="others">The marks of the other members that can be reached.</param>
internal sealed class EntryTimes(TimeMark[] own, IEnumerable<TimeMark> others)
{
    private readonly Dictionary<ulong, TimeMark[]> _byTerm = own.Concat(others)
        .Where(mark => mark.LeaderTerm != 0)
        .GroupBy(mark => mark.LeaderTerm)
        .ToDictionary(term => term.Key, term => term.OrderBy(mark => mark.First).ToArray());

    /// <summary>Returns the leader's time if it is known, otherwise the time at which this member received the
    /// entry; null if that is unknown as well.</summary>
    public long? SecondOf(EntryView entry) =>
        (_byTerm.TryGetValue(entry.Term, out var marks) ? Find(marks, entry.Index) : null) ?? Find(own, entry.Index);

    private static long? Find(TimeMark[] marks, ulong index)
    {
        var (low, high) = (0, marks.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (marks[middle].First <= index)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low == 0 ? null : marks[low - 1].Second;
    }
}
