using System.Runtime.InteropServices;
using Kv.Common.Platform;

namespace Kv.Ctl.Output;

/// <summary>Handles SIGPIPE, which .NET ignores. A write to a closed connection also raises it, and must not end the process.</summary>
internal static partial class BrokenPipe
{
    private const int Signal = 13;
    private const int StandardOutput = 1;

    /// <summary>POLLERR and POLLHUP.</summary>
    private const short Closed = 0x8 | 0x10;

    /// <summary>POLLOUT.</summary>
    private const short Writable = 0x4;

    /// <summary>Ends the process when it writes output that nobody reads, as in <c>kvctl watch k | head -1</c>.</summary>
    public static void ExitWithReader()
    {
        if (OperatingSystem.IsWindows())
        {
            // See WindowsPipe.
            return;
        }

        // .NET installs no handler for a signal that is ignored.
        IgnoredSignals.Restore(Signal);
        var handler = PosixSignalRegistration.Create((PosixSignal)Signal, static context => context.Cancel = !IsOutputClosed());

        // Keep it until the process exits, because connections still write while they close.
        _ = GCHandle.Alloc(handler);
    }

    private static bool IsOutputClosed()
    {
        var output = new PollRequest { Descriptor = StandardOutput, Events = Writable };
        return Poll(ref output, 1, 0) == 1 && (output.Result & Closed) != 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollRequest requests, nuint count, int milliseconds);

    /// <summary>struct pollfd.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct PollRequest
    {
        public int Descriptor;
        public short Events;
        public short Result;
    }
}
