using System.Net;
using System.Net.Sockets;
using System.Text;
using Kv.Common.Net;

namespace Kv.Client.Transport;

/// <summary>The way to one host through the proxy in HTTPS_PROXY. A direct connection comes first, because many machines have that
/// variable only for the internet.</summary>
internal sealed class Proxy(Uri url, NetworkCredential? user, string host, int port)
{
    private const int ResponseBytesMax = 16_384;

    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(500);

    public DnsEndPoint Address => new(url.IdnHost, url.Port);

    /// <summary>Returns null if no valid proxy applies.</summary>
    public static Proxy? For(string host, int port) =>
        EnvironmentProxy.Read("HTTPS_PROXY") is { Url.Scheme: "http" or "https" } proxy
        && !EnvironmentProxy.IsExempt(host, port)
            ? new(proxy.Url, proxy.Login, host, port)
            : null;

    /// <exception cref="ProxyException">Neither way works. The inner exception is that of the direct attempt.</exception>
    public async Task<Socket> ConnectAsync(CancellationToken stop)
    {
        var reason = "no response";
        try
        {
            return await Sockets.RaceAsync([end => Sockets.ConnectDirectlyAsync(host, port, end), TunnelAsync], HeadStart, stop).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException)
        {
            throw new ProxyException($"through the proxy {url.Authority} (HTTPS_PROXY): {reason}", problem);
        }

        async Task<Socket> TunnelAsync(CancellationToken end)
        {
            Socket? socket = null;
            try
            {
                var opened = socket = await Sockets.ConnectDirectlyAsync(url.IdnHost, url.Port, end).ConfigureAwait(false);
                await Background.RunOnThread(() => OpenTunnel(opened)).WaitAsync(end).ConfigureAwait(false);
                socket = null;
                return opened;
            }
            catch (Exception problem) when (problem is SocketException or IOException)
            {
                throw new ProxyException(reason = problem.Message);
            }
            finally
            {
                socket?.Dispose();
            }
        }
    }

    /// <summary>Blocks until the proxy has connected the socket to the host.</summary>
    /// <exception cref="IOException">The proxy refuses.</exception>
    public void OpenTunnel(Socket socket)
    {
        var target = $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}";
        var secret = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user?.UserName}:{user?.Password}"));
        var login = user is null ? "" : $"Proxy-Authorization: Basic {secret}\r\n";
        using var stream = new NetworkStream(socket);
        stream.Write(Encoding.UTF8.GetBytes($"CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n{login}\r\n"));
        // One byte at a time, because the server's first bytes follow.
        var head = new List<byte>();
        while (head is not ([.., (byte)'\n', (byte)'\r', (byte)'\n'] or [.., (byte)'\n', (byte)'\n']))
        {
            head.Add(head.Count < ResponseBytesMax && stream.ReadByte() is >= 0 and var next ? (byte)next : throw new IOException("invalid response"));
        }

        var status = string.Concat(Encoding.ASCII.GetString([.. head]).TakeWhile(letter => !char.IsControl(letter)));
        if (status.Split(' ') is not [_, ['2', _, _], ..])
        {
            throw new IOException(status);
        }
    }
}

internal sealed class ProxyException(string message, Exception? direct = null) : IOException(message, direct);
