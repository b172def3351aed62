using System.Buffers;
using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Grpc;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Microsoft.AspNetCore.Connections;

namespace Kv.Node.Api.Json;

/// <summary>Serves the v3 API in JSON (<c>/v3/…</c>). Finds the RPC for a path, reads its request from the body and writes its
/// response. gRPC uses the same RPC handlers.</summary>
internal sealed partial class JsonGateway(
    RpcCatalog rpcs,
    StreamCatalog streams,
    NodeOptions options,
    RequestIntake intake,
    BackgroundThreads large,
    ILogger<JsonGateway> logger)
{
    /// <summary>Larger responses are written in pieces by a separate thread.</summary>
    private const int LargeBytes = 256 << 10;

    /// <summary>Number of response bytes buffered before the client receives them.</summary>
    private const int PieceBytes = 32 << 10;

    private readonly IReadOnlyDictionary<string, UnaryRpc> _unary = rpcs.All.SelectMany(static rpc => rpc.Info.JsonPaths, static (rpc, path) => (path, rpc)).ToDictionary();

    private readonly IReadOnlyDictionary<string, StreamRpc> _streams = streams.All.SelectMany(static rpc => rpc.Info.JsonPaths, static (rpc, path) => (path, rpc)).ToDictionary();

    private readonly int _bodyBytesMax = BodyBytesMax(options);

    /// <summary>Serves the requests of one stream or WebSocket.</summary>
    /// <exception cref="RpcException">The stream ended with an error.</exception>
    private delegate Task Exchange(IJsonExchange exchange, JsonMessages messages, CallOrigin origin, CancellationToken token);

    /// <summary>Base64 and field names make the JSON larger than the protobuf message.</summary>
    public static int BodyBytesMax(NodeOptions options) => 2 * GrpcMessage.ReceiveBytesMax(options);

    /// <param name="path">The path, in which <c>/v3beta/</c> has been rewritten.</param>
    public Task ServeAsync(HttpContext context, string path)
    {
        var rpc = _unary.GetValueOrDefault(path);
        var stream = _streams.GetValueOrDefault(path);
        if (rpc is null && stream is null)
        {
            return JsonErrors.WriteAsync(context.Response, StatusCode.NotFound, "Not Found");
        }

        if (context.WebSockets.IsWebSocketRequest)
        {
            return ServeSocketAsync(
                context, stream?.Info ?? rpc!.Info, stream is null ? Once(rpc!) : Many(stream));
        }

        if (!HttpMethods.IsPost(context.Request.Method))
        {
            // etcd's gateway returns 501 here, not 405.
            context.Response.Headers.Allow = HttpMethods.Post;
            return JsonErrors.WriteAsync(context.Response, StatusCode.Unimplemented, "Method Not Allowed");
        }

        // Kestrel's limit is higher than ours, so that moderately oversized bodies get etcd's error message.
        var bytesMax = Math.Max(_bodyBytesMax, rpc?.Info.Large?.JsonBytesMax ?? 0);
        BodyLimit.Set(context, stream is null ? 2L * bytesMax : null);
        if (stream is null)
        {
            return ServeUnaryAsync(context, rpc!);
        }

        UploadStream.Of(context)?.Uninstall();
        var exchange = new HttpExchange(context, FramesOf(context, stream.Info, context.Request.BodyReader));
        return ServeStreamAsync(context, Many(stream), exchange, context.RequestAborted);
    }

    private JsonFrames FramesOf(HttpContext context, RpcInfo rpc, PipeReader body) => new(
        body, _bodyBytesMax,
        token => intake.AdmitAsync(CallOrigin.OfGateway(context), rpc, _bodyBytesMax, token));

    private async Task ServeUnaryAsync(HttpContext context, UnaryRpc rpc)
    {
        using var recipient = new HttpRecipient(context);
        try
        {
            // An error between reading and parsing the body would leave the read open, which closes the connection.
            var origin = OriginOf(context, recipient);
            var reader = context.Request.BodyReader;
            var read = await ReadBodyAsync(context, rpc.Info, reader);
            var response = read is { } body
                ? await rpc.InvokeAsync(
                    request => Fill(request, reader, body, rpc), origin, context.RequestAborted)
                : await InvokeLargeAsync(context, rpc, origin);
            await WriteAsync(context, response, recipient);
        }
        catch (RpcException e)
        {
            await JsonErrors.WriteAsync(context.Response, e.StatusCode, e.Status.Detail);
        }
        catch (EtcdException e) when (!context.Response.HasStarted)
        {
            await JsonErrors.WriteAsync(context.Response, e.Code, e.Message);
        }
        catch (EtcdException)
        {
            // In the middle of a response, only a closed connection shows that it is incomplete.
            context.Abort();
        }
        catch (Exception e) when (!IsClientsFault(e) && !context.RequestAborted.IsCancellationRequested)
        {
            LogFailed(e, context.Request.Path);
            await JsonErrors.WriteAsync(context.Response, StatusCode.Unknown, "internal error");
        }
    }

    /// <exception cref="RpcException">The timeout is malformed, or had already expired when the request arrived.</exception>
    private static CallOrigin OriginOf(HttpContext context, HttpRecipient recipient)
    {
        var origin = CallOrigin.OfGateway(context) with { Recipient = recipient };
        return origin.Metadata.Timeout switch
        {
            { Fault: not null } => throw new RpcException(
                new Status(StatusCode.InvalidArgument, $"invalid grpc-timeout: {origin.Metadata.Find(CallTimeout.Header)}")),
            { Value.Ticks: < 0 } => throw GrpcCall.DeadlineExceeded,
            _ => origin,
        };
    }

    private async Task ServeSocketAsync(HttpContext context, RpcInfo rpc, Exchange serve)
    {
        BodyLimit.Set(context, null);
        await using var socket = await SocketExchange.AcceptAsync(
            context, body => FramesOf(context, rpc, body));
        await ServeStreamAsync(context, serve, socket, socket.Gone);
    }

    private async Task ServeStreamAsync(
        HttpContext context, Exchange serve, IJsonExchange exchange, CancellationToken token)
    {
        using var recipient = new HttpRecipient(context);
        using var requests = exchange.Requests;
        var messages = new JsonMessages(exchange, recipient);
        try
        {
            await serve(exchange, messages, OriginOf(context, recipient), token);
        }
        catch (Exception) when (token.IsCancellationRequested)
        {
            // The client has disconnected.
        }
        catch (Exception e) when (messages.IsIncomplete && e is RpcException or IOException)
        {
            // No error can follow half a value.
            context.Abort();
        }
        catch (RpcException e)
        {
            await exchange.WriteErrorAsync(e.StatusCode, e.Status.Detail);
        }
        catch (Exception e) when (!IsClientsFault(e))
        {
            LogFailed(e, context.Request.Path);
            await exchange.WriteErrorAsync(StatusCode.Unknown, "internal error");
        }
    }

    /// <summary>True if the client closed the connection, or the body is truncated or does not match its headers. ClientHttp
    /// handles these errors.</summary>
    private static bool IsClientsFault(Exception e) => e is BadHttpRequestException or ConnectionResetException;

    private static Exchange Many(StreamRpc rpc) => (_, messages, origin, token) => rpc.ServeAsync(messages, origin, token);

    /// <summary>Serves a unary RPC over a WebSocket. The first value is the request; the response is the same as over
    /// HTTP.</summary>
    private static Exchange Once(UnaryRpc rpc) => async (exchange, messages, origin, token) =>
    {
        byte[] body = [];
        try
        {
            await exchange.Requests.ReadAsync(value => body = value.ToArray(), token);
            var response = await rpc.InvokeAsync(
                request => ProtoJsonReader.Read(new ReadOnlySequence<byte>(body), request), origin, token);
            body = [];
            exchange.Requests.Release();
            await messages.WriteAsync(response, name: null, token);
        }
        catch (ProtoJsonException e)
        {
            await exchange.WriteAsync(
                ProtoJsonWriter.ToBytes(json => JsonErrors.WriteError(json, StatusCode.InvalidArgument, e.Message)), isLast: true, token);
        }
        catch (RpcException e)
        {
            await exchange.WriteAsync(ProtoJsonWriter.ToBytes(json => JsonErrors.WriteError(json, e.StatusCode, e.Status.Detail)), isLast: true, token);
        }
    };

    /// <summary>Parses the body, and returns its buffer to the reader. Otherwise the connection could not be reused.</summary>
    private void Fill(IMessage request, PipeReader reader, in ReadOnlySequence<byte> body, UnaryRpc rpc)
    {
        try
        {
            ProtoJsonReader.Read(body, request);
        }
        catch (ProtoJsonException e)
        {
            throw JsonErrors.Malformed(e);
        }
        finally
        {
            reader.AdvanceTo(body.End);
        }

        if (rpc.Info.Large is null
            && request.CalculateSize() is var size
            && size > GrpcMessage.ReceiveBytesMax(options))
        {
            throw TooLarge($" ({size} vs. {GrpcMessage.ReceiveBytesMax(options)})");
        }
    }

    /// <summary>Returns the whole body, examined but not consumed: the reader keeps it until it is parsed.</summary>
    /// <returns>Null if the body exceeds the ordinary size.</returns>
    private async ValueTask<ReadOnlySequence<byte>?> ReadBodyAsync(
        HttpContext context, RpcInfo rpc, PipeReader body)
    {
        var (length, token) = (context.Request.ContentLength, context.RequestAborted);
        if (length > _bodyBytesMax)
        {
            return null;
        }

        if (UploadStream.Of(context) is { } upload)
        {
            if (rpc.IsLogin)
            {
                upload.IdentifySender = static () => new(Sender.Login);
            }

            // A read would also wait, but would hold a buffer during that time.
            await upload.ReserveAsync(length ?? 0, token);
        }

        while (true)
        {
            var read = await body.ReadAsync(token);
            if (read.Buffer.Length > _bodyBytesMax)
            {
                body.AdvanceTo(read.Buffer.Start);
                return null;
            }

            if (read.IsCompleted)
            {
                return read.Buffer;
            }

            body.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    private static async Task<IMessage> InvokeLargeAsync(HttpContext context, UnaryRpc rpc, CallOrigin origin)
    {
        if (rpc.Info.Large is not { } budget)
        {
            throw TooLarge();
        }

        var gone = context.RequestAborted;
        var body = await LargeJson.ReadAsync(
            context, budget, () => rpc.RequireLoginAsync(origin, gone), gone);
        // Parsing takes long, so it leaves the thread that reads the sockets.
        return await Task.Run(() => rpc.InvokeAsync(request => LargeJson.Parse(body, request), origin, gone));
    }

    private static RpcException TooLarge(string sizes = "") =>
        new(new Status(StatusCode.ResourceExhausted, "grpc: received message larger than max" + sizes));

    private Task WriteAsync(HttpContext context, IMessage message, HttpRecipient recipient)
    {
        context.Response.ContentType = JsonErrors.ContentType;
        var size = message.CalculateSize();
        return size < LargeBytes ? WriteWholeAsync(context.Response, message, size) : WriteLargeAsync(context, message, recipient);
    }

    private static async Task WriteWholeAsync(HttpResponse response, IMessage message, int size)
    {
        // Base64 needs four bytes for three; names and numbers need some more.
        var body = new ArrayBufferWriter<byte>(Math.Max(256, size * 3 / 2));
        using (var json = ProtoJsonWriter.Create(body))
        {
            ProtoJsonWriter.Write(json, message);
        }

        response.ContentLength = body.WrittenCount;
        await response.BodyWriter.WriteAsync(body.WrittenMemory);
    }

    /// <summary>Writes the response in pieces, each after the client has received the previous one.</summary>
    private async Task WriteLargeAsync(HttpContext context, IMessage message, HttpRecipient recipient)
    {
        var piece = new ArrayBufferWriter<byte>(2 * PieceBytes);
        using var json = ProtoJsonWriter.Create(piece);
        using var steps = ProtoJsonWriter.WriteSteps(json, message).GetEnumerator();
        bool hasMore;
        do
        {
            hasMore = await large.RunAsync(WritePiece, context.RequestAborted);
            await context.Response.BodyWriter.WriteAsync(piece.WrittenMemory, context.RequestAborted);
            recipient.SentBytes += piece.WrittenCount;
            piece.ResetWrittenCount();
        }
        while (hasMore);

        bool WritePiece()
        {
            var isAtEnd = false;
            while (piece.WrittenCount + json.BytesPending < PieceBytes && !isAtEnd)
            {
                isAtEnd = !steps.MoveNext();
            }

            json.Flush();
            return !isAtEnd;
        }
    }

    [LoggerMessage(EventId = 4001, Level = LogLevel.Error, Message = "request to {Path} failed")]
    private partial void LogFailed(Exception error, PathString path);
}
