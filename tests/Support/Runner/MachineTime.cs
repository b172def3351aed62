using System.Globalization;
using System.Runtime.InteropServices;

namespace Runner;

/// <summary>Measures the CPU time of the whole machine. That of a job's process would omit compiler servers
/// and detached nodes.</summary>
internal static class MachineTime
{
    private const double TicksPerSecond = 100;
    private const int HostCpuLoadInfo = 3;

    /// <summary>Returns the seconds that all cores have been busy since the machine started.</summary>
    public static double BusySeconds()
    {
        if (OperatingSystem.IsWindows())
        {
            // The kernel's time includes the idle time.
            return GetSystemTimes(out var idle, out var kernel, out var user)
                ? TimeSpan.FromTicks(kernel + user - idle).TotalSeconds
                : double.NaN;
        }

        if (OperatingSystem.IsMacOS())
        {
            // User, system, idle and nice.
            var load = new uint[4];
            var count = load.Length;
            return host_statistics(mach_host_self(), HostCpuLoadInfo, load, ref count) == 0
                ? ((double)load[0] + load[1] + load[3]) / TicksPerSecond
                : double.NaN;
        }

        // User, nice, system, idle, waiting for I/O, and two kinds of interrupts.
        var fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ticks = Array.ConvertAll(fields[1..8], field => long.Parse(field, CultureInfo.InvariantCulture));
        return (ticks.Sum() - ticks[3] - ticks[4]) / TicksPerSecond;
    }

    [DllImport("kernel32")]
    private static extern bool GetSystemTimes(out long idle, out long kernel, out long user);

    [DllImport("libc")]
    private static extern uint mach_host_self();

    [DllImport("libc")]
    private static extern int host_statistics(uint host, int flavor, [Out] uint[] info, ref int count);
}
