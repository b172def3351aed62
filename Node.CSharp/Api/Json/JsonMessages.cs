using System.Buffers;
using Google.Protobuf;
using Kv.Node.Api.Grpc;

namespace Kv.Node.Api.Json;

/// <summary>The messages of a streaming RPC in JSON. Each response is written as <c>{"result":…}</c>.</summary>
internal sealed class JsonMessages(IJsonExchange exchange, HttpRecipient recipient) : IMessageStream
{
    /// <summary>Larger responses are encoded only as fast as the client receives them.</summary>
    private const int PieceBytes = 32 << 10;

    /// <summary>True if only a part of the last response has been sent.</summary>
    public bool IsIncomplete { get; private set; }

    public async ValueTask<bool> ReadAsync(IMessage request, CancellationToken token)
    {
        try
        {
            return await exchange.Requests.ReadAsync(bytes => ProtoJsonReader.Read(bytes, request), token);
        }
        catch (ProtoJsonException e)
        {
            throw JsonErrors.Malformed(e);
        }
        finally
        {
            exchange.Requests.Release();
        }
    }

    public Task WriteAsync(IMessage message, bool isFollowed, CancellationToken token) => WriteAsync(message, "result", token);

    /// <param name="name">The property of an enclosing object; null for none.</param>
    public async Task WriteAsync(IMessage message, string? name, CancellationToken token)
    {
        var piece = new ArrayBufferWriter<byte>();
        using var json = ProtoJsonWriter.Create(piece);
        if (name is not null)
        {
            json.WriteStartObject();
            json.WritePropertyName(name);
        }

        foreach (var _ in ProtoJsonWriter.WriteSteps(json, message))
        {
            if (piece.WrittenCount + json.BytesPending >= PieceBytes)
            {
                IsIncomplete = true;
                await SendAsync(isLast: false);
            }
        }

        if (name is not null)
        {
            json.WriteEndObject();
        }

        await SendAsync(isLast: true);
        IsIncomplete = false;

        async Task SendAsync(bool isLast)
        {
            json.Flush();
            await exchange.WriteAsync(piece.WrittenMemory, isLast, token);
            recipient.SentBytes += piece.WrittenCount;
            piece.ResetWrittenCount();
        }
    }
}
