using Kv.Node.Doubles;
using Kv.Node.Platform;
using Kv.Node.Storage.Values;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Disk;

/// <summary>A member's in-memory disk, which outlives its processes. Names and contents become durable when they are
/// synced; a power failure loses or tears the rest. The disk can be full, fail to sync, and misread a bit.</summary>
internal sealed class VirtualDisk(Chance chance) : IDisk
{
    private const int NoSpace = 28;

    private readonly SortedDictionary<string, Inode> _names = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Inode> _durableNames = new(StringComparer.Ordinal);
    private readonly List<NameChange> _unsyncedNames = [];
    private readonly SortedSet<string> _directories = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _locks = new(StringComparer.Ordinal);
    private readonly HashSet<Inode> _failedFiles = [];
    private int _power;
    private int _operationsLeft = int.MaxValue;
    private Action _onCut = () => { };

    /// <summary>True if there is no space for new or longer files. New names and overwrites then also fail at times,
    /// because some file systems need space even for these.</summary>
    public bool IsFull { get; set; }

    /// <summary>The size of the volume; 0 for no limit.</summary>
    public long Size { get; init; }

    /// <summary>The space that other programs use.</summary>
    public long ForeignBytes { get; set; }

    public long UsedBytes => _names.Values.Sum(file => (long)file.Length);

    private long FreeBytes => Math.Max(0, Size - ForeignBytes - UsedBytes);

    public bool FailsSync { get; set; }

    /// <summary>Probability that a read returns a flipped bit.</summary>
    public int MisreadPermille { get; set; }

    /// <summary>True if some values are misread at every attempt, so that the member has to repair them.</summary>
    public bool HasBadValues { get; set; }

    /// <summary>True while a checker reads values, which must not affect the run.</summary>
    public bool IsObserved { get; set; }

    /// <summary>Bits flipped since <see cref="MisreadPermille"/> was set.</summary>
    public int Misreads { get; set; }

    /// <summary>Cuts the power after this number of further operations, and then calls <paramref
    /// name="onCut"/>.</summary>
    public void CutPowerAfter(int operations, Action onCut) => (_operationsLeft, _onCut) = (operations, onCut);

    /// <summary>Ends the process: closes its files and releases its locks. The operating system keeps its
    /// writes.</summary>
    public void EndProcess()
    {
        _power++;
        _locks.Clear();
        _failedFiles.Clear();
        _operationsLeft = int.MaxValue;
    }

    /// <summary>Cuts the power: ends the process, and loses all or part of the data that was not synced.</summary>
    public void CutPower()
    {
        EndProcess();
        // Names reach the disk in order.
        foreach (var change in _unsyncedNames.Take(chance.Below(_unsyncedNames.Count + 1)))
        {
            change.Apply(_durableNames);
        }

        _unsyncedNames.Clear();
        _names.Clear();
        foreach (var (path, file) in _durableNames)
        {
            _names[path] = file;
        }

        foreach (var file in _names.Values.Distinct())
        {
            file.Cut(chance);
        }
    }

    public IDiskFile Create(string path)
    {
        path = DiskPath.Of(path);
        var power = Operate();
        RequireSpace("create", path);
        var file = new Inode();
        Change(new NameChange(null, path, file));
        return new VirtualFile(this, path, file, power);
    }

    public IDiskFile Open(string path) => OpenRead(path);

    public IDiskFile OpenRead(string path)
    {
        var power = Operate();
        return _names.TryGetValue(DiskPath.Of(path), out var file)
            ? new VirtualFile(this, path, file, power)
            : throw Failure("open", path, "no such file");
    }

    public void CreateDirectory(string path)
    {
        Operate();
        _directories.Add(path);
    }

    public bool Exists(string path)
    {
        Operate();
        return _names.ContainsKey(DiskPath.Of(path));
    }

    public IReadOnlyList<string> List(string directory)
    {
        Operate();
        return [.. _names.Keys.Where(path => DiskPath.IsIn(path, directory)).Select(path => Path.GetFileName(path)!)];
    }

    public void Rename(string from, string to)
    {
        (from, to) = (DiskPath.Of(from), DiskPath.Of(to));
        Operate();
        MayRequireSpace("rename", from);
        if (!_names.TryGetValue(from, out var file))
        {
            throw Failure("rename", from, "no such file");
        }

        Change(new NameChange(from, to, file));
    }

    public void Delete(string path)
    {
        path = DiskPath.Of(path);
        Operate();
        if (_names.ContainsKey(path))
        {
            Change(new NameChange(path, null, null));
        }
    }

    public void SyncDirectory(string directory)
    {
        Operate();
        if (FailsSync)
        {
            FailsSync = false;
            throw Failure("sync directory", directory, "input/output error");
        }

        foreach (var change in _unsyncedNames.FindAll(change => change.IsIn(directory)))
        {
            change.Apply(_durableNames);
        }

        _unsyncedNames.RemoveAll(change => change.IsIn(directory));
    }

    /// <summary>Some processes are told that only a few values fit, so that they clean their files in several rounds.</summary>
    public DiskSpace SpaceOf(string directory) =>
        Size > 0 ? new(FreeBytes, Size) : _power % 3 == 1 ? new(Free: 6_000, Size: 100_000) : default;

    public long BytesIn(string directory) => UsedBytes;

    public IDisposable LockDirectory(string directory)
    {
        var power = Operate();
        return _locks.Add(directory) ? new Lock(this, directory, power) : throw new DirectoryInUseException(directory);
    }

    /// <summary>Counts an operation, and returns a number that identifies its process.</summary>
    /// <exception cref="SimulatedCrashException">The power fails during this operation.</exception>
    internal int Operate()
    {
        if (--_operationsLeft < 0)
        {
            CutPower();
            _onCut();
            throw new SimulatedCrashException();
        }

        return _power;
    }

    /// <exception cref="SimulatedCrashException">The process has ended.</exception>
    internal void RequireAlive(int power)
    {
        if (power != _power)
        {
            throw new SimulatedCrashException();
        }
    }

    internal void RequireSpace(string operation, string path, long bytes = 0)
    {
        if (IsFull || (Size > 0 && bytes > FreeBytes))
        {
            throw new DiskFailureException(operation, path, new IOException("no space left on device", NoSpace));
        }
    }

    internal void MayRequireSpace(string operation, string path)
    {
        if (IsFull && chance.Below(4) == 0)
        {
            RequireSpace(operation, path);
        }
    }

    /// <exception cref="Violation">The process repeats a failed sync, which would report lost writes as durable.</exception>
    internal void SyncOrFail(string path, Inode file)
    {
        if (_failedFiles.Contains(file))
        {
            throw new Violation("sync-repeated", $"{path} is synced again after a failure");
        }

        // The next sync is nearly always that of the log, so some processes keep the failure for a file with values.
        if (FailsSync && (_power % 3 != 2 || ValueDirectory.IsValueFile(path)))
        {
            FailsSync = false;
            _failedFiles.Add(file);
            file.FailSync(chance);
            throw Failure("sync", path, "input/output error");
        }

        file.Sync();
    }

    internal void Misread(Span<byte> bytes, Inode file, long offset, bool hasValues)
    {
        var isStuck = hasValues && HasBadValues && offset % 5 == 0;
        if (IsObserved || !(isStuck || chance.Permille(MisreadPermille)) || bytes.Length == 0)
        {
            return;
        }

        var at = chance.Below(bytes.Length);
        var place = (int)offset + at;
        if (place < file.NewestSync.From || place >= file.NewestSync.To)
        {
            bytes[at] ^= (byte)(1 << chance.Below(8));
            Misreads++;
        }
    }

    private static DiskFailureException Failure(string operation, string path, string why) =>
        new(operation, path, new IOException(why));

    private void Change(NameChange change)
    {
        change.Apply(_names);
        _unsyncedNames.Add(change);
    }

    /// <summary>A single step in the file system's journal, so that a rename is atomic.</summary>
    private sealed record NameChange(string? Removed, string? Added, Inode? File)
    {
        public bool IsIn(string directory) => DiskPath.IsIn((Added ?? Removed)!, directory);

        public void Apply(SortedDictionary<string, Inode> names)
        {
            if (Removed is not null)
            {
                names.Remove(Removed);
            }

            if (Added is not null)
            {
                names[Added] = File!;
            }
        }
    }

    private sealed class Lock(VirtualDisk disk, string directory, int power) : IDisposable
    {
        public void Dispose()
        {
            if (power == disk._power)
            {
                disk._locks.Remove(directory);
            }
        }
    }
}
