using System.Runtime.InteropServices;

namespace Kv.Node.Platform;

/// <summary>The free and the total bytes of a file system.</summary>
internal readonly partial record struct DiskSpace(long Free, long Size)
{
    /// <summary>No node fits on a file system that reports less, so that size cannot be true.</summary>
    public const long SizeMin = 1 << 20;

    public bool IsNearlyFull => Free < Size / 10;

    /// <summary>Limits a size to a fraction of the file system, if that is known.</summary>
    public long Limit(long bytes, int fraction) => Size < SizeMin ? bytes : Math.Min(bytes, Size / fraction);

    /// <summary>Returns the space of the file system that contains a directory, or will contain it; zeros if it is unknown.</summary>
    public static DiskSpace Of(string directory)
    {
        try
        {
            var path = NearestDirectory(directory);
            if (OperatingSystem.IsWindows())
            {
                // DriveInfo supports neither shares nor volumes that are mounted in a folder.
                return GetDiskFreeSpace(path.TrimEnd('\\') + '\\', out var free, out var size, out _) != 0 ? new(free, size) : default;
            }

            var disk = new DriveInfo(path);
            return new(disk.AvailableFreeSpace, disk.TotalSize);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return default;
        }
    }

    /// <summary>Returns the path if it is a directory, otherwise its nearest parent that exists.</summary>
    /// <exception cref="DirectoryNotFoundException">The drive does not exist.</exception>
    public static string NearestDirectory(string path)
    {
        var directory = Path.GetFullPath(path);
        while (!Directory.Exists(directory))
        {
            directory = Path.GetDirectoryName(directory) ?? throw new DirectoryNotFoundException($"{path}: the drive does not exist");
        }

        return directory;
    }

    [LibraryImport("kernel32", EntryPoint = "GetDiskFreeSpaceExW", StringMarshalling = StringMarshalling.Utf16)]
    private static partial int GetDiskFreeSpace(string directory, out long available, out long size, out long free);
}
