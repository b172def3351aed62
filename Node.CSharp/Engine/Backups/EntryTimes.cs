using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Backups;

/// <summary>Finds the times of entries in the marks of all members that can be reached.</summary>
internal sealed class EntryTimes(IEnumerable<TimeMark> marks)
{
    private readonly Dictionary<ulong, TimeMark[]> _byTerm =
        marks.GroupBy(mark => mark.LeaderTerm)
            .ToDictionary(term => term.Key, term => term.OrderBy(mark => mark.First).ToArray());

    /// <summary>True if a leader's time did not fit this member's clock.</summary>
    public bool IsSkewed { get; private set; }

    /// <param name="previous">The latest time in the backup.</param>
    /// <returns>No second if the time is unknown. A time in the future is; one that is too early is not,
    /// because the previous one may be wrong.</returns>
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
