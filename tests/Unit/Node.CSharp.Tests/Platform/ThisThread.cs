using System.Runtime.InteropServices;
using Xunit;

namespace Kv.Node.Tests.Platform;

/// <summary>Reads the kernel's scheduling attributes of the calling thread.</summary>
internal static partial class ThisThread
{
    /// <summary>SCHED_BATCH, which every user may select.</summary>
    public const int BatchPolicy = 3;

    /// <summary>The nice value: 0 is normal, 19 the lowest priority.</summary>
    public static long Niceness() => Status(19);

    /// <summary>The scheduling policy; 0 is normal.</summary>
    public static long Policy() => Status(41);

    public static void SetBatchPolicy()
    {
        var priority = 0;
        Assert.Equal(0, SetScheduler(0, BatchPolicy, in priority));
    }

    /// <summary>The time slice in nanoseconds; 0 if the kernel does not report it.</summary>
    public static long Slice() =>
        long.Parse(File.ReadLines("/proc/thread-self/sched")
            .FirstOrDefault(line => line.StartsWith("se.slice", StringComparison.Ordinal), "none: 0").Split(':')[1]);

    /// <summary>Returns a field of proc_pid_stat(5). The second field is the name in parentheses, which may contain
    /// spaces.</summary>
    private static long Status(int field) =>
        long.Parse(File.ReadAllText("/proc/thread-self/stat").Split(") ")[^1].Split(' ')[field - 3]);

    [LibraryImport("libc", EntryPoint = "sched_setscheduler")]
    private static partial int SetScheduler(int thread, int policy, in int priority);
}
