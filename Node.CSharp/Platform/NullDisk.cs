namespace Kv.Node.Platform;

/// <summary>A disk that discards all data, for members whose data is never read.</summary>
internal sealed class NullDisk : IDisk
{
    public IDiskFile Create(string path) => new File(path);

    public IDiskFile Open(string path) => new File(path);

    public IDiskFile OpenRead(string path) => new File(path);

    public void CreateDirectory(string path)
    {
    }

    public bool Exists(string path) => false;

    public IReadOnlyList<string> List(string directory) => [];

    public void Rename(string from, string to)
    {
    }

    public void Delete(string path)
    {
    }

    public void SyncDirectory(string directory)
    {
    }

    public DiskSpace SpaceOf(string directory) => default;

    public IDisposable LockDirectory(string directory) => new File(directory);

    private sealed class File(string path) : IDiskFile
    {
        public string Path => path;

        public long Length => 0;

        public bool IsReusable => false;

        public int Read(Span<byte> buffer, long offset) => 0;

        public void Write(ReadOnlySpan<byte> bytes, long offset)
        {
        }

        public void Preallocate(long length)
        {
        }

        public void Clear(long offset, long length)
        {
        }

        public void Truncate(long length)
        {
        }

        /// <summary>Takes at least as long as a real disk, so that callers have to wait.</summary>
        public void Sync() => Thread.Sleep(1);

        public void Free()
        {
        }

        public void Dispose()
        {
        }
    }
}
