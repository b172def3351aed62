using System.Globalization;
using Kv.Core.Mvcc;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>The files with the large values of a member. The rows in memory and the snapshots on disk refer to them. Until there is
/// such a snapshot, a value is also in the log. Thread-safe.</summary>
internal sealed partial class ValueDirectory
{
    private const string Suffix = ".values";

    /// <summary>A higher number comes from a damaged snapshot or a foreign file. Following it could use up all numbers.</summary>
    private const long NumberMax = 1L << 48;

    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly TimeProvider _clock;
    private readonly SortedDictionary<long, ValueFile> _files = [];

    /// <summary>Protects the table of files and their lifetimes. Never held while waiting for the disk.</summary>
    private readonly Lock _lock = new();

    /// <summary>Held while the list is written.</summary>
    private readonly Lock _listing = new();
    private ValueList _listed;
    private long _last;
    private long _damaged;

    public ValueDirectory(IDisk disk, string directory, ValueOptions? options = null, TimeProvider? clock = null)
    {
        (_disk, _directory, Options, _clock) = (disk, directory, options ?? new ValueOptions(), clock ?? TimeProvider.System);
        _pins = new ValuePins(_clock);
        var list = ValueList.Read(disk, ListPath);
        (_listed, IsListDamaged) = (list ?? ValueList.Empty, list is null);
        _last = _listed.LastNumber;
        foreach (var (number, isDamaged) in _listed.Files)
        {
            Register(number).IsDamaged = isDamaged;
        }

        // Older releases do not list their files.
        foreach (var name in disk.List(directory).Where(IsValueFile))
        {
            if (long.TryParse(name.AsSpan(0, name.Length - Suffix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number))
            {
                Register(number);
            }
        }
    }

    public ValueOptions Options { get; }

    public string ListPath => _directory + ".list";

    /// <summary>True until <see cref="SaveList"/> has replaced a damaged list.</summary>
    public bool IsListDamaged { get; private set; }

    /// <summary>All files by number, including missing and retired ones.</summary>
    public ValueFile[] Files
    {
        get
        {
            lock (_lock)
            {
                return [.. _files.Values];
            }
        }
    }

    /// <summary>Total size of the files, including unused space.</summary>
    public long Bytes => Files.Sum(file => file.Length);

    public DiskSpace Space => _disk.SpaceOf(_directory);

    /// <summary>Number of reads that found a damaged value.</summary>
    public long DamagedCount => Interlocked.Read(ref _damaged);

    /// <summary>Opens a directory without ever changing it: new values stay in memory.</summary>
    public static ValueDirectory ForReading(IDisk disk, string directory) =>
        new(disk, directory, new ValueOptions { LargeBytes = int.MaxValue });

    public static bool IsValueFile(string name) => name.EndsWith(Suffix, StringComparison.Ordinal);

    /// <summary>Creates a writer with its own files, for one thread.</summary>
    public ValueWriter NewWriter() => new(this);

    /// <summary>Creates a file that stays at least until <see cref="Settle"/>. Its number is durable first, so it is never reused.</summary>
    public ValueFile CreateFile()
    {
        ValueFile file;
        lock (_lock)
        {
            file = Register(++_last);
            file.IsNew = true;
        }

        try
        {
            _disk.CreateDirectory(_directory);
            SaveList();
            file.Create(_disk);
            return file;
        }
        catch (DiskFailureException)
        {
            Settle([file]);
            throw;
        }
    }

    /// <summary>Keeps new files from getting these numbers.</summary>
    public void Reserve(IEnumerable<long> numbers)
    {
        foreach (var number in numbers)
        {
            Register(number);
        }
    }

    /// <summary>Returns a file of the previous run that should contain a value up to this offset. Only for the start.</summary>
    public ValueFile Find(long number, long end)
    {
        var file = Register(number);
        if (!file.IsOpen && !file.IsIncomplete && _disk.Exists(file.Path))
        {
            file.Open(_disk);
        }

        file.IsIncomplete |= !file.IsOpen || file.Length < end;
        return file;
    }

    /// <summary>Marks and returns the files that another program has deleted or truncated. Not during <see cref="DeleteUnused"/>.</summary>
    public ValueFile[] FindShrunk()
    {
        var shrunk = Array.FindAll(Files, file => !file.IsIncomplete && !file.IsDeleted && file.HasShrunk(_disk));
        Array.ForEach(shrunk, file => file.IsIncomplete = true);
        return shrunk;
    }

    /// <summary>Reads a value on the caller's thread, for background tasks. Returns null if it is damaged or its file was deleted.</summary>
    public byte[]? TryLoad(Row row)
    {
        var (place, value) = (row.Place, GC.AllocateUninitializedArray<byte>(row.ValueLength));
        bool TryRead() => ((ValueFile)place.File).TryRead(place.Offset, place.Crc, value, waits: true);
        // A second attempt helps against errors on the way from the disk.
        if (TryRead() || TryRead())
        {
            return value;
        }

        OnDamaged(row);
        return null;
    }

    /// <summary>Marks the file of a value that cannot be read.</summary>
    public void OnDamaged(Row row)
    {
        if (row.Place.File is ValueFile { IsDeleted: false } file)
        {
            Interlocked.Increment(ref _damaged);
            // A missing file may be copied back, so the list does not mark it.
            file.IsDamaged |= !file.IsIncomplete;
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

    /// <summary>Writes the list of files if it has changed.</summary>
    public void SaveList()
    {
        lock (_listing)
        {
            var files = Array.ConvertAll(Files, file => (file.Number, file.IsDamaged));
            var list = new ValueList(Volatile.Read(ref _last), files);
            if (IsListDamaged || list.LastNumber != _listed.LastNumber || !files.SequenceEqual(_listed.Files))
            {
                list.Write(_disk, ListPath);
                (_listed, IsListDamaged) = (list, false);
            }
        }
    }

    public void Close() => Array.ForEach(Files, file => file.Close());

    private ValueFile Register(long number)
    {
        lock (_lock)
        {
            if (!_files.TryGetValue(number, out var file))
            {
                _files[number] = file = new ValueFile(number, Path.Combine(_directory, $"{number:x16}{Suffix}"));
                _last = number < NumberMax ? Math.Max(_last, number) : _last;
            }

            return file;
        }
    }
}
