using System.IO.Pipelines;
using System.Net.WebSockets;
using Grpc.Core;
using Kv.Node.Api.Budgets;

namespace Kv.Node.Api.Json;

/// <summary>Exchanges JSON values over a WebSocket, for browsers. Incoming frames form one sequence of values, like an HTTP body;
/// each response is a text message. Disposal closes the socket.</summary>
internal sealed class SocketExchange : IJsonExchange, IAsyncDisposable
{
    private const int ReadBytes = 4 << 10;

    /// <summary>How long a client may take to receive the rest of the stream and to complete the closing handshake. Several MB may
    /// still be on their way when the last response has been sent, and closing the connection earlier would discard them.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The same while the node stops, and for the last send to a client that is leaving.</summary>
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(2);

    private readonly WebSocket _socket;
    private readonly Pipe _incoming = new(new PipeOptions(
        pauseWriterThreshold: RequestBudget.SmallBytes, resumeWriterThreshold: RequestBudget.SmallBytes / 2));

    private readonly CancellationTokenSource _gone;
    private readonly Task _receiving;

    private readonly CancellationToken _stopping;

    private SocketExchange(
        WebSocket socket, Func<PipeReader, JsonFrames> split, CancellationToken aborted,
        CancellationToken stopping)
    {
        (_socket, _stopping) = (socket, stopping);
        _gone = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        Requests = split(_incoming.Reader);
        _receiving = ReceiveAsync(aborted);
    }

    public JsonFrames Requests { get; }

    /// <summary>Cancelled when the client has closed the socket or its connection broke.</summary>
    public CancellationToken Gone => _gone.Token;

    /// <summary>Accepts the upgrade. Browsers cannot set headers for WebSockets, so the client can pass a token as the second of
    /// two subprotocols, after <c>bearer</c>. It is then copied to the usual header.</summary>
    public static async Task<SocketExchange> AcceptAsync(
        HttpContext context, Func<PipeReader, JsonFrames> split)
    {
        string? protocol = null;
        if (context.WebSockets.WebSocketRequestedProtocols is [var scheme, var token, ..]
            && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
        {
            protocol = scheme;
            context.Request.Headers.Authorization = $"Bearer {token}";
        }

        var socket = await context.WebSockets.AcceptWebSocketAsync(protocol);
        var stopping = context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        return new SocketExchange(socket, split, context.RequestAborted, stopping);
    }

    public async Task WriteAsync(ReadOnlyMemory<byte> piece, bool isLast, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        // Cancelling a send resets the connection, so allow a short time for it to complete.
        using var timeLimit = new CancellationTokenSource();
        await using var ending = Shorten(timeLimit, token);
        try
        {
            await _socket.SendAsync(piece, WebSocketMessageType.Text, isLast, timeLimit.Token);
        }
        catch (WebSocketException e)
        {
            throw new IOException("the client has disconnected", e);
        }
    }

    public Task WriteErrorAsync(StatusCode code, string message) =>
        WriteAsync(ProtoJsonWriter.ToBytes(json => JsonErrors.WriteStreamError(json, code, message)), isLast: true, Gone);

    public async ValueTask DisposeAsync()
    {
        // Frees an incomplete value, whose claim has ended.
        await _incoming.Reader.CompleteAsync();
        using var timeLimit = new CancellationTokenSource(CloseTimeout);
        await using var ending = Shorten(timeLimit, _stopping);
        try
        {
            if (_socket.State is WebSocketState.Open or WebSocketState.CloseReceived)
            {
                await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, timeLimit.Token);
            }

            await _receiving.WaitAsync(timeLimit.Token);
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            _socket.Abort();
            await _receiving;
        }

        _socket.Dispose();
        _gone.Dispose();
    }

    /// <summary>Leaves only a short time from the moment when the token is cancelled.</summary>
    private static CancellationTokenRegistration Shorten(CancellationTokenSource timeLimit, CancellationToken token) => token.UnsafeRegister(
        static timeLimit => ((CancellationTokenSource)timeLimit!).CancelAfter(ShortTimeout), timeLimit);

    private async Task ReceiveAsync(CancellationToken aborted)
    {
        try
        {
            while (true)
            {
                var received = await _socket.ReceiveAsync(_incoming.Writer.GetMemory(ReadBytes), aborted);
                if (received.MessageType == WebSocketMessageType.Close)
                {
                    return;
                }

                _incoming.Writer.Advance(received.Count);
                // After the end of the exchange, this discards the data until the closing handshake.
                await _incoming.Writer.FlushAsync(aborted);
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            // The connection broke.
        }
        finally
        {
            await _gone.CancelAsync();
            await _incoming.Writer.CompleteAsync();
        }
    }
}
