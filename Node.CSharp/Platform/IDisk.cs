namespace Kv.Node.Platform;

/// <summary>The file system used by the log and snapshots. Simulated disks can lose, tear and reorder data that was
/// not synced. File names become durable only with <see cref="SyncDirectory"/>, and contents only with
/// <see cref="IDiskFile.Sync"/>. Every error is a <see cref="DiskFailureException"/>.</summary>
internal interface IDisk
{
    /// <summary>Creates an empty file for reading and writing, replacing any existing file.</summary>
    IDiskFile Create(string path);

    /// <summary>Like <see cref="Create"/>, for a file that is renamed before it is closed. On Windows, nobody else can read it until
    /// then, because a reader could prevent the rename.</summary>
    IDiskFile CreateTemporary(string path) => Create(path);

    /// <summary>Closes a file that was renamed, and opens it under its new name. No other program can claim it in between.</summary>
    IDiskFile Reopen(IDiskFile file, string path)
    {
        file.Dispose();
        return Open(path);
    }

    /// <summary>Creates or replaces a small file atomically and durably.</summary>
    void Replace(string path, string temporary, ReadOnlySpan<byte> content)
    {
        using var file = CreateTemporary(temporary);
        file.Write(content, 0);
        file.Sync();
        Rename(temporary, path);
        SyncDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>Opens an existing file for reading and writing.</summary>
    IDiskFile Open(string path);

    IDiskFile OpenRead(string path);

    /// <summary>Creates a directory and its parents durably.</summary>
    void CreateDirectory(string path);

    bool Exists(string path);

    /// <summary>Returns the names of the files in a directory in ordinal order; empty if the directory does not exist.</summary>
    IReadOnlyList<string> List(string directory);

    /// <summary>Renames a file within the same file system, replacing any existing file.</summary>
    void Rename(string from, string to);

    /// <summary>Deletes a file if it exists.</summary>
    void Delete(string path);

    /// <summary>Deletes a file if it exists; returns false immediately if another program has it open.</summary>
    bool DeleteUnlessInUse(string path)
    {
        Delete(path);
        return true;
    }

    /// <summary>Makes created, renamed and deleted names in a directory durable.</summary>
    void SyncDirectory(string directory);

    /// <inheritdoc cref="DiskSpace.Of"/>
    DiskSpace SpaceOf(string directory);

    /// <summary>Returns the size of the files in and below a directory; 0 if it is unknown.</summary>
    long BytesIn(string directory) => 0;

    /// <summary>Locks a directory for this process until the result is disposed or the process ends.</summary>
    /// <exception cref="DirectoryInUseException">Another process has locked the directory.</exception>
    IDisposable LockDirectory(string directory);
}
