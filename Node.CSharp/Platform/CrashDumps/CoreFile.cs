namespace Kv.Node.Platform.CrashDumps;

/// <summary>Edits a dump, which is a 64-bit ELF core file.</summary>
internal static class CoreFile
{
    private const int TableOffsetField = 32;
    private const int EntryCountField = 56;
    private const int EntryBytes = 56;
    private const int Loadable = 1;
    private const int ReadWrite = 6;

    /// <summary>Appends a segment of memory, and a copy of the segment table that includes it.</summary>
    public static void AddMemory(string path, long address, byte[] memory)
    {
        using var file = File.Open(path, FileMode.Open);
        using var reader = new BinaryReader(file);
        using var writer = new BinaryWriter(file);
        file.Position = EntryCountField;
        var count = reader.ReadUInt16();
        if (count + 1 >= ushort.MaxValue)
        {
            throw new IOException($"{path} has too many segments");
        }

        file.Position = TableOffsetField;
        file.Position = reader.ReadInt64();
        var table = reader.ReadBytes(count * EntryBytes);

        var memoryOffset = file.Seek(0, SeekOrigin.End);
        writer.Write(memory);
        writer.Write(table);
        writer.Write(Loadable);
        writer.Write(ReadWrite);
        writer.Write(memoryOffset);
        writer.Write(address);
        writer.Write(0L); // Physical address.
        writer.Write(memory.LongLength); // Size in the file.
        writer.Write(memory.LongLength); // Size in memory.
        writer.Write(1L); // Alignment.

        // The header changes last, so that a full disk leaves a valid dump.
        file.Position = TableOffsetField;
        writer.Write(memoryOffset + memory.Length);
        file.Position = EntryCountField;
        writer.Write((ushort)(count + 1));
    }
}
