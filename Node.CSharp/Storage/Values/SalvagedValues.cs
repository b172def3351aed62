using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>Applies a log although values are lost, and records the consequences.</summary>
internal sealed class SalvagedValues(IDisk disk, ValueDirectory values)
{
    /// <summary>Entries that are applied together, and then one by one if one of them needs a lost value.</summary>
    private const int BatchEntries = 1_000;

    /// <summary>The files with lost values that were needed.</summary>
    public SortedSet<string> DamagedFiles { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys whose current value is lost. The result of <see cref="Apply"/> does not have them.</summary>
    public List<ReadOnlyMemory<byte>> LostKeys { get; } = [];

    /// <summary>Number of lost values, including earlier ones of a key. The result's history has to be compacted then.</summary>
    public int LostCount { get; private set; }

    /// <summary>The comparisons that may have had another result: the key, and the revision before the transaction.</summary>
    public List<(ReadOnlyMemory<byte> Key, long Revision)> Guesses { get; } = [];

    /// <summary>The revision after the last entry.</summary>
    public long Revision { get; private set; }

    public int Losses => LostCount + Guesses.Count;

    public bool IsWhole => Losses == 0;

    public StoreState Apply(StoreState state, Entry[] entries)
    {
        foreach (var batch in entries.Chunk(BatchEntries))
        {
            state = ApplyBatch(state, batch);
        }

        Revision = state.Revision;
        foreach (var row in state.RowsAfter(null).Where(row => row.Place is not null && TryLoad(row) is null))
        {
            LostCount++;
            if (state.Get(row.Key, 0) is { } newest && (newest.ModRevision, newest.SubRevision) == (row.ModRevision, row.SubRevision))
            {
                LostKeys.Add(row.Key);
            }
        }

        // A corruption alarm could reject the deletions.
        var deletions = state.Alarms.Where(alarm => LostKeys.Count > 0 && alarm.Item2 == AlarmKind.Corrupt)
            .Select(alarm => Command.NewAlarmClear(alarm.Item1, alarm.Item2))
            .Concat(LostKeys.Select(key => Command.NewDeleteRange(new DeleteRequest(key, default))))
            .Select((command, i) => new Entry(
                state.AppliedIndex + 1 + (ulong)i, state.AppliedTerm, EntryKind.Normal, CommandCodec.Encode(0, command, Caller.Node)));
        return StoreMachine.Apply(state, [.. deletions], []);
    }

    private StoreState ApplyBatch(StoreState state, Entry[] entries)
    {
        try
        {
            return ValueReader.Apply(state, entries);
        }
        catch (DamagedValueException) when (entries.Length > 1)
        {
            return entries.Aggregate(state, (before, entry) => ApplyBatch(before, [entry]));
        }
        catch (DamagedValueException)
        {
            var batch = StoreMachine.Prepare(state, entries);
            foreach (var need in batch.Values.Needs)
            {
                need.Provide(TryLoad(need.Row) ?? Guess(need, state.Revision));
            }

            return StoreMachine.Apply(batch, []);
        }
    }

    private byte[]? TryLoad(Row row)
    {
        var value = values.TryLoad(row);
        if (value is null)
        {
            DamagedFiles.Add(((ValueFile)row.Place.File).Path);
        }

        return value;
    }

    private byte[] Guess(ValueNeed need, long revision)
    {
        var (row, operand, remains) = (need.Row, need.Operand.ToArray(), ReadDamaged(need.Row));
        // A successful compare-and-swap contains a copy of the value. The checksum alone does not prove that: it is the same for all
        // values that end with their own. For "less" and "greater", a few wrong bytes rarely change the result.
        var isCopy = operand.Length == row.ValueLength && Crc32C.Append(0, operand) == row.Place.Crc;
        if (!isCopy || operand.Zip(remains).Count(pair => pair.First != pair.Second) > 1)
        {
            Guesses.Add((row.Key, revision));
        }

        return isCopy ? operand : remains;
    }

    private byte[] ReadDamaged(Row row)
    {
        var remains = new byte[row.ValueLength];
        try
        {
            using var file = disk.OpenRead(((ValueFile)row.Place.File).Path);
            file.Read(remains, row.Place.Offset);
        }
        catch (DiskFailureException)
        {
            // Zeros are as good a guess as any other.
        }

        return remains;
    }
}
