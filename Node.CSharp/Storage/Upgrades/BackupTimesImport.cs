using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Times;

namespace Kv.Node.Storage.Upgrades;

/// <summary>Moves the times of log entries into the <see cref="TimesFile"/>. Releases before 0.5.0 kept them
/// in a separate file.</summary>
internal static class BackupTimesImport
{
    private const int RecordBytes = TimeMark.Bytes + sizeof(uint);

    public static void Run(IDisk disk, NodeOptions options, ulong clusterId)
    {
        var path = Path.Combine(DataDirectory.Own(options), "backup-times");
        if (!disk.Exists(path))
        {
            return;
        }

        using (var times = TimesFile.Open(disk, DataDirectory.Times(options), clusterId))
        {
            // An interrupted import may have stored some of the marks.
            times.Append([], [.. Read(disk, path).Except(times.Marks)]);
            times.Sync();
        }

        disk.Delete(path);
    }

    private static IEnumerable<TimeMark> Read(IDisk disk, string path)
    {
        using var file = disk.OpenRead(path);
        var bytes = new byte[Math.Min(file.Length / RecordBytes, TimeIndex.SecondsMax) * RecordBytes];
        file.Read(bytes, 0);
        return from record in bytes.Chunk(RecordBytes)
               where TimesFile.IsIntact(record)
               select TimeMark.Decode(record);
    }
}
