using Google.Protobuf;
using Kv.Node.Api.Grpc;

namespace Kv.Node.Api.Json;

/// <summary>The messages of a streaming RPC in JSON. Each response is written as <c>{"result":…}</c>.</summary>
internal sealed class JsonMessages(IJsonExchange exchange) : IMessageStream
{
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
    }

    public Task WriteAsync(IMessage message, bool isFollowed, CancellationToken token) => exchange.WriteAsync(
        json =>
        {
            json.WriteStartObject();
            json.WritePropertyName("result");
            ProtoJsonWriter.Write(json, message);
            json.WriteEndObject();
        },
        token);
}
