using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Doubles;

/// <summary>A file with values that the operating system has not cached. Records its reads.</summary>
internal sealed class StubValueFile : IReadableFile
{
    private readonly List<byte> _content = [];

    public List<string> Calls { get; } = [];

    public long Number => 1;

    public string Path => "stub.values";

    public bool IsDeleted { get; set; }

    public bool IsDamaged { get; set; }

    /// <summary>Moves all values of a state into this file.</summary>
    public StoreState MoveFrom(StoreState state) => StoreMachine.MoveValues(state, [.. state.RowsAfter(null).Where(row => !row.IsTombstone).Select(row =>
    {
        var value = ValueReader.Read(row).Span;
        _content.AddRange(value);
        return row.MovedTo(new DiskValue(this, _content.Count - value.Length, Crc32C.Append(0, value)));
    })]);

    public void Prefetch(long offset, int length) => Calls.Add($"prefetch {offset}");

    public bool TryRead(long offset, uint crc, Span<byte> into, bool waits)
    {
        if (!waits || IsDeleted || IsDamaged)
        {
            return false;
        }

        Calls.Add($"read {offset}");
        _content.GetRange((int)offset, into.Length).CopyTo(into);
        return true;
    }
}
