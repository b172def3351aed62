using Kv.Common.Platform;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Backups;

/// <summary>Stores a backup in a directory, usually on another disk or a network share. Files are complete and durable
/// before they get their names. A directory without <see cref="BackupNames.Owner"/> accepts no other file, because it may be the
/// mount point of a share that has just disappeared.</summary>
internal sealed class DirectoryStore(string directory) : IBackupStore
{
    /// <summary>Prefix of incomplete files. <see cref="ListAsync"/> skips them.</summary>
    private const string PartPrefix = ".part-";

    /// <summary>An incomplete file of this age was left by a process that ended.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromHours(1);

    public string Address => directory;

    public Task<long?> FreeBytesAsync(CancellationToken token) => Task.FromResult<long?>(DiskSpace.Of(directory) is { Size: > 0 } space ? space.Free : null);

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        WriteAsync(name, content, replaces: true, token);

    public async Task PutVerifiedAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        await PutAsync(name, content, token);
        try
        {
            await using var stored = OpenRead(name);
            if (await BackupFiles.MatchesAsync(stored, content, token))
            {
                return;
            }
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            throw Failure("read", name, failure);
        }

        throw BackupStoreException.Changed(Address, name);
    }

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        WriteAsync(name, content, replaces: false, token);

    public async Task<byte[]?> GetAsync(string name, CancellationToken token)
    {
        try
        {
            await using var stored = OpenRead(name);
            return await BackupFiles.ReadAllAsync(stored, stored.Length, token);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            throw Failure("read", name, failure);
        }
    }

    public Task<bool> ExistsAsync(string name, CancellationToken token) => Task.FromResult(File.Exists(PathOf(name)));

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token)
    {
        var path = PathOf(folder);
        try
        {
            var names = new DirectoryInfo(path).EnumerateFileSystemInfos()
                .Where(entry => !entry.Name.StartsWith(PartPrefix, StringComparison.Ordinal))
                .Select(entry => entry is DirectoryInfo ? entry.Name + "/" : entry.Name)
                .Order(StringComparer.Ordinal);
            return Task.FromResult<IReadOnlyList<string>>([.. names]);
        }
        catch (DirectoryNotFoundException)
        {
            return Task.FromResult<IReadOnlyList<string>>([]);
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            throw Failure("list", folder, failure);
        }
    }

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token)
    {
        foreach (var name in names)
        {
            try
            {
                File.Delete(PathOf(name));
                WatchedStore.ReportProgress(token);
            }
            catch (DirectoryNotFoundException)
            {
                // Another member deleted it.
            }
            catch (Exception failure) when (IsFailure(failure))
            {
                throw Failure("delete", name, failure);
            }
        }

        foreach (var folder in names.Select(name => Path.GetDirectoryName(PathOf(name))!).Distinct())
        {
            Tidy(new DirectoryInfo(folder));
        }

        return Task.CompletedTask;
    }

    public void Dispose()
    {
    }

    /// <summary>True for missing permissions and for errors of the medium, but not for those of a share's
    /// connection, a lock or a lack of resources.</summary>
    internal static bool IsObjectFault(Exception error)
    {
        const int ioError = 5, badChecksum = 74, badStructure = 117;
        const uint windowsCrc = 0x80070017, windowsCorrupt = 0x80070570, windowsChecksum = 0x80070143;
        return error is UnauthorizedAccessException
            || (uint)error.HResult is ioError or windowsCrc or windowsCorrupt or windowsChecksum
            || (OperatingSystem.IsLinux() && error.HResult is badChecksum or badStructure);
    }

    private static bool IsFailure(Exception error) => error is IOException or UnauthorizedAccessException;

    private static void Tidy(DirectoryInfo folder)
    {
        try
        {
            foreach (var file in folder.GetFiles(PartPrefix + "*").Where(file => DateTime.UtcNow - file.LastWriteTimeUtc > AbandonedAfter))
            {
                file.Delete();
            }

            if (!folder.EnumerateFileSystemInfos().Any())
            {
                folder.Delete();
            }
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            // Another member has just deleted the folder or added a file.
        }
    }

    private async Task<bool> WriteAsync(string name, ReadOnlyMemory<byte> content, bool replaces, CancellationToken token)
    {
        var path = PathOf(name);
        var folder = Path.GetDirectoryName(path)!;
        var part = Path.Combine(folder, PartPrefix + Guid.NewGuid().ToString("N"));
        var isRenamed = false;
        try
        {
            RequireOwner(name);
            var root = NearestExisting(directory);
            PrivateFiles.CreateDirectory(folder);
            await using (var file = PrivateFiles.Open(part, FileMode.CreateNew, FileAccess.Write, FileShare.None))
            {
                await file.WriteAsync(content, token);
                DiskSync.File(file);
            }

            // After a timeout, the caller may have reused the memory of the content.
            token.ThrowIfCancellationRequested();
            RequireOwner(name);
            var exists = File.Exists(path);
            if (!replaces && exists)
            {
                File.Delete(part);
                return false;
            }

            FileInUse.Retry(() => FileInUse.Move(part, path, overwrite: replaces));
            isRenamed = true;
            // Other members may already rely on the owner. The next file syncs its directory again.
            SyncNames(path, root, deletesOnFailure: !exists && name != BackupNames.Owner);
            return true;
        }
        catch (Exception failure) when (IsFailure(failure) || failure is OperationCanceledException)
        {
            TryDelete(part);
            if (failure is OperationCanceledException or BackupStoreException)
            {
                throw;
            }

            return !replaces && !isRenamed && File.Exists(path) ? false : throw Failure("write", name, failure);
        }
    }

    private static string NearestExisting(string path) =>
        !Directory.Exists(path) && Path.GetDirectoryName(path) is { } parent ? NearestExisting(parent) : path;

    /// <summary>Syncs the name of a file, and those of its folders below a root.</summary>
    /// <param name="deletesOnFailure">Otherwise the next upload would find the file and treat it as durable.</param>
    private static void SyncNames(string path, string root, bool deletesOnFailure)
    {
        try
        {
            for (var entry = path; entry.Length > root.Length; entry = Path.GetDirectoryName(entry)!)
            {
                DiskSync.Name(entry);
            }
        }
        catch (IOException) when (deletesOnFailure)
        {
            TryDelete(path);
            throw;
        }
    }

    private void RequireOwner(string name)
    {
        if (name != BackupNames.Owner && !File.Exists(PathOf(BackupNames.Owner)))
        {
            throw BackupStoreException.Missing(directory);
        }
    }

    private static void TryDelete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            // It does not count as part of the backup.
        }
    }

    private FileStream OpenRead(string name) => new(PathOf(name), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, bufferSize: 0);

    private string PathOf(string name) => Path.Combine(directory, name.Replace('/', Path.DirectorySeparatorChar));

    private BackupStoreException Failure(string operation, string name, Exception cause) =>
        new($"cannot {operation} {PathOf(name)}: {cause.Message.ReplaceLineEndings(" ")}", cause)
        {
            IsObjectFault = IsObjectFault(cause),
        };
}
