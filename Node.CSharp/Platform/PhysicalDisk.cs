namespace Kv.Node.Platform;

/// <summary>The machine's file system.</summary>
/// <param name="syncs">False skips syncs, which risks data loss (used for tests and --unsafe-no-fsync).</param>
internal sealed class PhysicalDisk(bool syncs = true) : IDisk
{
    private const string LockFileName = ".lock";

    public IDiskFile Create(string path) => Guarded("create", path, () =>
    {
        PrivateFiles.Replace(path).Dispose();
        return OpenFile(path, FileAccess.ReadWrite);
    });

    public IDiskFile Open(string path) => Guarded("open", path, () => OpenFile(path, FileAccess.ReadWrite));

    public IDiskFile OpenRead(string path) => Guarded("open", path, () => OpenFile(path, FileAccess.Read));

    public void CreateDirectory(string path) => Guarded("create directory", path, () =>
    {
        CreateWithParents(Path.GetFullPath(path));
        return true;
    });

    public bool Exists(string path) => File.Exists(path);

    public IReadOnlyList<string> List(string directory) => Guarded("list", directory, () =>
    {
        if (!Directory.Exists(directory))
        {
            return [];
        }

        var names = Directory.GetFiles(directory).Select(path => Path.GetFileName(path)).ToArray();
        Array.Sort(names, StringComparer.Ordinal);
        return names;
    });

    public void Rename(string from, string to) => Guarded("rename", from, () =>
    {
        File.Move(from, to, overwrite: true);
        return true;
    });

    public void Delete(string path) => Guarded("delete", path, () =>
    {
        File.Delete(path);
        return true;
    });

    public void SyncDirectory(string directory) => Guarded("sync directory", directory, () =>
    {
        if (syncs)
        {
            DiskSync.Directory(directory);
        }

        return true;
    });

    public DiskSpace SpaceOf(string directory) => DiskSpace.Of(directory);

    public IDisposable LockDirectory(string directory)
    {
        FileStream? file = null;
        try
        {
            var path = Path.Combine(directory, LockFileName);
            file = PrivateFiles.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            // If root runs a command, the node's own user must still be able to lock the directory afterwards.
            _ = NativeFiles.TryTakeOwner(path, like: directory);
            if (!OperatingSystem.IsWindows())
            {
                // .NET also tries to lock the file, but continues without a lock if a setting or the file system prevents it.
                NativeFiles.Lock(file.SafeFileHandle);
            }

            return file;
        }
        catch (Exception cause) when (IsFailure(cause))
        {
            file?.Dispose();
            throw cause is IOException taken && IsSharingViolation(taken) ? new DirectoryInUseException(directory)
                : file is null ? new DiskFailureException("open", Path.Combine(directory, LockFileName), cause)
                : new DiskFailureException("lock", directory, new IOException(
                    $"{cause.Message}; without a lock, a second node could destroy the data, so it must be on a file "
                    + "system that supports locks (on NFS, with its lock service)"));
        }
    }

    /// <summary>Returns true for file system errors, as opposed to bugs.</summary>
    internal static bool IsFailure(Exception cause) => cause is IOException or UnauthorizedAccessException;

    /// <summary>Runs a file operation and adds its name to any error.</summary>
    internal static T Guarded<T>(string operation, string path, Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception cause) when (IsFailure(cause))
        {
            throw new DiskFailureException(operation, path, cause);
        }
    }

    private PhysicalFile OpenFile(string path, FileAccess access) =>
        new(path, File.OpenHandle(path, FileMode.Open, access, FileShare.ReadWrite | FileShare.Delete), syncs);

    private static void CreateWithParents(string path)
    {
        var parent = Path.GetDirectoryName(path);
        if (Directory.Exists(path) || parent is null)
        {
            return;
        }

        CreateWithParents(parent);
        PrivateFiles.CreateDirectory(path);
        DiskSync.Directory(parent);
    }

    /// <summary>A lock held by another process causes a sharing violation on Windows and EAGAIN elsewhere (11 on
    /// Linux, 35 on macOS and BSD).</summary>
    private static bool IsSharingViolation(IOException cause) =>
        cause.HResult is unchecked((int)0x80070020) or 11 or 35;
}
