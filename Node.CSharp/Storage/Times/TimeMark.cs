using System.Buffers.Binary;

namespace Kv.Node.Storage.Times;

/// <summary>The second in which some log entries were written.</summary>
/// <param name="Second">Seconds since 1970.</param>
/// <param name="LeaderTerm">The term in which a member appended them as the leader, or one of the
/// constants.</param>
internal readonly record struct TimeMark(long Second, ulong First, ulong Last, ulong LeaderTerm)
{
    /// <summary>The member found them by reading.</summary>
    public const ulong Read = 0;

    /// <summary>They arrived during the read at the beginning of the second, and may belong to the previous
    /// one.</summary>
    public const ulong Estimated = long.MaxValue;

    public const int Bytes = 4 * sizeof(long);

    public static TimeMark Decode(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt64LittleEndian(bytes),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..]));

    public void Encode(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Second);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], First);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], Last);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[24..], LeaderTerm);
    }

    /// <summary>True if this mark continues an earlier one, or is a longer version of it.</summary>
    public bool Extends(TimeMark earlier) => (Second, LeaderTerm) == (earlier.Second, earlier.LeaderTerm)
        && (First == earlier.Last + 1 || (First == earlier.First && Last >= earlier.Last));
}
