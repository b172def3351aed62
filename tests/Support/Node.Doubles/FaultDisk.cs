// An in-memory disk that loses unsynced data. A crash happens after a set number of operations. Name changes survive in
// order up to some point, as with a journaling file system. Each sector of a file may have any version that it had
// since the last sync.
using Kv.Common.Platform;
using Kv.Node.Platform;

namespace Kv.Node.Doubles;

/// <summary>The simulated process has crashed. This is not a storage error, so no code may catch it.</summary>
internal sealed class CrashException : Exception;

/// <summary>How much unsynced data survives a crash.</summary>
internal enum CrashKind
{
    /// <summary>Only the process crashed: all written data survives.</summary>
    ProcessOnly,

    /// <summary>Only synced data survives.</summary>
    NothingUnsynced,

    /// <summary>Each sector independently gets one of its versions.</summary>
    AnySectors,
}

/// <summary>Operations that a full disk refuses, which depend on the file system.</summary>
[Flags]
public enum FullFor
{
    Nothing = 0,
    Write = 1,
    Rename = 2,
    Create = 4,
    Preallocate = 8,
}

internal sealed class FaultDisk : IDisk
{
    /// <summary>ENOSPC.</summary>
    public const int NoSpace = 28;

    /// <summary>EMFILE.</summary>
    public const int TooManyOpenFiles = 24;

    private readonly Dictionary<string, FaultFile> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<string, FaultFile> _durableNames = new(StringComparer.Ordinal);
    private readonly List<Action<Dictionary<string, FaultFile>>> _pendingNames = [];
    private readonly HashSet<string> _locks = new(StringComparer.Ordinal);

    /// <summary>Operations until the crash; negative: none is planned.</summary>
    public int OperationsUntilCrash { get; set; } = -1;

    /// <summary>The next sync of a file fails once.</summary>
    public bool FailNextSync { get; set; }

    /// <summary>The next write fails once, as on a full disk.</summary>
    public bool FailNextWrite { get; set; }

    /// <summary>The next sync of a directory fails once.</summary>
    public bool FailNextDirectorySync { get; set; }

    /// <summary>The operations that currently fail for lack of space.</summary>
    public FullFor Full { get; set; }

    /// <summary>The error code for the operations in <see cref="Full"/>.</summary>
    public int FullError { get; set; } = NoSpace;

    /// <summary>Files that another program has open, as on Windows: they cannot be renamed, replaced or deleted.</summary>
    public HashSet<string> InUse { get; } = new(StringComparer.Ordinal);

    /// <summary>Called with the bytes of each read, which it may change.</summary>
    public Action<Span<byte>>? OnRead { get; set; }

    /// <summary>Called with the path before an existing file is opened.</summary>
    public Action<string>? OnOpen { get; set; }

    /// <summary>What the disk reports, independent of its files.</summary>
    public DiskSpace Space { get; set; }

    public int SyncCount { get; set; }

    public int WriteCount { get; set; }

    public IDiskFile Create(string path)
    {
        path = DiskPath.Of(path);
        Step();
        RequireSpace(FullFor.Create, path);
        RequireUnused(path);
        var file = new FaultFile(this);
        ChangeNames(names => names[path] = file);
        return new FaultHandle(this, path, file);
    }

    public IDiskFile Open(string path) => OpenRead(path);

    public IDiskFile OpenRead(string path)
    {
        Step();
        OnOpen?.Invoke(DiskPath.Of(path));
        return new FaultHandle(this, path, Find(path));
    }

    public void CreateDirectory(string path) => Step();

    public bool Exists(string path) => _names.ContainsKey(DiskPath.Of(path));

    public IReadOnlyList<string> List(string directory)
    {
        Step();
        return [.. _names.Keys
            .Where(path => DiskPath.IsIn(path, directory))
            .Select(path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal)];
    }

    public void Rename(string from, string to)
    {
        (from, to) = (DiskPath.Of(from), DiskPath.Of(to));
        Step();
        RequireSpace(FullFor.Rename, from);
        RequireUnused(from);
        RequireUnused(to);
        var file = Find(from);
        ChangeNames(names =>
        {
            names.Remove(from);
            names[to] = file;
        });
    }

    public void Delete(string path)
    {
        path = DiskPath.Of(path);
        Step();
        RequireUnused(path);
        ChangeNames(names => names.Remove(path));
    }

    public bool DeleteUnlessInUse(string path)
    {
        if (!InUse.Contains(DiskPath.Of(path)))
        {
            Delete(path);
        }

        return !Exists(path);
    }

    public void SyncDirectory(string directory)
    {
        Step();
        if (FailNextDirectorySync)
        {
            FailNextDirectorySync = false;
            throw new DiskFailureException("sync directory", directory, new IOException("failed on purpose"));
        }

        _pendingNames.ForEach(change => change(_durableNames));
        _pendingNames.Clear();
    }

    public DiskSpace SpaceOf(string directory) => Space;

    public IDisposable LockDirectory(string directory)
    {
        if (!_locks.Add(directory))
        {
            throw new DirectoryInUseException(directory);
        }

        return new Release(() => _locks.Remove(directory));
    }

    /// <summary>The disk as the next process finds it. If only the process crashed, it is this disk, and unsynced data
    /// can still be lost later.</summary>
    public FaultDisk Crash(CrashKind kind, Random random)
    {
        if (kind == CrashKind.ProcessOnly)
        {
            _locks.Clear();
            OperationsUntilCrash = -1;
            return this;
        }

        var names = new Dictionary<string, FaultFile>(_durableNames, StringComparer.Ordinal);
        if (kind == CrashKind.AnySectors)
        {
            var kept = random.Next(_pendingNames.Count + 1);
            _pendingNames.Take(kept).ToList().ForEach(change => change(names));
        }

        return Survivor(names, (file, next) => file.Crash(next, kind, random));
    }

    /// <summary>A disk with the same files, all durable.</summary>
    public FaultDisk Copy() => Survivor(_names, (file, next) => file.Copy(next));

    public byte[] Content(string path) => Find(path).Content.ToArray();

    public string[] Paths() => [.. _names.Keys.Order(StringComparer.Ordinal)];

    /// <summary>Flips bits of a byte to simulate data corruption.</summary>
    public void Flip(string path, long offset, byte mask) => Find(path).Flip(offset, mask);

    /// <summary>Durably changes the length of a file.</summary>
    public void Resize(string path, long length)
    {
        var file = Find(path);
        file.Resize(length);
        file.MakeDurable();
    }

    internal void RequireSpace(FullFor operation, string path)
    {
        if (Full.HasFlag(operation))
        {
            throw new DiskFailureException(operation.ToString(), path, new IOException("refused on purpose", FullError));
        }
    }

    /// <summary>Counts an operation, and crashes at the planned one.</summary>
    internal void Step()
    {
        if (OperationsUntilCrash == 0)
        {
            throw new CrashException();
        }

        if (OperationsUntilCrash > 0)
        {
            OperationsUntilCrash--;
        }
    }

    private static FaultDisk Survivor(
        Dictionary<string, FaultFile> names, Func<FaultFile, FaultDisk, FaultFile> convert)
    {
        var next = new FaultDisk();
        foreach (var (path, file) in names)
        {
            var survivor = convert(file, next);
            next._names[path] = survivor;
            next._durableNames[path] = survivor;
        }

        return next;
    }

    private void RequireUnused(string path)
    {
        if (InUse.Contains(path) && Exists(path))
        {
            throw new DiskFailureException("change", path, new IOException("in use on purpose", FileInUse.SharingViolation));
        }
    }

    private FaultFile Find(string path) => _names.TryGetValue(DiskPath.Of(path), out var file)
        ? file
        : throw new DiskFailureException("open", path, new FileNotFoundException("no such file"));

    private void ChangeNames(Action<Dictionary<string, FaultFile>> change)
    {
        change(_names);
        _pendingNames.Add(change);
    }

    private sealed class Release(Action action) : IDisposable
    {
        public void Dispose() => action();
    }
}
