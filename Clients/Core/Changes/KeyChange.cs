using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>Differences to write together. The cluster applies them only if each key is still in its first
/// state.</summary>
internal sealed record KeyChange(IReadOnlyList<Difference> Differences)
{
    /// <summary>The limit for written keys, and also for deleted ones.</summary>
    public const int KeysMax = 100_000;

    public const int BytesMax = 64 << 20;

    /// <summary>A range in which no other key may have changed either, with its number of keys at a
    /// revision.</summary>
    public (KeyCount Keys, long Revision)? Scope { get; init; }

    /// <summary>Whether the keys are written in any state.</summary>
    public bool IsUnconditional { get; init; }

    /// <summary>The number of keys that the change leaves out, because their leases have ended.</summary>
    public int Skipped { get; init; }

    /// <summary>Returns the limit that a change of this size exceeds; null if there is none.</summary>
    public static string? ExceededLimit(long keys, long bytes)
    {
        if (keys > KeysMax)
        {
            return $"it has {keys} keys, and the limit is {KeysMax}";
        }

        return bytes > BytesMax ? $"it has {bytes} bytes, and the limit is {BytesMax >> 20} MiB" : null;
    }

    /// <inheritdoc cref="ExceededLimit(long, long)"/>
    public string? ExceededLimit()
    {
        var deleted = Differences.Count(one => one.After is null);
        var bytes = Differences.Sum(one => (long)one.Key.Length + (one.After?.Value.Length ?? 0));
        return ExceededLimit(Math.Max(deleted, Differences.Count - deleted), bytes);
    }

    public TxnRequest ToTransaction()
    {
        List<Compare> conditions = [];
        if (!IsUnconditional)
        {
            conditions.AddRange(
                Differences.Select(d => Compare.ModifiedAt(d.Key, d.Before?.ModRevision ?? 0)));
        }

        if (Scope is var (keys, revision))
        {
            // This misses only deletions, which the number of keys reveals.
            var notNewer = Compare.ModifiedAt(keys.Key, revision + 1);
            (notNewer.RangeEnd, notNewer.Result) = (keys.RangeEnd, CompareResult.Less);
            conditions.Add(notNewer);
        }

        return new() { Compare = [.. conditions], Success = [.. Differences.Select(d => d.ToOperation())] };
    }

    /// <summary>Returns at most this many differences. A deletion stays with the put before it, so that a
    /// renamed key never has both names.</summary>
    public KeyChange Part(int start, int count)
    {
        var end = Math.Min(start + count, Differences.Count);
        var splitsPair = end < Differences.Count && Differences[end].After is null
            && Differences[end - 1].After is not null;
        if (splitsPair && end - start > 1)
        {
            end--;
        }

        return this with
        {
            Differences = [.. Enumerable.Range(start, end - start).Select(at => Differences[at])],
            Scope = start == 0 ? Scope : null,
        };
    }
}
