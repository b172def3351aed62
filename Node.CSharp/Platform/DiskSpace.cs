namespace Kv.Node.Platform;

/// <summary>The free and the total bytes of a file system.</summary>
internal readonly record struct DiskSpace(long Free, long Size)
{
    /// <summary>Returns the space of the file system that contains a directory, or will contain it; zeros if it is unknown.</summary>
    public static DiskSpace Of(string directory)
    {
        try
        {
            var path = Path.GetFullPath(directory);
            while (!Directory.Exists(path) && Path.GetDirectoryName(path) is { } parent)
            {
                path = parent;
            }

            var disk = new DriveInfo(OperatingSystem.IsWindows() ? Path.GetPathRoot(path)! : path);
            return new(disk.AvailableFreeSpace, disk.TotalSize);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return default;
        }
    }
}
