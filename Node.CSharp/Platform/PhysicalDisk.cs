using System.IO.Enumeration;
using Kv.Common.Platform;

namespace Kv.Node.Platform;

/// <summary>The machine's file system.</summary>
/// <param name="syncs">False skips syncs, which risks data loss (used for tests and --unsafe-no-fsync).</param>
internal sealed class PhysicalDisk(bool syncs = true) : IDisk
{
    private const string LockFileName = ".lock";
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    /// <summary>Returns true to repeat an operation on a file that is in use; null for <see cref="FileInUse.Retry{T}"/>.</summary>
    public Func<DiskFailureException, bool>? Retries { get; init; }

    public IDiskFile Create(string path) => Access("create", path, () => CreateFile(path, Shared));

    public IDiskFile CreateTemporary(string path) => Guarded("create", path, () => CreateFile(path, Shared & ~FileShare.Read));

    public IDiskFile Reopen(IDiskFile file, string path)
    {
        // As long as the file has a writer, Windows rejects readers that would exclude writers.
        using var writer = OperatingSystem.IsWindows() ? Access("open", path, () => OpenFile(path, FileAccess.Write)) : null;
        file.Dispose();
        return Open(path);
    }

    public IDiskFile Open(string path) => Access("open", path, () => OpenFile(path, FileAccess.ReadWrite));

    public IDiskFile OpenRead(string path) => Access("open", path, () => OpenFile(path, FileAccess.Read));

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

        var paths = Directory.GetFiles(directory);
        var names = (OperatingSystem.IsWindows() ? WindowsDeletion.Sweep(paths) : paths).Select(path => Path.GetFileName(path)).ToArray();
        Array.Sort(names, StringComparer.Ordinal);
        return names;
    });

    public void Rename(string from, string to) => Access("rename", from, () =>
    {
        FileInUse.Move(from, to);
        return true;
    });

    public void Delete(string path) => Access("delete", path, () =>
    {
        DeleteFile(path);
        return true;
    });

    public bool DeleteUnlessInUse(string path) => Guarded("delete", path, () =>
    {
        try
        {
            DeleteFile(path);
            return true;
        }
        catch (IOException cause) when (FileInUse.Caused(cause))
        {
            return false;
        }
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

    public long BytesIn(string directory)
    {
        try
        {
            var below = new EnumerationOptions { RecurseSubdirectories = true };
            return new FileSystemEnumerable<long>(directory, static (ref file) => file.Length, below).Sum();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    public IDisposable LockDirectory(string directory)
    {
        var path = Path.Combine(directory, LockFileName);
        if (OperatingSystem.IsWindows())
        {
            return Access("open", path, () => TryLockOnWindows(path)) ?? throw new DirectoryInUseException(directory);
        }

        FileStream? file = null;
        try
        {
            file = PrivateFiles.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            // If root runs a command, the node's own user must still be able to lock the directory afterwards.
            _ = NativeFiles.TryTakeOwner(path, like: directory);
            // .NET also tries to lock the file, but continues without a lock if a setting or the file system prevents it.
            NativeFiles.Lock(file.SafeFileHandle);
            return file;
        }
        catch (Exception cause) when (IsFailure(cause))
        {
            file?.Dispose();
            throw cause is IOException taken && IsLocked(taken) ? new DirectoryInUseException(directory)
                : file is null ? new DiskFailureException("open", path, cause)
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

    /// <summary>Becomes the only writer of the lock file; returns null if there is another one.</summary>
    private static FileStream? TryLockOnWindows(string path)
    {
        try
        {
            return PrivateFiles.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read);
        }
        catch (IOException cause) when (FileInUse.Caused(cause) && HasWriter(path))
        {
            return null;
        }
    }

    private static bool HasWriter(string path)
    {
        try
        {
            File.OpenHandle(path, share: Shared & ~FileShare.Write).Dispose();
            return false;
        }
        catch (IOException cause) when (FileInUse.Caused(cause))
        {
            return true;
        }
    }

    /// <summary>Runs an operation on a file that another program may have open.</summary>
    private T Access<T>(string operation, string path, Func<T> action)
    {
        while (true)
        {
            try
            {
                return Guarded(operation, path, Retries is null ? () => FileInUse.Retry(action) : action);
            }
            catch (DiskFailureException failure) when (failure.IsInUse && Retries is not null)
            {
                if (!Retries(failure))
                {
                    throw;
                }
            }
        }
    }

    private static void DeleteFile(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsDeletion.Delete(path);
        }
        else
        {
            File.Delete(path);
        }
    }

    private PhysicalFile CreateFile(string path, FileShare shareOnWindows)
    {
        if (!OperatingSystem.IsWindows())
        {
            PrivateFiles.Replace(path).Dispose();
            return OpenFile(path, FileAccess.ReadWrite);
        }

        var target = PrivateFiles.Replaceable(path);
        WindowsDeletion.Delete(target);
        return new PhysicalFile(path, File.OpenHandle(target, FileMode.CreateNew, FileAccess.ReadWrite, shareOnWindows), syncs);
    }

    private PhysicalFile OpenFile(string path, FileAccess access) =>
        new(path, File.OpenHandle(path, FileMode.Open, access, Shared), syncs);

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

    /// <summary>A lock held by another process causes EAGAIN: 11 on Linux, 35 on macOS and BSD.</summary>
    private static bool IsLocked(IOException cause) => cause.HResult is 11 or 35;
}
