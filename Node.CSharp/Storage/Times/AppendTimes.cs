using Kv.Core.Raft;

namespace Kv.Node.Storage.Times;

/// <summary>Remembers in which second log entries were written, also across restarts. Entries carry no time
/// of their own.</summary>
/// <remarks>The leader notes the time after a write has arrived and before it is acknowledged. So a state
/// with all entries before a second contains every write that was acknowledged by then, and none that started
/// later. The time at which a follower receives an entry is only an upper bound, because it may be catching
/// up.</remarks>
internal sealed class AppendTimes(TimeProvider clock)
{
    private const int TrimCount = TimeIndex.SecondsMax / 8;

    private readonly Lock _lock = new();
    private readonly List<TimeMark> _marks = [];

    /// <summary>Number of marks that are in the file as they are here.</summary>
    private int _saved;

    /// <summary>The last entries that arrived, and the last ones of an earlier second.</summary>
    private (TimeMark Latest, TimeMark Earlier) _arrived;

    /// <summary>Notes the time of the entries that this member appends. Called by the Raft loop.</summary>
    public void Note(Entry[] entries, bool isLeader)
    {
        var mark = new TimeMark(
            clock.GetUtcNow().ToUnixTimeSeconds(), entries[0].Index, entries[^1].Index, entries[^1].Term);
        lock (_lock)
        {
            _arrived = (mark, mark.Second == _arrived.Latest.Second ? _arrived.Earlier : _arrived.Latest);
            if (isLeader)
            {
                Add(mark);
            }
        }
    }

    /// <summary>Returns the last entry that this member had before the current second; zeros if that is
    /// unknown.</summary>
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
            if (_marks is [.., var last] && mark.Extends(last))
            {
                (_marks[^1], _saved) = (last with { Last = mark.Last }, Math.Min(_saved, _marks.Count - 1));
                return;
            }

            if (_marks.Count >= TimeIndex.SecondsMax)
            {
                _marks.RemoveRange(0, TrimCount);
                _saved = Math.Max(0, _saved - TrimCount);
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

    /// <summary>Returns the marks that have changed since the last call, or all.</summary>
    public List<TimeMark> TakeUnsaved(bool all = false)
    {
        lock (_lock)
        {
            var unsaved = _marks[(all ? 0 : _saved)..];
            _saved = _marks.Count;
            return unsaved;
        }
    }
}
