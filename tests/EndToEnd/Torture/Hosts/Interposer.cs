using System.IO.MemoryMappedFiles;
using Harness;

namespace Torture.Hosts;

/// <summary>Compiles interposer.c, and controls it in one node through a shared file. The file also counts the faults that really
/// reached the node, since a fault without effect tests nothing.</summary>
internal sealed class Interposer : IDisposable
{
    private const int FieldBytes = sizeof(long);

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _orders;

    /// <param name="library">The library from <see cref="BuildAsync"/>.</param>
    /// <param name="file">The shared file.</param>
    public Interposer(string library, string file)
    {
        _file = MemoryMappedFile.CreateFromFile(file, FileMode.Create, null, 11 * FieldBytes);
        _orders = _file.CreateViewAccessor();
        Environment = new Dictionary<string, string> { ["LD_PRELOAD"] = library, ["TORTURE_ORDERS"] = file };
    }

    /// <summary>The environment variables for the node.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; }

    /// <summary>The error of the wall clock.</summary>
    public TimeSpan ClockOffset { set => Write(0, Nanoseconds(value)); }

    /// <summary>The additional duration of every sync, and of every read of a file with values.</summary>
    public TimeSpan DiskDelay { set => Write(1, Nanoseconds(value)); }

    /// <summary>The number of syncs that will fail next.</summary>
    public int SyncsToFail { set => Write(2, value); }

    /// <summary>The number of delayed syncs.</summary>
    public long SyncsDelayed => _orders.ReadInt64(3 * FieldBytes);

    /// <summary>The number of failed syncs.</summary>
    public long SyncsFailed => _orders.ReadInt64(4 * FieldBytes);

    /// <summary>The number of times that a wrong time was returned.</summary>
    public long WrongTimes => _orders.ReadInt64(5 * FieldBytes);

    /// <summary>The share of the reads of files with values that fail or return a wrong bit.</summary>
    public int MisreadPercent { set => Write(6, value); }

    /// <summary>The number of such reads.</summary>
    public long Misreads => _orders.ReadInt64(7 * FieldBytes);

    /// <summary>The number of delayed reads.</summary>
    public long ReadsDelayed => _orders.ReadInt64(8 * FieldBytes);

    /// <summary>The number of syncs that <see cref="HangSyncsAsync"/> has blocked.</summary>
    public long SyncsHung => _orders.ReadInt64(10 * FieldBytes);

    /// <summary>Blocks all syncs while an action runs.</summary>
    public async Task HangSyncsAsync(Func<Task> during)
    {
        Write(9, 1);
        try
        {
            await during();
        }
        finally
        {
            Write(9, 0);
        }
    }

    /// <summary>Compiles the library.</summary>
    public static async Task<string> BuildAsync(string directory)
    {
        var library = Path.Combine(directory, "interposer.so");
        await Command.RunAsync(
            "/usr/bin/gcc", "-shared", "-fPIC", "-O1", "-Wall", "-Werror", "-o", library,
            Path.Combine(AppContext.BaseDirectory, "Hosts/interposer.c"), "-ldl");
        return library;
    }

    public void Dispose()
    {
        _orders.Dispose();
        _file.Dispose();
    }

    private static long Nanoseconds(TimeSpan time) => time.Ticks * TimeSpan.NanosecondsPerTick;

    private void Write(int field, long value) => _orders.Write(field * FieldBytes, value);
}
