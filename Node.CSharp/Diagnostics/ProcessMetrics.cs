using System.Diagnostics;
using System.Globalization;
using Kv.Node.Platform;
using Prometheus;

namespace Kv.Node.Diagnostics;

/// <summary>The <c>process_*</c> metrics, which every Go server exports and dashboards expect. The values come from /proc on
/// Linux, and from .NET on other systems.</summary>
internal sealed class ProcessMetrics
{
    private readonly Counter _cpuSeconds;
    private readonly Gauge _residentBytes;
    private readonly Gauge _virtualBytes;
    private readonly Gauge _virtualBytesMax;
    private readonly Gauge _heapBytes;
    private readonly Counter _receivedBytes;
    private readonly Counter _sentBytes;
    private readonly Gauge _openFiles;
    private readonly Gauge _maxFiles;
    private readonly Gauge _openFilesOfEtcd;
    private readonly Gauge _maxFilesOfEtcd;

    public ProcessMetrics(MetricFactory factory)
    {
        _cpuSeconds = factory.CreateCounter("process_cpu_seconds_total", "User and system processor time, in seconds.");
        _residentBytes = factory.CreateGauge("process_resident_memory_bytes", "Resident memory, in bytes.");
        _virtualBytes = factory.CreateGauge("process_virtual_memory_bytes", "Virtual memory, in bytes.");
        _virtualBytesMax = factory.CreateGauge("process_virtual_memory_max_bytes", "Maximum virtual memory, in bytes.");
        _receivedBytes = factory.CreateCounter(
            "process_network_receive_bytes_total", "Bytes received over the network by all processes in this container.");
        _sentBytes = factory.CreateCounter(
            "process_network_transmit_bytes_total", "Bytes sent over the network by all processes in this container.");
        _heapBytes = factory.CreateGauge("process_heap_bytes", "Managed heap after the last garbage collection, in bytes.");
        _openFiles = factory.CreateGauge("process_open_fds", "Open file descriptors.");
        _maxFiles = factory.CreateGauge("process_max_fds", "Maximum number of open file descriptors.");
        _openFilesOfEtcd = factory.CreateGauge("os_fd_used", "Open file descriptors.");
        _maxFilesOfEtcd = factory.CreateGauge("os_fd_limit", "Maximum number of open file descriptors.");
        using var process = Process.GetCurrentProcess();
        var start = new DateTimeOffset(process.StartTime.ToUniversalTime());
        factory.CreateGauge("process_start_time_seconds", "Start time of the process, in seconds since the epoch.")
            .Set(start.ToUnixTimeMilliseconds() / 1000.0);
    }

    public void Refresh()
    {
        using var process = Process.GetCurrentProcess();
        _cpuSeconds.IncTo(process.TotalProcessorTime.TotalSeconds);
        _residentBytes.Set(process.WorkingSet64);
        _virtualBytes.Set(process.VirtualMemorySize64);
        _heapBytes.Set(GC.GetGCMemoryInfo().HeapSizeBytes);
        var open = OpenFiles(process);
        var max = Limit("Max open files");
        _virtualBytesMax.Set(Limit("Max address space"));
        CountTraffic();
        _openFiles.Set(open);
        _openFilesOfEtcd.Set(open);
        _maxFiles.Set(max);
        _maxFilesOfEtcd.Set(max);
    }

    private static int OpenFiles(Process process) =>
        OperatingSystem.IsLinux() ? Directory.GetFileSystemEntries("/proc/self/fd").Length : process.HandleCount;

    // Parses two lines of /proc/self/net/netstat: "IpExt: InNoRoutes … InOctets OutOctets …" and "IpExt: 0 … 1024 512 …".
    private void CountTraffic()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        var lines = File.ReadLines("/proc/self/net/netstat")
            .Where(line => line.StartsWith("IpExt:", StringComparison.Ordinal))
            .Select(line => line.Split(' '))
            .ToArray();
        if (lines is [var names, var values])
        {
            _receivedBytes.IncTo(Value("InOctets"));
            _sentBytes.IncTo(Value("OutOctets"));
        }

        double Value(string name) => Array.IndexOf(names, name) is > 0 and var at && at < values.Length
            ? double.Parse(values[at], CultureInfo.InvariantCulture)
            : 0;
    }

    private static double Limit(string label) => OperatingSystem.IsLinux() ? ProcessLimits.Read(label) ?? 0 : 0;
}
