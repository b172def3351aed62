using System.Collections.Concurrent;
using System.Globalization;
using Kv.Core.Mvcc;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>The files with the large values of a member. The rows in memory and the snapshots on disk refer to them. Until there is
/// such a snapshot, a value is also in the log.</summary>
internal sealed class ValueDirectory
{
    private const string Suffix = ".values";

    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly ConcurrentQueue<(string Path, long Bytes)> _unused = new();

    /// <summary>The files of the previous run by number; null for those that have not been opened.</summary>
    private readonly Dictionary<long, ValueFile?> _found = [];

    /// <summary>The files that each snapshot on disk refers to.</summary>
    private readonly ConcurrentDictionary<string, IValueFile[]> _kept = new(StringComparer.Ordinal);
    private long _last;
    private long _bytes;
    private long _damaged;

    public ValueDirectory(IDisk disk, string directory, ValueOptions? options = null)
    {
        (_disk, _directory, Options) = (disk, directory, options ?? new ValueOptions());
        foreach (var name in disk.List(directory).Where(IsValueFile))
        {
            if (long.TryParse(name.AsSpan(0, name.Length - Suffix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number))
            {
                _found[number] = null;
                _last = Math.Max(_last, number);
            }
        }
    }

    public ValueOptions Options { get; }

    /// <summary>Total size of the files, including those that are unused but not yet released.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public DiskSpace Space => _disk.SpaceOf(_directory);

    /// <summary>True after a damaged value was found. <see cref="ValueFile.IsDamaged"/> names the file.</summary>
    public bool HasDamage { get; set; }

    /// <summary>Number of reads that found a damaged value.</summary>
    public long DamagedCount => Interlocked.Read(ref _damaged);

    /// <summary>True if <see cref="DeleteUnused"/> has something to do.</summary>
    public bool HasUnused => !_unused.IsEmpty || _found.Count > 0;

    /// <summary>Opens a directory without ever changing it: new values stay in memory.</summary>
    public static ValueDirectory ForReading(IDisk disk, string directory) =>
        new(disk, directory, new ValueOptions { LargeBytes = int.MaxValue });

    public static bool IsValueFile(string name) => name.EndsWith(Suffix, StringComparison.Ordinal);

    /// <summary>Creates a writer with its own files, for one thread.</summary>
    public ValueWriter NewWriter() => new(this);

    public ValueFile CreateFile()
    {
        var number = Interlocked.Increment(ref _last);
        _disk.CreateDirectory(_directory);
        return new ValueFile(this, number, _disk.Create(PathOf(number)));
    }

    /// <summary>The files of the previous run that are missing or too short. Their values are read from other members.</summary>
    public SortedSet<string> Incomplete { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns a file of the previous run that contains a value up to this offset.</summary>
    public ValueFile Find(long number, long end)
    {
        lock (_found)
        {
            var exists = _found.TryGetValue(number, out var file);
            if (file is null)
            {
                // Reads of a missing file return nothing.
                var content = (exists ? _disk : new NullDisk()).OpenRead(PathOf(number));
                _found[number] = file = new ValueFile(this, number, content, content.Length);
                OnWritten(file.Length);
            }

            if (file.Length < end)
            {
                Incomplete.Add(file.Path);
            }

            return file;
        }
    }

    /// <summary>Makes files durable that a snapshot refers to. Call this before the snapshot gets its name.</summary>
    public void Sync(IEnumerable<IValueFile> files)
    {
        foreach (var file in files.Cast<ValueFile>())
        {
            file.Sync();
        }

        // Rows may refer to files that were lost together with their directory.
        _disk.CreateDirectory(_directory);
        _disk.SyncDirectory(_directory);
    }

    /// <summary>Keeps files as long as a snapshot exists.</summary>
    public void Keep(string snapshot, IEnumerable<IValueFile> files) => _kept[snapshot] = [.. files];

    /// <summary>Called after a snapshot was deleted.</summary>
    public void Release(string snapshot) => _kept.TryRemove(snapshot, out _);

    /// <summary>Deletes the files that nothing refers to anymore. Call this only after the state was loaded and its snapshots were
    /// passed to <see cref="Keep"/>.</summary>
    public void DeleteUnused()
    {
        lock (_found)
        {
            foreach (var (number, _) in _found.Where(file => file.Value is null))
            {
                _unused.Enqueue((PathOf(number), 0));
            }

            _found.Clear();
        }

        for (var left = _unused.Count; left > 0 && _unused.TryPeek(out var unused); left--)
        {
            try
            {
                using var file = _disk.Exists(unused.Path) ? _disk.Open(unused.Path) : null;
                _disk.Delete(unused.Path);
                _unused.TryDequeue(out _);
                Interlocked.Add(ref _bytes, -unused.Bytes);
                file?.Free();
            }
            catch (DiskFailureException failure) when (failure.IsInUse)
            {
                // The other files need not wait for this one.
                _unused.Enqueue(unused);
                _unused.TryDequeue(out _);
            }
            catch (DiskFailureException failure) when (failure.IsShortage)
            {
                // The next call deletes the remaining files.
                return;
            }
        }
    }

    internal void OnWritten(long bytes) => Interlocked.Add(ref _bytes, bytes);

    internal void OnUnused(ValueFile file) => _unused.Enqueue((file.Path, file.Length));

    internal void CountDamage() => Interlocked.Increment(ref _damaged);

    private string PathOf(long number) => Path.Combine(_directory, $"{number:x16}{Suffix}");
}
