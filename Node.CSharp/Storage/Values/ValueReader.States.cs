// Operations on whole states, and blocking ones for commands and for the start of a node.
using System.Buffers;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;

namespace Kv.Node.Storage.Values;

internal sealed partial class ValueReader
{
    /// <summary>Reads on the caller's thread and repairs nothing, so its tasks are always complete.</summary>
    public static ValueReader Local { get; } = new(threads: null, source: null, onRead: null);

    /// <summary>Reads a value with the <see cref="Local"/> reader.</summary>
    public static ReadOnlyMemory<byte> Read(Row row) =>
        row.TryGetValue(out var value) ? value : Local.ReadAsync(row, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    /// <summary>Computes <see cref="HashAsync"/> with the <see cref="Local"/> reader.</summary>
    public static ulong Hash(StoreState state) => Local.HashAsync(state).GetAwaiter().GetResult();

    /// <summary>Applies entries with the <see cref="Local"/> reader.</summary>
    /// <exception cref="DamagedValueException">A transaction depends on a lost value.</exception>
    public static StoreState Apply(StoreState state, Entry[] entries)
    {
        while (entries.Length > 0)
        {
            var batch = StoreMachine.Prepare(state, entries);
            if (batch.Values is { } values)
            {
                Local.ProvideAsync(values, skipsLost: true, CancellationToken.None).AsTask().GetAwaiter().GetResult();
            }

            (state, entries) = (Apply(batch, []), entries[batch.Entries.Length..]);
        }

        return state;
    }

    /// <summary>Applies a batch whose values have been provided.</summary>
    /// <exception cref="DamagedValueException">A transaction depends on a lost value.</exception>
    public static StoreState Apply(PreparedBatch batch, List<Outcome> outcomes)
    {
        try
        {
            return StoreMachine.Apply(batch, outcomes);
        }
        catch (MissingValueException missing)
        {
            throw Lost(missing.Row);
        }
    }

    /// <summary>Like <see cref="StoreState.StateHash"/>, but over the bytes of the values. Backups contain this hash.</summary>
    public async Task<ulong> HashAsync(StoreState state, CancellationToken token = default)
    {
        var (blocks, block, hash) = (new StateBlocks(new SnapshotWriter(state)), new ArrayBufferWriter<byte>(), new BlockHash());
        while (true)
        {
            await blocks.LoadAsync(this, token);
            block.ResetWrittenCount();
            if (!blocks.TryWrite(block))
            {
                return hash.Value;
            }

            hash.Add(block.WrittenSpan);
        }
    }
}
