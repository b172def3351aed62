namespace Kv.Node.Api.Kv;

/// <summary>A set of key intervals: the ranges that a branch of a transaction deletes. Additions and lookups
/// alternate in nested transactions, so both take logarithmic time.</summary>
internal sealed class KeyIntervals
{
    /// <summary>The intervals are disjoint, so a search finds one that overlaps its argument.</summary>
    private readonly SortedSet<Interval> _intervals = new(OverlapOrder.Instance);

    /// <summary>Adds an interval; an empty end means a single key. Like etcd's interval tree, this treats the
    /// end "\0" as a key and not as "no end", which makes the interval empty. So a transaction can delete
    /// everything from a key onwards and also put keys.</summary>
    public void Add(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd)
    {
        if (rangeEnd.IsEmpty || key.Span.SequenceCompareTo(rangeEnd.Span) < 0)
        {
            Add(new Interval(key, rangeEnd));
        }
    }

    public void Add(KeyIntervals other)
    {
        foreach (var interval in other._intervals)
        {
            Add(interval);
        }
    }

    public bool Contains(ReadOnlyMemory<byte> key) =>
        _intervals.Count > 0 && _intervals.Contains(new Interval(key, default));

    private void Add(Interval added)
    {
        while (!_intervals.Add(added) && _intervals.TryGetValue(added, out var known))
        {
            _intervals.Remove(known);
            added = added.MergedWith(known);
        }
    }

    /// <param name="End">Exclusive; empty for a single key.</param>
    private sealed record Interval(ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)
    {
        public bool IsBefore(Interval other) => End.IsEmpty
            ? Start.Span.SequenceCompareTo(other.Start.Span) < 0
            : End.Span.SequenceCompareTo(other.Start.Span) <= 0;

        /// <summary>Only for intervals that overlap. An empty end sorts first, so it never wins.</summary>
        public Interval MergedWith(Interval other) => new(
            Start.Span.SequenceCompareTo(other.Start.Span) <= 0 ? Start : other.Start,
            End.Span.SequenceCompareTo(other.End.Span) >= 0 ? End : other.End);
    }

    private sealed class OverlapOrder : IComparer<Interval>
    {
        public static readonly OverlapOrder Instance = new();

        public int Compare(Interval? left, Interval? right)
        {
            if (left!.IsBefore(right!))
            {
                return -1;
            }

            return right!.IsBefore(left) ? 1 : 0;
        }
    }
}
