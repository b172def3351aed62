using System.Buffers;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Grpc;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Json;

/// <summary>Reads a body that exceeds the size of an ordinary request.</summary>
internal static class LargeJson
{
    private const int PieceBytes = 64 << 10;

    /// <param name="requireLogin">Runs before any memory is reserved.</param>
    /// <exception cref="RpcException">The body is too large, or the caller was refused.</exception>
    /// <exception cref="EtcdException">Other requests use the memory, or the upload has stalled.</exception>
    public static async Task<LargeRequest> ReadAsync(
        HttpRequest request, LargeRequests budget, Func<Task> requireLogin, CancellationToken token)
    {
        var capacity = request.ContentLength ?? budget.JsonBytesMax;
        if (capacity > budget.JsonBytesMax)
        {
            throw GrpcMessage.TooLarge(budget.JsonBytesMax);
        }

        await using var upload = new UploadStream(request);
        LargeRequest body;
        try
        {
            await requireLogin();
            body = new LargeRequest(budget, (int)capacity);
        }
        catch (Exception refusal) when (refusal is RpcException or EtcdException)
        {
            // Many clients read the response only after they have sent everything. If the connection closed
            // before that, they would not learn that a new login or another member helps.
            await upload.CopyToAsync(Stream.Null, PieceBytes, token);
            throw;
        }

        try
        {
            var piece = new byte[PieceBytes];
            while (await upload.ReadAsync(piece, token) is > 0 and var count)
            {
                if (!body.TryAppend(piece.AsSpan(0, count)))
                {
                    throw GrpcMessage.TooLarge(budget.JsonBytesMax);
                }
            }

            return body;
        }
        catch
        {
            body.Dispose();
            throw;
        }
    }

    /// <exception cref="RpcException">The body is malformed.</exception>
    /// <exception cref="EtcdException">The body has too many objects.</exception>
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
}
