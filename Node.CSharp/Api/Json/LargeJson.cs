using System.Buffers;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Grpc;

namespace Kv.Node.Api.Json;

/// <summary>Reads a body that exceeds the size of an ordinary request.</summary>
internal static class LargeJson
{
    /// <exception cref="RpcException">The body is too large, or arrives too slowly.</exception>
    /// <exception cref="Protocol.EtcdException">Other requests use the memory.</exception>
    public static async Task<LargeRequest> ReadAsync(
        HttpRequest request, LargeRequests budget, CancellationToken token)
    {
        var capacity = request.ContentLength ?? budget.JsonBytesMax;
        if (capacity > budget.JsonBytesMax)
        {
            throw GrpcMessage.TooLarge(budget.JsonBytesMax);
        }

        var body = new LargeRequest(budget, (int)capacity);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(body.TimeLimit);
        try
        {
            while (true)
            {
                var read = await request.BodyReader.ReadAsync(limit.Token);
                var fits = TryAppend(body, read.Buffer);
                request.BodyReader.AdvanceTo(read.Buffer.End);
                if (!fits)
                {
                    throw GrpcMessage.TooLarge(budget.JsonBytesMax);
                }

                if (read.IsCompleted)
                {
                    return body;
                }
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            body.Dispose();
            throw GrpcCall.DeadlineExceeded;
        }
        catch
        {
            body.Dispose();
            throw;
        }
    }

    /// <exception cref="RpcException">The body is malformed.</exception>
    /// <exception cref="Protocol.EtcdException">The body has too many objects.</exception>
    public static void Parse(LargeRequest body, IMessage request)
    {
        var bytes = body.Take();
        LargeRequests.RequireFewObjects(bytes);
        try
        {
            ProtoJsonReader.Read(new ReadOnlySequence<byte>(bytes), request);
        }
        catch (ProtoJsonException e)
        {
            throw JsonErrors.Malformed(e);
        }
    }

    private static bool TryAppend(LargeRequest body, in ReadOnlySequence<byte> data)
    {
        foreach (var segment in data)
        {
            if (!body.TryAppend(segment.Span))
            {
                return false;
            }
        }

        return true;
    }
}
