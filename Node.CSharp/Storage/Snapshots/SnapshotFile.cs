using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Snapshots;

internal static class SnapshotFile
{
    /// <summary>Returns the numbers of the files with values that a snapshot refers to, without verifying the snapshot; none if its
    /// last frame is missing. Reads them twice, because a file that a misread hides could be deleted.</summary>
    public static long[] ReadValueFiles(IDiskFile file) => [.. ReadValueFilesOnce(file).Union(ReadValueFilesOnce(file))];

    private static long[] ReadValueFilesOnce(IDiskFile file)
    {
        Span<byte> preamble = stackalloc byte[SnapshotFormat.PreambleBytes];
        file.Read(preamble, 0);
        // The end of the last frame: the numbers, how many there are, and the two numbers about blocks.
        Span<byte> count = stackalloc byte[sizeof(long)];
        var end = file.Length - 3 * sizeof(long);
        if (BinaryPrimitives.ReadUInt32LittleEndian(preamble[SnapshotFormat.Magic.Length..]) != SnapshotFormat.VersionWithFiles || end < 0)
        {
            return [];
        }

        file.Read(count, end);
        var listBytes = Math.Clamp(BinaryPrimitives.ReadInt64LittleEndian(count), 0, end) * sizeof(long);
        if (!IsLastFrame(file, end - listBytes - SnapshotFormat.FrameHeadBytes))
        {
            return [];
        }

        var numbers = new long[listBytes / sizeof(long)];
        file.Read(MemoryMarshal.AsBytes(numbers.AsSpan()), end - listBytes);
        return numbers;
    }

    private static bool IsLastFrame(IDiskFile file, long offset)
    {
        Span<byte> head = stackalloc byte[SnapshotFormat.FrameHeadBytes];
        return offset >= SnapshotFormat.PreambleBytes
            && file.Read(head, offset) == head.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(head[4..]) == file.Length - offset - head.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(head[8..]) == (uint)FrameKind.End;
    }

    /// <summary>Returns true if a file starts like a snapshot of this format. etcd files can have the same names.</summary>
    public static bool HasMagic(IDisk disk, string path)
    {
        using var file = disk.OpenRead(path);
        Span<byte> head = stackalloc byte[SnapshotFormat.Magic.Length];
        return file.Read(head, 0) == head.Length && head.SequenceEqual(SnapshotFormat.Magic);
    }

    /// <summary>Reads a whole snapshot and returns its length.</summary>
    /// <exception cref="DamagedSnapshotException">The file is not exactly one undamaged snapshot.</exception>
    public static long Read(IDiskFile file, SnapshotDecoder decoder)
    {
        long offset = 0;
        try
        {
            while (!decoder.IsComplete)
            {
                var wanted = decoder.Wanted.Span;
                if (file.Read(wanted, offset) != wanted.Length)
                {
                    throw new InvalidDataException("the file ends early");
                }

                offset += wanted.Length;
                decoder.Advance();
            }
        }
        catch (InvalidDataException damage)
        {
            throw new DamagedSnapshotException(file.Path, decoder.FrameOffset, damage.Message);
        }

        return offset == file.Length
            ? offset
            : throw new DamagedSnapshotException(file.Path, offset, "unexpected bytes after the end");
    }
}
