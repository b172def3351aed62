using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Kv.Node.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Hosting;

/// <summary>An HTTP/1.1 server with a single connection from this process.</summary>
internal sealed class LocalHttp : IConnectionListenerFactory, IConnectionListener, IHttpApplication<HttpContext>
{
    private readonly (ConnectionContext Server, Stream Client) _ends;
    private readonly CancellationTokenSource _unbound = new();
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RequestDelegate _serve;
    private readonly Queue<(string Path, string Body)> _calls;
    private bool _isAccepted;

    private LocalHttp(RequestDelegate serve, bool usesEpoll, (string Path, string Body)[] calls) =>
        (_serve, _ends, _calls) = (serve, Connect(usesEpoll), new(calls));

    EndPoint IConnectionListener.EndPoint { get; } = new IPEndPoint(IPAddress.Loopback, 0);

    private string NextHeaders =>
        _calls.TryPeek(out var call) ? $"POST {call.Path} HTTP/1.1\r\nHost: local\r\nContent-Length: {call.Body.Length}\r\n\r\n" : "";

    /// <summary>Posts JSON bodies one after the other. Completes when all responses have arrived, and ignores them.</summary>
    /// <param name="options">Settings with the client API's services and one address, which is not opened.</param>
    public static async Task CallAsync(KestrelServerOptions options, bool usesEpoll, params (string Path, string Body)[] calls)
    {
        var local = new LocalHttp(options.ApplicationServices.GetRequiredService<ClientHttp>().HandleAsync, usesEpoll, calls);
        await using var client = local._ends.Client;
        using var server = new KestrelServer(Microsoft.Extensions.Options.Options.Create(options), local, NullLoggerFactory.Instance);
        await server.StartAsync(local, CancellationToken.None);
        local.Send(local.NextHeaders);
        await local._answered.Task;
        await server.StopAsync(CancellationToken.None);
    }

    ValueTask<IConnectionListener> IConnectionListenerFactory.BindAsync(EndPoint endpoint, CancellationToken token) => new(this);

    async ValueTask<ConnectionContext?> IConnectionListener.AcceptAsync(CancellationToken token)
    {
        if (!_isAccepted)
        {
            _isAccepted = true;
            return _ends.Server;
        }

        await Task.Delay(Timeout.Infinite, _unbound.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return null;
    }

    ValueTask IConnectionListener.UnbindAsync(CancellationToken token) => new(_unbound.CancelAsync());

    ValueTask IAsyncDisposable.DisposeAsync()
    {
        _unbound.Dispose();
        return ValueTask.CompletedTask;
    }

    HttpContext IHttpApplication<HttpContext>.CreateContext(IFeatureCollection features) => new DefaultHttpContext(features);

    Task IHttpApplication<HttpContext>.ProcessRequestAsync(HttpContext context)
    {
        // Like many clients, send the body after the headers, so that the server has to wait for it.
        var serving = _serve(context);
        Send(_calls.Dequeue().Body + NextHeaders);
        return serving;
    }

    void IHttpApplication<HttpContext>.DisposeContext(HttpContext context, Exception? error)
    {
        if (_calls.Count == 0)
        {
            _answered.SetResult();
        }
    }

    private static (ConnectionContext, Stream) Connect(bool usesEpoll)
    {
        if (usesEpoll && OperatingSystem.IsLinux())
        {
            var (server, client) = SocketPair.Open();
            var connection = new EpollConnection(server, new SocketTransportOptions(), new TransportMemoryPool());
            return (connection, new NetworkStream(client, ownsSocket: true));
        }

        var requests = new Pipe();
        return (new DefaultConnectionContext("local", new DuplexPipe(requests.Reader, new Pipe().Writer), null!), requests.Writer.AsStream());
    }

    private void Send(string text) => _ends.Client.Write(Encoding.ASCII.GetBytes(text));
}
