using System.Diagnostics;
using System.Globalization;
using Bench.Servers;

namespace Bench.Loads;

/// <summary>The result of a measured load: the responses, the duration, and the CPU usage.</summary>
internal sealed class Run
{
    private const int Slices = 40;

    private Run(Samples samples, long from, double seconds, TimeSpan servers, TimeSpan own, double othersShare)
    {
        (Seconds, CpuTime) = (seconds, servers);
        Latencies = samples.Sorted();
        Rates = samples.Rates(from, seconds, Slices);
        PerSecond = samples.Count / seconds;
        CpuMicroseconds = servers.TotalMicroseconds / samples.Count;
        LoadShare = own / (own + servers);
        OthersShare = othersShare;
    }

    public double Seconds { get; }

    /// <summary>The CPU time of all servers.</summary>
    public TimeSpan CpuTime { get; }

    /// <summary>The sorted latencies in milliseconds.</summary>
    public double[] Latencies { get; }

    /// <summary>The responses per second over time.</summary>
    public double[] Rates { get; }

    public double PerSecond { get; }

    /// <summary>The CPU time of all servers per response, which does not depend on the load of the machine.</summary>
    public double CpuMicroseconds { get; }

    /// <summary>The load generator's share of the CPU time that it and the servers used.</summary>
    public double LoadShare { get; }

    /// <summary>The share of the machine's CPU time that other processes or the hypervisor used.</summary>
    public double OthersShare { get; }

    public double P50 => Quantile(Latencies, 0.5);

    public double P99 => Quantile(Latencies, 0.99);

    public double P999 => Quantile(Latencies, 0.999);

    public static double Quantile(double[] sorted, double share) => sorted[(int)(share * (sorted.Length - 1))];

    /// <summary>Runs a load and measures it.</summary>
    public static Run Of(Cluster cluster, Action<Samples> load)
    {
        var samples = new Samples();
        var (machine, servers, own) = (MachineTime(), cluster.CpuTime, Environment.CpuUsage.TotalTime);
        var from = Stopwatch.GetTimestamp();
        load(samples);
        var time = Stopwatch.GetElapsedTime(from);
        (machine, servers, own) = (MachineTime() - machine, cluster.CpuTime - servers, Environment.CpuUsage.TotalTime - own);
        var others = Math.Max(0, (machine - servers - own) / (time * Environment.ProcessorCount));
        return new Run(samples, from, time.TotalSeconds, servers, own, others);
    }

    /// <summary>The CPU time of all processors so far.</summary>
    public static TimeSpan MachineTime()
    {
        // cpu, then the times in hundredths of a second: user, nice, system, idle, iowait, irq, softirq, steal.
        var fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9];
        var worked = fields.Select((field, i) => i is 3 or 4 ? 0 : long.Parse(field, CultureInfo.InvariantCulture)).Sum();
        return TimeSpan.FromMilliseconds(10 * worked);
    }
}
