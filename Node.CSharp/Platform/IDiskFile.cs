namespace Kv.Node.Platform;

/// <summary>An open file, read and written at explicit offsets. Every error is a <see cref="DiskFailureException"/>.</summary>
internal interface IDiskFile : IDisposable
{
    /// <summary>The path with which the file was opened.</summary>
    string Path { get; }

    long Length { get; }

    /// <summary>Whether the file can be overwritten safely and without additional disk space: it has no other hard
    /// links (backups may use them), and the file system overwrites its blocks in place.</summary>
    bool IsReusable { get; }

    /// <summary>Reads until the buffer is full or the file ends, and returns the number of bytes read.</summary>
    int Read(Span<byte> buffer, long offset);

    /// <summary>Fills the buffer only if the operating system has the data in memory, so that this never waits for the disk.</summary>
    /// <returns>False if the buffer was not filled.</returns>
    bool TryRead(Span<byte> buffer, long offset) => false;

    /// <summary>Lets the operating system read a range into memory in the background, if it supports that. Never fails.</summary>
    void Prefetch(long offset, int length)
    {
    }

    /// <summary>Writes all bytes and extends the file if necessary. They are not durable until <see cref="Sync"/>.</summary>
    void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>Extends the file to at least this length with zeros. If the file system supports it, this reserves
    /// the space, so that later writes to this range cannot run out of space.</summary>
    void Preallocate(long length);

    /// <summary>Fills a range with zeros without changing the file length or using additional space.</summary>
    void Clear(long offset, long length);

    void Truncate(long length);

    /// <summary>Makes everything written so far durable. After an error, the content of the file is undefined.</summary>
    void Sync();

    /// <summary>Frees the space of a deleted file in small steps, unless other names still refer to it. Freeing a lot
    /// of space at once would delay syncs of other files.</summary>
    void Free();
}
