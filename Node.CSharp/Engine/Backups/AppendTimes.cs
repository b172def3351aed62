using Kv.Core.Raft;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Backups;

/// <summary>Remembers in which second log entries were written, also across restarts. Entries carry no time of their own.</summary>
/// <remarks>The leader notes the time after a write has arrived and before it is acknowledged. So a state with all entries before a
/// second contains every write that was acknowledged by then, and none that started later. The time at which a follower receives an
/// entry is only an upper bound, because it may be catching up.</remarks>
internal sealed class AppendTimes(TimeProvider clock)
{
    /// <summary>More than a day with writes in every second.</summary>
    private const int MarksMax = 100_000;

    private readonly Lock _lock = new();
    private readonly Lock _saving = new();
    private readonly List<TimeMark> _marks = [];

    /// <summary>Number of marks that are in the file as they are here.</summary>
    private int _saved;

    /// <summary>The last entries that arrived, and the last ones of an earlier second.</summary>
    private (TimeMark Latest, TimeMark Earlier) _arrived;

    /// <summary>Notes the time of the entries that this member appends. Called by the Raft loop.</summary>
    public void Note(Entry[] entries, bool isLeader)
    {
        var mark = new TimeMark(clock.GetUtcNow().ToUnixTimeSeconds(), entries[0].Index, entries[^1].Index, entries[^1].Term);
        lock (_lock)
        {
            _arrived = (mark, mark.Second == _arrived.Latest.Second ? _arrived.Earlier : _arrived.Latest);
            if (isLeader)
            {
                Add(mark);
            }
        }
    }

    /// <summary>Returns the last entry that this member had before the current second; zeros if that is unknown.</summary>
    public (ulong Index, ulong Term) ArrivedBefore(long second)
    {
        lock (_lock)
        {
            var mark = _arrived.Latest.Second < second ? _arrived.Latest : _arrived.Earlier;
            return mark.Second < second ? (mark.Last, mark.LeaderTerm) : default;
        }
    }

    public void Add(TimeMark mark)
    {
        lock (_lock)
        {
            if (_marks is [.., var last] && (last.Second, last.LeaderTerm, last.Last + 1) == (mark.Second, mark.LeaderTerm, mark.First))
            {
                (_marks[^1], _saved) = (last with { Last = mark.Last }, Math.Min(_saved, _marks.Count - 1));
                return;
            }

            if (_marks.Count >= MarksMax)
            {
                _marks.RemoveRange(0, MarksMax / 8);
                _saved = 0;
            }

            _marks.Add(mark);
        }
    }

    /// <summary>Returns the marks for the entries after an index.</summary>
    public List<TimeMark> After(ulong index)
    {
        lock (_lock)
        {
            return _marks.FindAll(mark => mark.Last > index);
        }
    }

    public void Load(TimeMarkFile file) => file.Read(MarksMax).ForEach(Add);

    /// <summary>Writes the new marks. The Raft loop does not wait for that.</summary>
    public void Save(TimeMarkFile file, bool syncs)
    {
        using var saving = _saving.EnterScope();
        int position;
        List<TimeMark> added;
        lock (_lock)
        {
            (position, added, _saved) = (_saved, _marks[_saved..], _marks.Count);
        }

        try
        {
            if (added.Count > 0)
            {
                file.Write(position, added, syncs);
            }
        }
        catch
        {
            // After a failed sync, only a new file can be trusted.
            lock (_lock)
            {
                _saved = 0;
            }

            throw;
        }
    }
}

/// <summary>Finds the times of entries in the marks of all members that can be reached.</summary>
internal sealed class EntryTimes(IEnumerable<TimeMark> marks)
{
    private readonly Dictionary<ulong, TimeMark[]> _byTerm =
        marks.GroupBy(mark => mark.LeaderTerm).ToDictionary(term => term.Key, term => term.OrderBy(mark => mark.First).ToArray());

    /// <summary>True if a leader's time did not fit this member's clock.</summary>
    public bool IsSkewed { get; private set; }

    /// <param name="previous">The latest time in the backup.</param>
    /// <returns>No second if the time is unknown. A time in the future is; one that is too early is not, because the previous one may be wrong.</returns>
    public (long? Second, bool IsEstimated) SecondOf(EntryView entry, long previous, long now)
    {
        var (second, isEstimated) = (Find(entry.Term, entry.Index), false);
        if (!(second >= previous - PieceWriter.SkewSeconds && second <= now + PieceWriter.SkewSeconds))
        {
            IsSkewed |= second is not null;
            (second, isEstimated) = Find(TimeMark.Read, entry.Index) is { } read ? (read, false)
                : Find(TimeMark.Estimated, entry.Index) is { } estimated ? (estimated, true)
                : (second, false);
        }

        return second <= now + PieceWriter.SkewSeconds ? (second, isEstimated) : default;
    }

    private long? Find(ulong term, ulong index)
    {
        var sorted = _byTerm.GetValueOrDefault(term, []);
        var (low, high) = (0, sorted.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = sorted[middle].First <= index ? (middle + 1, high) : (low, middle);
        }

        return low > 0 && index <= sorted[low - 1].Last ? sorted[low - 1].Second : null;
    }
}
