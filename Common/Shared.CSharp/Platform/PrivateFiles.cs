namespace Kv.Common.Platform;

/// <summary>Creates files (0600) and directories (0700) that other users cannot read, because they contain all values
/// and password hashes. The mode is set when they are created: if it were changed afterwards, another process could
/// have opened them before. On Windows, they inherit the permissions of their directory.</summary>
internal static class PrivateFiles
{
    public const UnixFileMode FilePermissions = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public const UnixFileMode DirectoryPermissions = FilePermissions | UnixFileMode.UserExecute;

    /// <summary>Opens a file without a buffer. An existing file keeps its mode.</summary>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    public static FileStream Open(
        string path, FileMode mode, FileAccess access, FileShare share, UnixFileMode permissions = FilePermissions)
    {
        var options = new FileStreamOptions { Mode = mode, Access = access, Share = share, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = permissions;
        }

        return new FileStream(path, options);
    }

    /// <summary>Creates an empty file and replaces any existing one, which other processes may have open.</summary>
    /// <exception cref="IOException">The file cannot be created.</exception>
    public static FileStream Replace(string path)
    {
        var target = Replaceable(path);
        File.Delete(target);
        return Open(target, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
    }

    /// <summary>Writes a file that gets its name only when it is complete and on the disk.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static async Task<T> WriteWholeAsync<T>(string path, Func<FileStream, Task<T>> write)
    {
        var target = Replaceable(path);
        var part = $"{target}.part";
        try
        {
            T result;
            // An existing file would keep its mode.
            File.Delete(part);
            await using (var file = Open(part, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None))
            {
                result = await write(file);
                DiskSync.File(file);
            }

            FileInUse.Retry(() => FileInUse.Move(part, target));
            DiskSync.Name(target);
            return result;
        }
        catch
        {
            File.Delete(part);
            throw;
        }
    }

    /// <summary>Follows links and returns the target if it can be replaced by a new file. Without this check, root
    /// could replace /dev/null with a file and break the whole machine.</summary>
    /// <exception cref="IOException">The target is not a regular file.</exception>
    public static string Replaceable(string path)
    {
        var target = Follow(path);
        return (File.Exists(target) || Directory.Exists(target)) && !NativeFiles.IsRegular(target)
            ? throw new IOException($"{path} is a directory, pipe or device and cannot be replaced by a file")
            : target;
    }

    /// <summary>Follows all symbolic links of a path; returns other paths unchanged.</summary>
    /// <exception cref="IOException">The links form a cycle.</exception>
    public static string Follow(string path)
    {
        var file = new FileInfo(path);
        return file.LinkTarget is null ? path : file.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
    }

    /// <summary>Creates a directory and missing parents. An existing directory keeps its mode.</summary>
    /// <exception cref="IOException">The directory cannot be created.</exception>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else if (!Directory.Exists(path))
        {
            // .NET sets the permissions of the last directory only.
            if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } parent)
            {
                CreateDirectory(parent);
            }

            Directory.CreateDirectory(path, DirectoryPermissions);
        }
    }

    /// <summary>Checks, without changing anything, that a directory can be used, or created if it does not exist.</summary>
    /// <exception cref="IOException">The directory cannot be used or created. The message names the directory that
    /// causes the problem.</exception>
    public static void CheckDirectory(string path)
    {
        var existing = Path.GetFullPath(path);
        while (!Path.Exists(existing))
        {
            existing = Path.GetDirectoryName(existing) ?? throw new IOException($"{existing} does not exist");
        }

        if (!Directory.Exists(existing))
        {
            throw new IOException($"{existing} is not a directory");
        }

        if (NativeFiles.FindHindrance(existing) is { } hindrance)
        {
            throw new IOException($"cannot read and write in {existing}: {hindrance}");
        }
    }
}
