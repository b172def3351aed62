using System.Runtime.InteropServices;

namespace Kv.Node.Platform.Threads;

/// <summary>Controls how soon a thread gets CPU time when processors are busy. No thread may have a lower priority than the others:
/// a garbage collection waits for all of them, and so does everyone who needs one of their locks.</summary>
internal static partial class ThreadUrgency
{
    /// <summary>PRIO_PROCESS, which on Linux also applies to single threads.</summary>
    private const int WhichProcess = 0;

    /// <summary>Time slice in nanoseconds. The kernel's default is a few milliseconds.</summary>
    private const ulong ShortSlice = 100_000;

    /// <summary>SCHED_OTHER.</summary>
    private const int NormalPolicy = 0;

    /// <summary>Lets the calling thread run sooner after it wakes, without giving it more CPU time in total. Intended
    /// for threads with short work. Requires Linux 6.12 or later and has no effect elsewhere. A scheduling policy set
    /// by the operator (chrt) is kept.</summary>
    public static void Raise()
    {
        if (OperatingSystem.IsLinux() && GetPolicy(0) == NormalPolicy && SetAttributesNumber is { } number)
        {
            var attributes = new SchedulingAttributes
            {
                Size = (uint)Marshal.SizeOf<SchedulingAttributes>(),
                Policy = NormalPolicy,
                Niceness = GetPriority(WhichProcess, 0),
                Runtime = ShortSlice,
            };
            _ = SystemCall(number, 0, in attributes, 0);
        }
    }

    /// <summary>The system call number of sched_setattr, for which older C libraries have no function.</summary>
    private static long? SetAttributesNumber => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 314,
        Architecture.Arm64 => 274,
        _ => null,
    };

    [LibraryImport("libc", EntryPoint = "getpriority")]
    private static partial int GetPriority(int which, uint who);

    [LibraryImport("libc", EntryPoint = "sched_getscheduler")]
    private static partial int GetPolicy(int thread);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial long SystemCall(long number, long thread, in SchedulingAttributes attributes, long flags);

    /// <summary>Linux's struct sched_attr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct SchedulingAttributes
    {
        public uint Size;
        public uint Policy;
        public ulong Flags;
        public int Niceness;
        public uint Priority;
        public ulong Runtime;
        public ulong Deadline;
        public ulong Period;
    }
}
