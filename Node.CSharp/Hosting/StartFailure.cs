using System.Net.Sockets;
using Kv.Common.Options;
using Kv.Core.Apply;
using Kv.Node.Engine.Integrity;
using Kv.Node.Options;
using Kv.Node.Peers.Discovery;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Microsoft.AspNetCore.Connections;

namespace Kv.Node.Hosting;

/// <summary>One-line descriptions of errors that operators can fix. All others are bugs, which keep their stack trace.</summary>
internal static class StartFailure
{
    /// <summary>Returns the reason as below. If the node's data is damaged, also suggests a command that recovers it.</summary>
    public static string? Explain(Exception error, NodeOptions options) =>
        error is CorruptLogException or DamagedSnapshotException or MissingSnapshotException or DamagedValueException
            ? $"{Explain(error)}{HowToRejoin(options)}; if it is the only member, \"{SalvagedDirectory.CommandFor(options)}\" recovers the remaining data"
            : Explain(error);

    /// <summary>Returns the reason in one line; null if the exception is a bug.</summary>
    public static string? Explain(Exception error) =>
        error switch
        {
            OptionsException or DiscoveryException or CorruptMemberException or StorageException or DataDirectoryException
                or UnknownCommandException => OneLine(error.Message),
            IOException { InnerException: AddressInUseException } => $"{OneLine(error.Message).TrimEnd('.')} (is another node running?); "
                + "stop that program, or choose other ports with --listen-client-urls, --listen-peer-urls or --listen-metrics-urls, "
                + "and adjust --advertise-client-urls and --initial-advertise-peer-urls",
            // .NET also throws this when the system cannot create another thread.
            OutOfMemoryException => "out of memory, or too many threads: raise the memory limit or the thread limit (TasksMax in the "
                + $"service's unit, the container's PID limit, or ulimit -u); {DescribeHeap(GC.GetGCMemoryInfo())}",
            IOException or SocketException or UnauthorizedAccessException => OneLine(error.Message),
            // Windows rejects a path that has only spaces.
            ArgumentException { ParamName: "path" } => "a file or directory in the settings has a blank or invalid name",
            _ => null,
        };

    private static string HowToRejoin(NodeOptions options) => options.Joins
        ? $"; if the other members have a quorum, move {DataDirectory.Describe(options)} away and start this node, which then joins again"
        : "";

    private static string DescribeHeap(GCMemoryInfo heap) =>
        $"the heap uses {GoSize.Show(heap.TotalCommittedBytes)} of {GoSize.Show(heap.TotalAvailableMemoryBytes)}";

    private static string OneLine(string message) => message.ReplaceLineEndings(" ");
}
