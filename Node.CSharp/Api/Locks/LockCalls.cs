using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Lease;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Leases;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Common.Protos.Locks;

namespace Kv.Node.Api.Locks;

/// <summary>Handles the Lock service. Methods throw <see cref="EtcdException"/>. The caller holds the lock for as long as the
/// returned key exists. The key is deleted when its lease ends.</summary>
internal sealed class LockCalls(
    ServerLockQueue queue, LeaseManager keeper, LeaseCalls leases, KvCalls kv, ResponseHeaders headers)
{
    /// <summary>Waits until the caller's lease holds the lock. Returns immediately if it already does.</summary>
    public async ValueTask<LockResponse> LockAsync(LockRequest request, Caller caller, CallToken token)
    {
        await using var session = await SessionLease.OpenAsync(keeper, leases, request.Lease, caller, token);
        var entry = await queue.EnterAsync(new QueueKeys(request.Name), session.Id, default, caller, token);
        var revision = await queue.WaitUntilFirstAsync(entry, token) ?? throw EtcdErrors.LockSessionExpired;
        session.HandOver();
        return new LockResponse { Header = headers.At(revision), Key = Bytes.Wrap(entry.Key) };
    }

    /// <summary>Deletes the key. Succeeds even if the key does not exist.</summary>
    public async ValueTask<UnlockResponse> UnlockAsync(UnlockRequest request, Caller caller, CallToken token)
    {
        var deleted = await kv.DeleteRangeAsync(new DeleteRangeRequest { Key = request.Key }, caller, token);
        return new UnlockResponse { Header = deleted.Header };
    }
}
