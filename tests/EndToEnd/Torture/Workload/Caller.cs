using Checking;
using Etcdserverpb;
using Grpc.Core;

namespace Torture.Workload;

/// <summary>A client with one request at a time. It sends requests and records them with the times of call and return. An error
/// is recorded as a failure only if the request certainly has no effect, now or later; for all other errors the outcome is
/// unknown.</summary>
internal sealed class Caller(WorkloadContext context, int id)
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(4);

    private static readonly string[] Refusals =
    [
        "etcdserver: mvcc: database space exceeded", "etcdserver: requested lease not found", "etcdserver: too many requests",
        "etcdserver: mvcc: required revision has been compacted", "etcdserver: mvcc: required revision is a future revision",
        "etcdserver: rpc not supported for learner", "etcdserver: duplicate key given in txn request",
        "etcdserver: invalid auth token", "etcdserver: revision of auth store is old",
    ];

    public int Id => id;

    /// <summary>The deadline of a call that starts now.</summary>
    public static DateTime Deadline => DateTime.UtcNow + TimeLimit;

    /// <summary>True for the exceptions of a stream that failed or was canceled.</summary>
    public static bool IsBroken(Exception e) =>
        e is RpcException or OperationCanceledException or InvalidOperationException or IOException or HttpRequestException;

    /// <summary>Sends a request.</summary>
    public async Task<Operation> AskAsync(Endpoint endpoint, Request request)
    {
        var operation = context.History.Call(id, request, WorkloadContext.Now, endpoint.Name);
        try
        {
            var reply = await SendAsync(endpoint, request);
            context.History.Return(operation, reply, WorkloadContext.Now);
            context.NoteRevision(reply.Revision);
        }
        catch (RpcException e)
        {
            End(operation, e);
            await endpoint.Client.RenewLoginAsync(e);
        }

        return operation;
    }

    /// <summary>Grants a lease with a new id.</summary>
    /// <returns>Null, after a pause, if the grant failed or its outcome is unknown.</returns>
    public async Task<LeaseRecord?> GrantAsync(Endpoint endpoint, Random random, int seconds)
    {
        var lease = random.NextInt64(1, long.MaxValue);
        var operation = context.History.Call(id, new GrantLease(lease), WorkloadContext.Now, endpoint.Name);
        try
        {
            var reply = await endpoint.Client.Lease.LeaseGrantAsync(new LeaseGrantRequest { ID = lease, TTL = seconds }, deadline: Deadline);
            context.History.Return(operation, new DoneReply(reply.Header.Revision), WorkloadContext.Now);
            return context.History.Granted(lease, reply.TTL * 1_000_000_000, operation.CallTime);
        }
        catch (RpcException e)
        {
            End(operation, e);
            await endpoint.Client.RenewLoginAsync(e);
            await Task.Delay(random.Next(200), CancellationToken.None);
            return null;
        }
    }

    /// <summary>Revokes a lease.</summary>
    public Task<Operation> RevokeAsync(Endpoint endpoint, LeaseRecord lease)
    {
        context.History.Revoking(lease, WorkloadContext.Now);
        return AskAsync(endpoint, new RevokeLease(lease.Id));
    }

    private void End(Operation operation, RpcException e)
    {
        if (IsRefusal(e))
        {
            context.History.Fail(operation, e.Status.Detail, WorkloadContext.Now);
        }
        else
        {
            context.History.Unknown(operation, $"{e.StatusCode}: {e.Status.Detail}", WorkloadContext.Now);
        }
    }

    /// <summary>True if a request certainly has no effect: the server reports this, or the request was never sent.</summary>
    private static bool IsRefusal(RpcException e) => Refusals.Contains(e.Status.Detail)
        || e.Status is { StatusCode: StatusCode.Unavailable, Detail: "Error connecting to subchannel." }
        || e.Status.DebugException is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };

    private async Task<Reply> SendAsync(Endpoint endpoint, Request request)
    {
        var kv = endpoint.Client.Kv;
        var deadline = DateTime.UtcNow + context.TimeLimit;
        return request switch
        {
            Put put => MessageMapping.Of(await kv.PutAsync(MessageMapping.Of(put), deadline: deadline)),
            DeleteRange delete => MessageMapping.Of(await kv.DeleteRangeAsync(MessageMapping.Of(delete), deadline: deadline)),
            ReadRange read => MessageMapping.Of(await kv.RangeAsync(MessageMapping.Of(read), deadline: deadline)),
            Txn txn => MessageMapping.Of(await kv.TxnAsync(MessageMapping.Of(txn), deadline: deadline)),
            Compact compact => new DoneReply(
                (await kv.CompactAsync(new CompactionRequest { Revision = compact.Revision }, deadline: deadline)).Header.Revision),
            RevokeLease revoke => new DoneReply(
                (await endpoint.Client.Lease.LeaseRevokeAsync(new LeaseRevokeRequest { ID = revoke.Lease }, deadline: deadline)).Header.Revision),
            _ => throw new ArgumentException($"cannot be sent: {request}", nameof(request)),
        };
    }
}
