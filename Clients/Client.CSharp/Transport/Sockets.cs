using System.Net;
using System.Net.Sockets;

namespace Kv.Client.Transport;

/// <summary>Opens sockets. .NET would try the addresses of a name one after another, so that a silent one uses up the time
/// limit.</summary>
internal static class Sockets
{
    /// <summary>How long an address or member is tried alone before the next one is tried as well.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(150);

    public static Task<Socket> ConnectAsync(Endpoint endpoint, CancellationToken stop) => endpoint.SocketPath is { } path
        ? OpenAsync(new UnixDomainSocketEndPoint(path), stop)
        : ConnectAsync(endpoint.Host, endpoint.Port, stop);

    public static Task<Socket> ConnectAsync(string host, int port, CancellationToken stop) => Proxy.For(host, port) is { } proxy
        ? proxy.ConnectAsync(stop)
        : ConnectDirectlyAsync(host, port, stop);

    public static Socket Create(EndPoint address) => address is UnixDomainSocketEndPoint
        ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
        : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    public static async Task<Socket> ConnectDirectlyAsync(string host, int port, CancellationToken stop)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return await OpenAsync(new IPEndPoint(address, port), stop).ConfigureAwait(false);
        }

        // On Unix, a running lookup ignores the token.
        var addresses = await Dns.GetHostAddressesAsync(host, stop).WaitAsync(stop).ConfigureAwait(false);
        return await RaceAsync(addresses.Select(one => new IPEndPoint(one, port)), stop).ConfigureAwait(false);
    }

    public static Task<Socket> RaceAsync(IEnumerable<IPEndPoint> addresses, CancellationToken stop) =>
        RaceAsync(addresses.Select<IPEndPoint, Func<CancellationToken, Task<Socket>>>(address => end => OpenAsync(address, end)), HeadStart, stop);

    /// <summary>Starts each attempt when the previous one has failed or had its head start, and returns the first that
    /// succeeds.</summary>
    public static async Task<Socket> RaceAsync(IEnumerable<Func<CancellationToken, Task<Socket>>> attempts, TimeSpan headStart, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var waiting = new Queue<Func<CancellationToken, Task<Socket>>>(attempts);
        var trying = new List<Task<Socket>>();
        SocketException? failure = null;
        try
        {
            while (waiting.Count + trying.Count > 0)
            {
                if (waiting.TryDequeue(out var next))
                {
                    trying.Add(next(end.Token));
                }

                Task[] events = waiting.Count > 0 ? [.. trying, Task.Delay(headStart, end.Token)] : [.. trying];
                if (await Task.WhenAny(events).ConfigureAwait(false) is Task<Socket> ended)
                {
                    trying.Remove(ended);
                    try
                    {
                        return await ended.ConfigureAwait(false);
                    }
                    catch (SocketException problem)
                    {
                        // A refusal explains more than a missing route for IPv6.
                        failure = failure?.SocketErrorCode == SocketError.ConnectionRefused ? failure : problem;
                    }
                    catch (ProxyException)
                    {
                        // The direct attempt may still succeed. The proxy's attempt records its own reason.
                    }
                }
            }

            throw failure ?? new SocketException((int)SocketError.NoData);
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await ((Task)Task.WhenAll(trying)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var other in trying.Where(other => other.IsCompletedSuccessfully))
            {
                other.Result.Dispose();
            }
        }
    }

    private static async Task<Socket> OpenAsync(EndPoint address, CancellationToken stop)
    {
        var socket = Create(address);
        try
        {
            await socket.ConnectAsync(address, stop).ConfigureAwait(false);
            return socket;
        }
        catch (Exception problem)
        {
            socket.Dispose();
            if (problem is NotSupportedException)
            {
                throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            }

            throw;
        }
    }
}
