using System.Buffers;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Grpc;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Json;

/// <summary>Reads a body that exceeds the size of an ordinary request.</summary>
internal static class LargeJson
{
    private const int PieceBytes = 64 << 10;

    /// <param name="requireLogin">Runs before any memory is reserved.</param>
    /// <exception cref="RpcException">The body is too large, or the caller was refused.</exception>
    /// <exception cref="EtcdException">Other requests keep the memory, or the upload has stalled.</exception>
    public static async Task<RequestBytes> ReadAsync(
        HttpContext context, LargeRequests limits, Func<Task> requireLogin, CancellationToken token)
    {
        var capacity = context.Request.ContentLength ?? limits.JsonBytesMax;
        if (capacity > limits.JsonBytesMax)
        {
            throw GrpcMessage.TooLarge(limits.JsonBytesMax);
        }

        var upload = UploadStream.Of(context)!;
        try
        {
            await requireLogin();
            await upload.ReserveAsync(capacity, token);
        }
        catch (Exception refusal) when (refusal is RpcException or EtcdException)
        {
            // Many clients read the response only after they have sent everything. If the connection closed
            // before that, they would not learn that a new login or another member helps.
            await upload.DiscardAsync(token);
            throw;
        }

        var body = new RequestBytes();
        body.Reserve((int)capacity);
        await using var content = context.Request.BodyReader.AsStream(leaveOpen: true);
        var piece = new byte[PieceBytes];
        while (await content.ReadAsync(piece, token) is > 0 and var count)
        {
            if (body.Length + count > capacity)
            {
                throw GrpcMessage.TooLarge(limits.JsonBytesMax);
            }

            body.Append(piece.AsSpan(0, count));
        }

        return body;
    }

    /// <exception cref="RpcException">The body is malformed.</exception>
    /// <exception cref="EtcdException">The body has too many objects.</exception>
    public static void Parse(RequestBytes body, IMessage request)
    {
        try
        {
            LargeRequests.RequireFewObjects(body.Span);
            ProtoJsonReader.Read(new ReadOnlySequence<byte>(body.Segment), request);
        }
        catch (ProtoJsonException e)
        {
            throw JsonErrors.Malformed(e);
        }
        finally
        {
            body.Clear();
        }
    }
}
