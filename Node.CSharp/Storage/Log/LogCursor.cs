using Kv.Core.Raft;

namespace Kv.Node.Storage.Log;

/// <summary>Reads applied entries a few at a time. Finding them can take a pass over all files, which is not repeated for each part.</summary>
internal sealed class LogCursor(AppliedLog log) : IDisposable
{
    private IEnumerator<EntryView>? _entries;
    private ulong _index;
    private ulong _last;

    public bool HasNext => _index < _last;

    /// <summary>Continues after an index. Returns false if the files do not have the entries.</summary>
    /// <param name="last">An applied and durable entry. The cursor may end before it; it continues with the next call.</param>
    /// <param name="term">The term of that entry.</param>
    public bool TryMoveAfter(ulong index, ulong last, ulong term)
    {
        if (index == _index && HasNext)
        {
            return true;
        }

        Dispose();
        (_entries, _index, _last) = (null, index, index);
        if (index >= last)
        {
            return true;
        }

        if (log.Find(index + 1, last, term, out var entries) != LogCoverage.Complete)
        {
            return false;
        }

        (_entries, _last) = (entries.GetEnumerator(), last);
        return true;
    }

    /// <exception cref="Platform.DiskFailureException">The entry is damaged or was deleted.</exception>
    public Entry Next()
    {
        _entries!.MoveNext();
        var entry = _entries.Current.Copy();
        if (++_index == _last)
        {
            // At its end, the log notes where to continue.
            _entries.MoveNext();
        }

        return entry;
    }

    public void Dispose() => _entries?.Dispose();
}
