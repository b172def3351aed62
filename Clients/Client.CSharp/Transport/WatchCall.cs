using Grpc.Core;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Proto = Kv.Common.Protos;

namespace Kv.Client.Transport;

/// <summary>A gRPC stream with one watch. Flow control bounds its buffer.</summary>
internal sealed class WatchCall(
    MemberChannel member, AsyncDuplexStreamingCall<Proto.WatchRequest, Proto.WatchResponse> call,
    WatchCreateRequest request) : IWatchCall
{
    private readonly Lock _gate = new();
    private Task _sending = WriteAsync(call, new() { CreateRequest = request.ToWire() });

    /// <summary>Writes to a stream that the server may already have refused.</summary>
    public static async Task WriteAsync<TRequest, TResponse>(
        AsyncDuplexStreamingCall<TRequest, TResponse> call, TRequest message)
    {
        try
        {
            await call.RequestStream.WriteAsync(message).ConfigureAwait(false);
        }
        catch (Exception problem) when (
            problem is RpcException or InvalidOperationException or IOException or OperationCanceledException)
        {
            // Reading from the stream reports the reason.
        }
    }

    public async Task<WatchResponse> ReadAsync()
    {
        try
        {
            return await call.ResponseStream.MoveNext(CancellationToken.None).ConfigureAwait(false)
                ? call.ResponseStream.Current.ToCore()
                : throw AttemptException.StreamEnded(member.Endpoint.Text);
        }
        catch (RpcException problem)
        {
            throw member.Explain(problem);
        }
    }

    public void RequestProgress()
    {
        // A stream accepts one write at a time.
        lock (_gate)
        {
            _sending = SendAfterAsync(_sending);
        }

        async Task SendAfterAsync(Task previous)
        {
            await previous.ConfigureAwait(false);
            await WriteAsync(call, new() { ProgressRequest = new() }).ConfigureAwait(false);
        }
    }

    public void Dispose() => call.Dispose();
}
