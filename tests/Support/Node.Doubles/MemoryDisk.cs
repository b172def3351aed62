using Kv.Node.Platform;

namespace Kv.Node.Doubles;

/// <summary>An in-memory disk that is very fast to copy, because tests create hundreds of thousands of damaged copies
/// of a directory. It counts changes, and can keep earlier content of sectors.</summary>
internal sealed class MemoryDisk : IDisk
{
    private readonly Dictionary<string, MemoryFile> _files = new(StringComparer.Ordinal);

    /// <summary>Number of writes, renames, deletions and truncations.</summary>
    public int Changes { get; set; }

    /// <summary>Keep every version of every sector.</summary>
    public bool KeepsVersions { get; init; }

    public string[] Paths => [.. _files.Keys.Order(StringComparer.Ordinal)];

    public MemoryFile this[string path] => _files.TryGetValue(DiskPath.Of(path), out var file)
        ? file
        : throw new DiskFailureException("open", path, new FileNotFoundException("no such file"));

    /// <summary>A copy that shares unchanged content.</summary>
    public MemoryDisk Copy()
    {
        var copy = new MemoryDisk();
        foreach (var (path, file) in _files)
        {
            copy._files.Add(path, file.Copy(copy));
        }

        return copy;
    }

    /// <summary>Replaces the content of a file.</summary>
    public void Put(string path, byte[] content) => _files[DiskPath.Of(path)] = new MemoryFile(this, content);

    public IDiskFile Create(string path)
    {
        path = DiskPath.Of(path);
        Changes++;
        var file = new MemoryFile(this, []);
        _files[path] = file;
        return new MemoryHandle(path, file);
    }

    public IDiskFile Open(string path) => OpenRead(path);

    public IDiskFile OpenRead(string path) => new MemoryHandle(path, this[path]);

    public void CreateDirectory(string path)
    {
    }

    public bool Exists(string path) => _files.ContainsKey(DiskPath.Of(path));

    public IReadOnlyList<string> List(string directory) =>
        [.. _files.Keys.Where(path => DiskPath.IsIn(path, directory)).Select(path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal)];

    public void Rename(string from, string to)
    {
        (from, to) = (DiskPath.Of(from), DiskPath.Of(to));
        Changes++;
        var file = this[from];
        _files.Remove(from);
        _files[to] = file;
    }

    public void Delete(string path)
    {
        path = DiskPath.Of(path);
        if (_files.Remove(path))
        {
            Changes++;
        }
    }

    public void SyncDirectory(string directory)
    {
    }

    public DiskSpace SpaceOf(string directory) => default;

    public IDisposable LockDirectory(string directory) => new Unlocked();

    private sealed class Unlocked : IDisposable
    {
        public void Dispose()
        {
        }
    }
}
