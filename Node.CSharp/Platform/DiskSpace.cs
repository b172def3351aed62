namespace Kv.Node.Platform;

/// <summary>The free and the total bytes of a file system.</summary>
internal readonly record struct DiskSpace(long Free, long Size)
{
    public bool IsNearlyFull => Free < Size / 10;

    /// <summary>Returns the space of the file system that contains a directory, or will contain it; zeros if it is unknown.</summary>
    public static DiskSpace Of(string directory)
    {
        try
        {
            var path = NearestDirectory(directory);
            var disk = new DriveInfo(OperatingSystem.IsWindows() ? Path.GetPathRoot(path)! : path);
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
}
