using System.Runtime.InteropServices;
using Kv.Node.Platform;
using Microsoft.Win32.SafeHandles;

namespace Kv.Node.Net;

/// <summary>Reserves file descriptors that the node needs to keep working: for the log, snapshots, connections between members,
/// and assemblies that are loaded on first use. A process that fails to load an assembly never recovers from it, and may end with
/// "Out of memory". Linux only.</summary>
internal sealed partial class DescriptorReserve
{
    /// <summary>The same number as in etcd.</summary>
    private const int OfClientPorts = 150;

    private readonly long _usedMax;

    /// <param name="isInternal">True if the port serves members or monitoring, which must be able to connect even when clients
    /// have used up their share.</param>
    /// <param name="limit">The process's limit for open files.</param>
    /// <param name="used">The number of descriptors that are already open.</param>
    public DescriptorReserve(bool isInternal, long limit, long used)
    {
        // If the limit is low, clients get half of the remaining descriptors.
        var reserved = Math.Min(OfClientPorts, (limit - used) / 2);
        _usedMax = limit - (isInternal ? reserved / 2 : reserved);
        Shortage = $"{_usedMax} of {limit} file descriptors are in use, and the rest are reserved for the node; raise the limit for open files "
            + "(LimitNOFILE in the service's unit, or ulimit -n)";
    }

    /// <summary>The reason to log when a connection has to wait.</summary>
    public string Shortage { get; }

    /// <summary>Creates the reserve for a port that is about to open.</summary>
    public static DescriptorReserve Create(bool isInternal)
    {
        // Any file works, but a container may have no /dev/null.
        using var probe = File.OpenHandle(Environment.ProcessPath!);
        return new DescriptorReserve(
            isInternal, (long)Math.Min(ProcessLimits.Read("Max open files") ?? int.MaxValue, int.MaxValue), probe.DangerousGetHandle());
    }

    /// <summary>True if another connection would leave the reserve free. The system always assigns the lowest free descriptor, so
    /// its number shows how many are in use.</summary>
    /// <param name="any">Any open descriptor.</param>
    public bool HasSpace(SafeHandle any)
    {
        using var next = Duplicate(any);
        return !next.IsInvalid && next.DangerousGetHandle() < _usedMax;
    }

    [LibraryImport("libc", EntryPoint = "dup")]
    private static partial SafeFileHandle Duplicate(SafeHandle descriptor);
}
