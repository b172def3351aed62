using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A gRPC stream with one watch. A slow reader holds up only this stream, and flow control bounds its buffer.</summary>
internal sealed class WatchCall : IDisposable
{
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;
    private readonly Lock _gate = new();
    private Task _sending;

    private WatchCall(WatchCreateRequest request, MemberChannel member, Metadata? headers)
    {
        Member = member;
        _call = member.Invoker.AsyncDuplexStreamingCall(Rpc.Watch, null, new CallOptions(headers, cancellationToken: member.Left));
        _sending = MemberChannel.SendAsync(_call, new WatchRequest { CreateRequest = request });
    }

    public MemberChannel Member { get; }

    public WatchResponse Current => _call.ResponseStream.Current;

    /// <summary>Returns a stream whose <see cref="Current"/> response creates or refuses the watch.</summary>
    public static Task<WatchCall> OpenAsync(Connection connection, WatchCreateRequest request, CancellationToken stop) =>
        connection.RunAsync(
            request.Clone(), AttemptAsync, new(IsRepeatable: true, NeedsLeader: true) { Request = request },
            stop);

    /// <summary>Returns false if the watch needs a new stream. If the cause lasts, opening that stream reports it.</summary>
    public async Task<bool> MoveNextAsync()
    {
        try
        {
            return await _call.ResponseStream.MoveNext(CancellationToken.None).ConfigureAwait(false) && !IsLoginRefused();
        }
        catch (RpcException problem)
        {
            var status = problem.Status;
            return status.IsTemporary() || status.IsWrongMember() || ClientRules.NeedsLogin(status.Detail)
                ? false
                : throw new KvException(status.Describe(), status.StatusCode, problem);
        }
    }

    public Task RequestProgressAsync()
    {
        // A stream accepts one write at a time.
        lock (_gate)
        {
            return _sending = SendAfterAsync(_sending);
        }

        async Task SendAfterAsync(Task previous)
        {
            await previous.ConfigureAwait(false);
            await MemberChannel.SendAsync(_call, new WatchRequest { ProgressRequest = new WatchProgressRequest() }).ConfigureAwait(false);
        }
    }

    public void Dispose() => _call.Dispose();

    private static async Task<WatchCall> AttemptAsync(WatchCreateRequest request, MemberChannel member, CallOptions options)
    {
        var watch = new WatchCall(request, member, options.Headers);
        try
        {
            // The deadline applies only to the first response.
            var first = watch._call.ResponseStream.MoveNext(CancellationToken.None).Observed();
            return !await first.WaitAsync(Background.Clamp(options.Deadline!.Value - DateTime.UtcNow), options.CancellationToken).ConfigureAwait(false)
                ? throw Failures.StreamEnded()
                : watch.IsLoginRefused() ? throw new RpcException(new Status(StatusCode.Unauthenticated, watch.Current.CancelReason)) : watch;
        }
        catch
        {
            watch.Dispose();
            throw;
        }
    }

    private bool IsLoginRefused() =>
        Current.Canceled && Member.Login.CanRenew && ClientRules.NeedsLogin(Current.CancelReason);
}
