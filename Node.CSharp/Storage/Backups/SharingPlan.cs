using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Chooses the parts that a snapshot shares with its predecessor. Reads no values.</summary>
internal static class SharingPlan
{
    /// <summary>A part is small below this fraction of the full size.</summary>
    public const int SmallDivisor = 16;

    /// <summary>A part is rewritten when less than this fraction is in use. Rewriting earlier takes more space, because retained
    /// snapshots still need the old part.</summary>
    private const int SparseDivisor = 3;

    /// <summary>The fraction of a store that a snapshot may rewrite in any case. Parts of the same age become sparse together.</summary>
    private const int RewrittenDivisor = 100;

    /// <summary>Returns the parts to share, with the size of their rows that are still in use.</summary>
    /// <param name="parts">The intact parts of an earlier snapshot of the same history.</param>
    public static List<(RowsPart Part, long Used)> Choose(StoreState state, IReadOnlyList<RowsPart> parts, int partBytes)
    {
        var used = parts.Select(part => (Part: part, Used: state.RowsIn(part).Sum(RowCodec.SizeOf))).Where(part => part.Used > 0).ToList();
        var added = used.Count == 0 ? 0 : state.RowsBetween(used[^1].Part.Last, null).Sum(RowCodec.SizeOf);
        var budget = Math.Max(Math.Max(partBytes, added), used.Sum(part => part.Used) / RewrittenDivisor);
        var rewritten = new HashSet<RowsPart>();
        foreach (var (part, bytes) in used.Where((_, i) => IsSparse(i) || (IsSmall(i) && (IsSmall(i - 1) || IsSmall(i + 1)))).OrderBy(part => part.Used))
        {
            if ((budget -= bytes) >= 0)
            {
                rewritten.Add(part);
            }
        }

        return used.FindAll(part => !rewritten.Contains(part.Part));

        bool IsSparse(int i) => used[i].Used < used[i].Part.Bytes / SparseDivisor;

        bool IsSmall(int i) => i >= 0 && (i < used.Count ? used[i].Used : added) is > 0 and var bytes && bytes < partBytes / SmallDivisor;
    }

    public static IEnumerable<Row> RowsIn(this StoreState state, RowsPart part) =>
        state.RowsBetween(part.First with { Sub = part.First.Sub - 1 }, part.Last with { Sub = part.Last.Sub + 1 });

    /// <summary>Excludes both positions.</summary>
    /// <param name="end">Null for all later rows.</param>
    public static IEnumerable<Row> RowsBetween(this StoreState state, RowPosition start, RowPosition? end) =>
        state.RowsAfter(new Row(default, default, createRevision: 0, start.Revision, start.Sub, version: 0, lease: 0, isTombstone: true))
            .TakeWhile(row => end is not { } limit || RowPosition.Of(row).IsBefore(limit));
}
