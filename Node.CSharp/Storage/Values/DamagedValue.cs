using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>A value that cannot be read from its file.</summary>
/// <param name="Revision">The revision of the row, which is the same on all members.</param>
/// <param name="SubRevision">Position of the row within its transaction.</param>
internal sealed record DamagedValue(string File, long Offset, long Revision, long SubRevision, int Length, uint Crc)
{
    public bool Matches(ReadOnlySpan<byte> value) => value.Length == Length && Crc32C.Append(0, value) == Crc;
}

/// <summary>Thrown when a value is damaged and no other member has returned it.</summary>
internal sealed class DamagedValueException(DamagedValue value)
    : StorageException(
        $"the value written at revision {value.Revision} is damaged ({value.File} at offset {value.Offset}), and no other member returned "
        + "it; write the key again or restore it from a backup, and check the disk")
{
    public DamagedValue Value { get; } = value;
}
