using System.Net.Sockets;
using System.Runtime.InteropServices;
using Kv.Common.Platform;

namespace Kv.Node.Net;

/// <summary>Two connected sockets that no other process can reach (Linux only).</summary>
internal static partial class SocketPair
{
    private const int UnixFamily = 1;
    private const int StreamType = 1;
    private const int CloseOnExec = 0x80000;

    /// <exception cref="IOException">The system is out of a resource.</exception>
    public static (Socket, Socket) Open()
    {
        Span<int> ends = stackalloc int[2];
        return Create(UnixFamily, StreamType | CloseOnExec, protocol: 0, ends) == 0
            ? (Wrap(ends[0]), Wrap(ends[1]))
            : throw NativeFiles.Failure(Marshal.GetLastPInvokeError());
    }

    private static Socket Wrap(int descriptor) => new(new SafeSocketHandle(descriptor, ownsHandle: true));

    [LibraryImport("libc", EntryPoint = "socketpair", SetLastError = true)]
    private static partial int Create(int family, int type, int protocol, Span<int> ends);
}
