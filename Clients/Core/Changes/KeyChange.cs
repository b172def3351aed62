using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Differences to write together. The cluster applies them only if each key is still in its first
/// state.</summary>
internal sealed record KeyChange(IReadOnlyList<Difference> Differences)
{
    /// <summary>The limit for written keys, and also for deleted ones.</summary>
    public const int KeysMax = 100_000;

    public const int BytesMax = 64 << 20;

    /// <summary>The maximum number of conditions of a change, which leaves room for those of locks.</summary>
    private const int ConditionsMax = 2 * KeysMax + 512;

    /// <summary>The keys that must not have changed either.</summary>
    public ComparedKeys? Compared { get; init; }

    /// <summary>Whether the keys are written in any state.</summary>
    public bool IsUnconditional { get; init; }

    /// <summary>Whether the change may exceed the <see cref="WatcherLimit"/>.</summary>
    public bool AllowsLarge { get; init; }

    /// <summary>The revision that the change reverts; 0 if it is not an undo.</summary>
    public long Undoes { get; init; }

    public int OwnKeysLeftOut { get; init; }

    /// <summary>The number of differing secrets that a restore leaves as they are.</summary>
    public int SecretsLeftOut { get; init; }

    /// <summary>The number of expiring keys that a copy from a past revision leaves out.</summary>
    public int ExpiringLeftOut { get; init; }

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

    /// <param name="isForKv">False for an ordinary transaction, which has few conditions and cannot count
    /// keys.</param>
    public (TxnRequest Txn, KeyCount[] Counts) ToRequest(bool isForKv)
    {
        // If the conditions do not all fit, the last ones give way to those of the compared ranges.
        var putsFirst = Differences.OrderBy(one => one.After is null);
        List<Compare> conditions = IsUnconditional ? [] : [.. putsFirst.Select(ConditionOf)];
        List<KeyCount> counts = [];
        if (Compared is not null)
        {
            HashSet<string> written = [.. Differences.Select(one => KvText.Decode(one.Key))];
            var limit = Math.Max(conditions.Count, isForKv ? ConditionsMax : ChangeCall.SmallOperationsMax);
            var guards = Compared.ExactConditions(written, counts);
            var isExact = conditions.Count + guards.Count + (isForKv ? counts.Count : 0) <= limit;
            if (!isExact || !isForKv)
            {
                // Without counts, only a condition for the key itself notices its deletion.
                counts.Clear();
                var named = isExact ? Compared.Folders.SelectMany(Compared.RowsIn) : Compared.Rows;
                conditions.AddRange(named
                    .Where(row => Compared.Includes(row) && !written.Contains(KvText.Decode(row.Key)))
                    .Select(row => Compare.ModifiedAt(row.Key, row.ModRevision)));
            }

            conditions = [.. (isExact ? guards : Compared.CoarseConditions()).Concat(conditions).Take(limit)];
        }

        var operations = Differences.Select(one => one.ToOperation());
        return (new() { Compare = [.. conditions], Success = [.. operations] }, [.. counts]);
    }

    /// <summary>Pairs the first and the current state of each key that must keep its revision.</summary>
    /// <param name="current">The keys of the differences as they are now.</param>
    public List<Difference> StatesIn(List<KeyValue> current)
    {
        var byKey = current.ToDictionary(row => KvText.Decode(row.Key));
        List<Difference> states = [];
        foreach (var one in Differences.OrderBy(one => one.Key, KeyBytes.Order))
        {
            byKey.TryGetValue(KvText.Decode(one.Key), out var now);
            var keepsLease = NeedsOnlyLease(one) && now is { Lease: not 0 };
            if (!keepsLease && (now ?? one.Before) is not null)
            {
                states.Add(new(one.Before, now));
            }
        }

        return states;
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
            Compared = start == 0 ? Compared : Compared?.WithoutRanges(),
        };
    }

    /// <summary>The program that owns an ignored expiring key may rewrite it, as long as the key
    /// has a lease.</summary>
    private bool NeedsOnlyLease(Difference one) => one.HadLease && Compared?.Includes(one.Before!) == false;

    private Compare ConditionOf(Difference one) => NeedsOnlyLease(one)
        ? new() { Target = CompareTarget.Lease, Result = CompareResult.NotEqual, Key = one.Key, Lease = 0 }
        : Compare.ModifiedAt(one.Key, one.Before?.ModRevision ?? 0);
}
