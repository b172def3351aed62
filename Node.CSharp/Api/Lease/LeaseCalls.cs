using System.Buffers.Binary;
using System.Security.Cryptography;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Leases;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Lease;

/// <summary>Handles the Lease service for gRPC and JSON. Methods throw <see cref="EtcdException"/>. The log contains leases and
/// their keys, but only the leader tracks their remaining time.</summary>
internal sealed class LeaseCalls(ReplicatedStore store, LeaseManager leases, ResponseHeaders headers)
{
    /// <summary>Maximum time to live in seconds, as in etcd.</summary>
    public const long TtlMax = 9_000_000_000;

    /// <summary>Time to live reported for an unknown lease.</summary>
    private const long NoSuchLease = -1;

    public async ValueTask<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, Caller caller, CallToken token)
    {
        if (request.TTL > TtlMax)
        {
            throw EtcdErrors.LeaseTtlTooLarge;
        }

        var id = request.ID == 0 ? NewId() : request.ID;
        var ttl = Math.Max(request.TTL, leases.MinimumTtl);
        var grant = Command.NewLeaseGrant(id, ttl);
        var outcome = await store.ProposeAsync(grant, caller, StoreState.BytesPerLease, token);
        var reply = outcome.ReplyOrThrow<LeaseReply>();
        return new LeaseGrantResponse { Header = headers.At(reply.Revision), ID = reply.Id, TTL = reply.Ttl };
    }

    public async ValueTask<LeaseRevokeResponse> RevokeAsync(LeaseRevokeRequest request, Caller caller, CallToken token)
    {
        var outcome = await store.ProposeAsync(Command.NewLeaseRevoke(request.ID), caller, token);
        return new LeaseRevokeResponse { Header = headers.At(outcome.ReplyOrThrow<Reply>().Revision) };
    }

    /// <summary>Renews leases until the client's requests end.</summary>
    public Task KeepAliveAsync(
        IAsyncStreamReader<LeaseKeepAliveRequest> requests,
        IAsyncStreamWriter<LeaseKeepAliveResponse> responses,
        CallIdentity identity,
        CancellationToken token) =>
        new KeepAliveStream((id, t) => RenewAsync(id, identity, t), headers, requests, responses).RunAsync(token);

    public async ValueTask<LeaseTimeToLiveResponse> TimeToLiveAsync(
        LeaseTimeToLiveRequest request,
        Caller caller,
        CallToken token)
    {
        await store.DemandAsync(state => CheckTimeToLive(state, request, caller), token);
        var (remaining, granted) = await leases.TimeToLiveAsync(request.ID, token);
        var isKnown = remaining != NoSuchLease;
        // The time comes from the leader and the keys from this member, so its state must be as recent as the leader's.
        var state = request.Keys && isKnown ? await store.ReadAsync(token) : store.State;
        var response = new LeaseTimeToLiveResponse
        {
            Header = headers.At(state.Revision),
            ID = request.ID,
            TTL = remaining,
            GrantedTTL = isKnown ? granted : 0,
        };
        if (request.Keys && isKnown)
        {
            StoreErrors.ThrowIfAny(CheckTimeToLive(state, request, caller));
            foreach (var key in state.LeaseKeys(request.ID))
            {
                response.Keys.Add(Bytes.Wrap(key));
            }
        }

        return response;
    }

    /// <summary>As in etcd, the list is only visible to callers who may read all keys attached to leases.</summary>
    public async ValueTask<LeaseLeasesResponse> LeasesAsync(LeaseLeasesRequest request, Caller caller, CallToken token)
    {
        var ids = leases.List();
        await store.DemandAsync(state => state.CheckLeases(caller), token);
        var response = new LeaseLeasesResponse { Header = headers.At(store.State.Revision) };
        foreach (var id in ids)
        {
            response.Leases.Add(new LeaseStatus { ID = id });
        }

        return response;
    }

    /// <summary>Checks permissions for each renewal, because tokens expire and roles change while a stream is open.</summary>
    private Task<long> RenewAsync(long id, CallIdentity identity, CancellationToken token) =>
        store.State.Auth.IsEnabled ? RenewCheckedAsync(id, identity, token) : leases.RenewAsync(id, token);

    private async Task<long> RenewCheckedAsync(long id, CallIdentity identity, CancellationToken token)
    {
        try
        {
            await identity.DemandAsync(caller => store.DemandAsync(state => state.CheckLeaseRenewal(caller, id), token), token);
        }
        catch (EtcdException refusal)
        {
            identity.Log(new LeaseKeepAliveRequest { ID = id }, refusal);
            throw;
        }

        return await leases.RenewAsync(id, token);
    }

    /// <summary>Reading permissions are only required if the request asks for the keys of the lease.</summary>
    private static StoreError CheckTimeToLive(StoreState state, LeaseTimeToLiveRequest request, Caller caller) =>
        request.Keys ? state.CheckLeaseKeys(caller, request.ID) : state.Auth.CheckUser(caller);

    /// <summary>Returns a random positive ID with 16 hexadecimal and 19 decimal digits, so that nobody mistakes one form for the
    /// other. If it is already in use, the store refuses the grant.</summary>
    private static long NewId()
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        long id;
        do
        {
            RandomNumberGenerator.Fill(bytes);
            id = BinaryPrimitives.ReadInt64LittleEndian(bytes) & long.MaxValue;
        }
        while (id < 1L << 60);
        return id;
    }
}
