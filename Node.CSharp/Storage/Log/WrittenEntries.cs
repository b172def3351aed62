using Kv.Core.Raft;

namespace Kv.Node.Storage.Log;

/// <summary>Tracks the newest consecutive entries of one term that are in the log's files. Thread-safe.</summary>
internal sealed class WrittenEntries
{
    private readonly Lock _lock = new();
    private (ulong First, ulong Last, ulong Term) _run;

    /// <summary>Records entries after they have been written.</summary>
    public void Add(Entry[] entries)
    {
        if (entries is not [.., var last])
        {
            return;
        }

        lock (_lock)
        {
            var continues = entries[0].Index == _run.Last + 1 && last.Term == _run.Term;
            _run = (continues ? _run.First : last.Index, last.Index, last.Term);
        }
    }

    /// <summary>Returns true if all these entries were written with this term; false if that is unknown or the range is empty.</summary>
    public bool Contains(ulong first, ulong last, ulong term)
    {
        lock (_lock)
        {
            return _run.Term == term && _run.First <= first && first <= last && last <= _run.Last;
        }
    }
}
