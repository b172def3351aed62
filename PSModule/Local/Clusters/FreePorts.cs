// Finds free ports for local nodes. They are below the range that systems use for outgoing connections, so that no such
// connection takes them. They are assigned in sequence, because a cluster that has not been started yet does not occupy its
// ports.

using System;
using System.Collections.Generic;
using System.Management.Automation;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

internal static class FreePorts
{
    private const int First = 21_000;
    private const int Count = 11_000;

    private static int _next = new Random(Guid.NewGuid().GetHashCode()).Next(Count);

    /// <summary>Supplies the ports of new nodes. Tests replace it, so that concurrent suites share no
    /// port.</summary>
    public static Func<int, int[]> Source { get; set; } = Choose;

    /// <summary>Returns this number of different ports that are free on the loopback address. This process returns none of them
    /// again until it has tried all others.</summary>
    /// <exception cref="KvNodeException">Too few free ports were found.</exception>
    public static int[] Choose(int count)
    {
        int[] ports = [.. Enumerable.Range(0, Count).Select(static _ => Next()).Where(IsFree).Take(count)];
        return ports.Length == count
            ? ports
            : throw new KvNodeException(
                KvErrorId.ClusterFileFailed, ErrorCategory.ResourceUnavailable, "There are not enough free ports.");
    }

    private static int Next() => First + (int)((uint)Interlocked.Increment(ref _next) % Count);

    private static bool IsFree(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
        finally
        {
            listener.Stop();
        }
    }
}
