using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Harness;

/// <summary>Imitates a failing network without root.</summary>
internal sealed class FaultyRelay(int port, string target) : Relay(port, new Uri(target))
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private int _frozenConnections;
    private int _breaks;

    /// <summary>Whether all data is held back. Closing a connection loses that data.</summary>
    public bool IsCut { get; set; }

    /// <summary>A process whose connections are held back.</summary>
    public int? CutProcess { get; set; }

    /// <summary>Whether new connections are closed at once.</summary>
    public bool IsDown { get; set; }

    /// <summary>Whether a connection gets no more responses after a request of several kilobytes.</summary>
    public bool MutesLargeRequests { get; set; }

    /// <summary>Whether the header with the cluster's id gets another name, so that the server ignores it as
    /// etcd does. This needs a connection without TLS.</summary>
    public bool HidesClusterId { get; set; }

    /// <summary>The delay of all data, in milliseconds.</summary>
    public int Latency { get; set; }

    /// <summary>The speed of each connection; 0 for no limit.</summary>
    public int BytesPerSecond { get; set; }

    /// <summary>Returns how many bytes the next connection passes to the target before it breaks.</summary>
    public Func<long> NextLimit { get; set; } = () => long.MaxValue;

    public Func<Task> BeforeBreak { get; set; } = () => Task.CompletedTask;

    /// <summary>Whether each break sets <see cref="IsDown"/>.</summary>
    public bool StaysDown { get; set; }

    /// <summary>Whether the target's connection stays open after the client's has ended.</summary>
    public bool LeavesHalfOpen { get; set; }

    /// <summary>The number of connections that have reached their limit.</summary>
    public int Breaks => Volatile.Read(ref _breaks);

    public static FaultyRelay To(string url) => new(Ports.FreeOne(), url);

    /// <summary>Holds back the data of the open connections, but not of new ones.</summary>
    public void FreezeOpen() => Volatile.Write(ref _frozenConnections, Connections);

    protected override async Task ForwardAsync(TcpClient client, TcpClient server, int number)
    {
        if (IsDown)
        {
            return;
        }

        var (near, far) = (client.Client, server.Client);
        var source = ((IPEndPoint)near.RemoteEndPoint!).Port;
        var isMuted = false;
        var owners = new ConcurrentDictionary<int, bool?>();
        await Task.WhenAny(CopyAsync(near, far, NextLimit()), CopyAsync(far, near, long.MaxValue));
        near.Close();
        while (LeavesHalfOpen && IsOpen(client))
        {
            await Task.Delay(PollInterval);
        }

        bool IsHeldBack() => IsCut || number <= Volatile.Read(ref _frozenConnections)
            || (CutProcess is { } pid
                && (owners[pid] = owners.GetValueOrDefault(pid) ?? Owns(pid, source)) != false);

        async Task CopyAsync(Socket from, Socket to, long left)
        {
            var buffer = new byte[65_536];
            while (left > 0)
            {
                var count = await from.ReceiveAsync(buffer.AsMemory(0, (int)Math.Min(left, buffer.Length)));
                if (from == near && MutesLargeRequests && count > 4000)
                {
                    isMuted = true;
                }

                while (count > 0 && IsOpen(client) && (IsHeldBack() || (isMuted && to == near)))
                {
                    await Task.Delay(PollInterval);
                }

                if (count == 0 || !IsOpen(client))
                {
                    return;
                }

                await SendAsync(to, buffer.AsMemory(0, count));
                left -= count;
            }

            await BeforeBreak();
            IsDown |= StaysDown;
            Interlocked.Increment(ref _breaks);
        }
    }

    /// <summary>Returns whether a process has the socket with a local port; null if the list of sockets
    /// changed while it was read.</summary>
    private static bool? Owns(int pid, int port)
    {
        var sockets = (
            from table in Directory.GetFiles("/proc/net", "tcp*")
            from line in File.ReadLines(table)
            let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where fields[1].EndsWith($":{port:X4}", StringComparison.Ordinal)
            select $"socket:[{fields[9]}]").ToList();
        var files = new DirectoryInfo($"/proc/{pid}/fd").EnumerateFileSystemInfos();
        return sockets.Count == 0 ? null : files.Any(file => sockets.Contains(file.LinkTarget!));
    }

    private async Task SendAsync(Socket to, Memory<byte> data)
    {
        while (HidesClusterId && data.Span.IndexOf("kv-cluster-id"u8) is >= 0 and var start)
        {
            data.Span[start] = (byte)'x';
        }

        await Task.Delay(BytesPerSecond == 0 ? Latency : 1000 * data.Length / BytesPerSecond);
        await to.SendAsync(data);
    }
}
