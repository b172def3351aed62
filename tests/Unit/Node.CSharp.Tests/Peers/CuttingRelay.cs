using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Kv.Node.Tests.Peers;

/// <summary>A link to a peer port that cuts connections after a number of bytes, and loses the bytes that
/// are on their way.</summary>
internal sealed class CuttingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentBag<Socket> _sockets = [];
    private int _cuts;

    public CuttingRelay(Uri target)
    {
        _listener.Start();
        Url = new($"http://{_listener.LocalEndpoint}");
        _ = AcceptAsync(target.Port);
    }

    public Uri Url { get; }

    /// <summary>Returns how many bytes the next connection passes to the peer.</summary>
    public Func<long> NextLimit { get; set; } = () => long.MaxValue;

    public Func<Task> BeforeCut { get; set; } = () => Task.CompletedTask;

    /// <summary>True if the peer does not notice a cut, so that its connection stays half open.</summary>
    public bool IsSilent { get; init; }

    /// <summary>True if each cut sets <see cref="IsDown"/>.</summary>
    public bool StaysDown { get; set; }

    /// <summary>True to close new connections.</summary>
    public bool IsDown { get; set; }

    public int Cuts => Volatile.Read(ref _cuts);

    public void Dispose()
    {
        _listener.Dispose();
        foreach (var socket in _sockets)
        {
            socket.Dispose();
        }
    }

    private async Task AcceptAsync(int port)
    {
        while (true)
        {
            var sender = await _listener.AcceptSocketAsync();
            _sockets.Add(sender);
            _ = RelayAsync(sender, port);
        }
    }

    private async Task RelayAsync(Socket sender, int port)
    {
        using (sender)
        {
            if (IsDown)
            {
                return;
            }

            var receiver = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            _sockets.Add(receiver);
            await receiver.ConnectAsync(IPAddress.Loopback, port);
            var responses = new NetworkStream(receiver).CopyToAsync(new NetworkStream(sender));
            await Task.WhenAny(responses, PassAsync(sender, receiver));
            if (!IsSilent)
            {
                receiver.Close();
            }
        }
    }

    private async Task PassAsync(Socket sender, Socket receiver)
    {
        var buffer = new byte[16 << 10];
        for (var left = NextLimit(); left > 0;)
        {
            var count = await sender.ReceiveAsync(buffer.AsMemory(0, (int)Math.Min(left, buffer.Length)));
            if (count == 0)
            {
                return;
            }

            await receiver.SendAsync(buffer.AsMemory(0, count));
            left -= count;
        }

        await BeforeCut();
        IsDown |= StaysDown;
        Interlocked.Increment(ref _cuts);
    }
}
