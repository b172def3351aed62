using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Kv.Client.Tests.Faults;

/// <summary>Forwards a loopback port, and imitates a failing network without root.</summary>
internal sealed class Relay : IDisposable
{
    private readonly TcpListener _listener;
    private readonly ConcurrentDictionary<Socket, bool> _open = new();
    private volatile ConcurrentQueue<int> _targets;

    public Relay(int port, int target, string scheme = "http")
    {
        (_listener, _targets, Url) =
            (new(IPAddress.Loopback, port), new([target]), $"{scheme}://127.0.0.1:{port}");
        _listener.Start();
        _ = Task.Run(AcceptAsync);
    }

    public string Url { get; }

    /// <summary>The number of connections that it has accepted.</summary>
    public int Connections { get; private set; }

    /// <summary>Whether all data is held back.</summary>
    public bool IsCut { get; set; }

    /// <summary>A process whose connections are held back.</summary>
    public int? CutProcess { get; set; }

    /// <summary>Whether a connection gets no more responses after a request of several kilobytes.</summary>
    public bool MutesLargeRequests { get; set; }

    /// <summary>Whether the header with the cluster's id gets another name, so that the server ignores it as
    /// etcd and Kv 0.5.0 do. This needs a connection without TLS.</summary>
    public bool HidesClusterId { get; set; }

    /// <summary>The delay of all data, in milliseconds.</summary>
    public int Latency { get; set; }

    /// <summary>The speed of each connection; 0 for no limit.</summary>
    public int BytesPerSecond { get; set; }

    public static Relay To(string url) => new(Ports.FreeOne(), new Uri(url).Port, new Uri(url).Scheme);

    /// <summary>Holds back the data of the open connections, but not of new ones.</summary>
    public void FreezeOpen() => _open.Keys.ToList().ForEach(socket => _open.TryUpdate(socket, false, true));

    /// <summary>Closes all connections, and forwards new ones to these ports in turn, like a load
    /// balancer.</summary>
    public void Redirect(params int[] ports)
    {
        _targets = new(ports);
        Reset();
    }

    /// <summary>Closes all connections. Data that was held back is lost.</summary>
    public void Reset()
    {
        foreach (var socket in _open.Keys)
        {
            _open.TryRemove(socket, out _);
            socket.Dispose();
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        Reset();
    }

    /// <summary>Returns whether a process has the socket with a local port; null if the list of sockets changed while it was
    /// read.</summary>
    private static bool? Owns(int pid, int port)
    {
        var sockets = (
            from table in Directory.GetFiles("/proc/net", "tcp*")
            from line in File.ReadLines(table)
            let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where fields[1].EndsWith($":{port:X4}", StringComparison.Ordinal)
            select $"socket:[{fields[9]}]").ToList();
        return sockets.Count == 0 ? null : new DirectoryInfo($"/proc/{pid}/fd").EnumerateFileSystemInfos().Any(file => sockets.Contains(file.LinkTarget!));
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            var accepted = await _listener.AcceptSocketAsync();
            // A later redirect must close the connection, so it is listed before its target is chosen.
            _open[accepted] = true;
            Connections++;
            var targets = _targets;
            targets.TryDequeue(out var target);
            targets.Enqueue(target);
            _ = ServeAsync(accepted, target);
        }
    }

    private async Task ServeAsync(Socket accepted, int target)
    {
        using var client = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        var source = ((IPEndPoint)client.RemoteEndPoint!).Port;
        var isMuted = false;
        var owners = new ConcurrentDictionary<int, bool?>();
        await server.ConnectAsync(IPAddress.Loopback, target);
        await Task.WhenAny(CopyAsync(client, server), CopyAsync(server, client));
        _open.TryRemove(client, out _);

        bool IsHeldBack() => IsCut || !_open.GetValueOrDefault(client)
            || (CutProcess is { } pid && (owners[pid] = owners.GetValueOrDefault(pid) ?? Owns(pid, source)) != false);

        async Task CopyAsync(Socket from, Socket to)
        {
            var buffer = new byte[65_536];
            while (await from.ReceiveAsync(buffer) is > 0 and var count)
            {
                if (from == client && MutesLargeRequests && count > 4000)
                {
                    isMuted = true;
                }

                while (HidesClusterId
                    && buffer.AsSpan(0, count).IndexOf("kv-cluster-id"u8) is >= 0 and var start)
                {
                    buffer[start] = (byte)'x';
                }

                while (IsHeldBack() || (isMuted && to == client))
                {
                    await Task.Delay(100);
                    if (!_open.ContainsKey(client))
                    {
                        return;
                    }
                }

                await Task.Delay(BytesPerSecond == 0 ? Latency : 1000 * count / BytesPerSecond);
                await to.SendAsync(buffer.AsMemory(0, count));
            }
        }
    }
}
