using System.Buffers;
using System.Runtime.InteropServices;
using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Values;

/// <summary>The blocks of a state, with the values from files in the gaps that the core leaves for them.</summary>
internal sealed class StateBlocks(SnapshotWriter writer)
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Queue<Range> _blocks = new();
    private readonly List<(Row Row, int Offset)> _gaps = [];

    /// <summary>Prepares the next block. If it has gaps, prepares several, so that the disk reads their values in parallel.</summary>
    public ValueTask LoadAsync(ValueReader values, CancellationToken token)
    {
        if (_blocks.Count > 0)
        {
            return default;
        }

        _bytes.ResetWrittenCount();
        _gaps.Clear();
        while (TryAddBlock() && _gaps.Count > 0 && _bytes.WrittenCount < ValueReader.SliceBytes)
        {
        }

        var bytes = MemoryMarshal.AsMemory(_bytes.WrittenMemory);
        return values.FillAsync(_gaps.ConvertAll(gap => new ValueTarget(gap.Row, bytes.Slice(gap.Offset, gap.Row.ValueLength))), token);
    }

    /// <summary>Writes the next block; false at the end. Unless it has been prepared, this uses <see cref="ValueReader.Local"/>.</summary>
    public bool TryWrite(IBufferWriter<byte> output)
    {
        LoadAsync(ValueReader.Local, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        var isBlock = _blocks.TryDequeue(out var block);
        output.Write(_bytes.WrittenSpan[block]);
        return isBlock;
    }

    private bool TryAddBlock()
    {
        var (start, firstGap) = (_bytes.WrittenCount, _gaps.Count);
        if (!writer.WriteBlock(_bytes, _gaps))
        {
            return false;
        }

        foreach (ref var gap in CollectionsMarshal.AsSpan(_gaps)[firstGap..])
        {
            gap.Offset += start;
        }

        _blocks.Enqueue(start.._bytes.WrittenCount);
        return true;
    }
}
