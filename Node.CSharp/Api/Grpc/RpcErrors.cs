using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Grpc;

/// <summary>Converts exceptions to gRPC statuses. Any exception that is not a request error or a cancellation is a bug.</summary>
internal static class RpcErrors
{
    /// <summary>Represents unexpected errors in the logs of calls.</summary>
    public static RpcException Unexpected { get; } = new(new Status(StatusCode.Unknown, "internal error"));

    /// <summary>Returns the exception with its gRPC status; null if it is not a request error.</summary>
    public static RpcException? TryTranslate(Exception error) => error switch
    {
        RpcException rpc => rpc,
        EtcdException etcd => new RpcException(new Status(etcd.Code, etcd.Message), etcd.Message),
        DamagedValueException lost => new RpcException(new Status(StatusCode.DataLoss, lost.Message), lost.Message),
        OperationCanceledException => new RpcException(
            new Status(StatusCode.Cancelled, "context canceled"),
            "context canceled"),
        _ => null,
    };

    /// <summary>The error for a request that cannot be parsed as a message of its type.</summary>
    public static RpcException NotA(IMessage request, Exception error) =>
        new(new Status(StatusCode.Internal, $"the request is not a valid {request.GetType().Name}: {error.Message}"));
}
