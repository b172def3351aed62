using System.Buffers;
using Grpc.Core;

namespace Kv.Node.Api.Json;

/// <summary>Exchanges JSON values over plain HTTP. The request body contains consecutive values; each response is a
/// line.</summary>
internal sealed class HttpExchange(HttpContext context, JsonFrames requests) : IJsonExchange
{
    private readonly HttpResponse _response = context.Response;

    public JsonFrames Requests => requests;

    public async Task WriteAsync(ReadOnlyMemory<byte> piece, bool isLast, CancellationToken token)
    {
        if (!_response.HasStarted)
        {
            _response.ContentType = JsonErrors.ContentType;
        }

        _response.BodyWriter.Write(piece.Span);
        _response.BodyWriter.Write(isLast ? "\n"u8 : []);
        var flushed = await _response.BodyWriter.FlushAsync(token);
        if (flushed.IsCompleted)
        {
            throw new IOException("the client has disconnected");
        }
    }

    public Task WriteErrorAsync(StatusCode code, string message)
    {
        if (!_response.HasStarted)
        {
            _response.StatusCode = JsonErrors.HttpStatus(code);
        }

        return WriteAsync(ProtoJsonWriter.ToBytes(json => JsonErrors.WriteStreamError(json, code, message)), isLast: true, CancellationToken.None);
    }
}
