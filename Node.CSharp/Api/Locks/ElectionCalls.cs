using Grpc.Core;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Lease;
using Kv.Node.Api.Responses;
using Kv.Node.Api.Watch;
using Kv.Node.Engine.Leases;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Common.Protos.Elections;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Locks;

/// <summary>Handles the Election service. Methods throw <see cref="EtcdException"/>. The leader is the candidate with the oldest
/// key, and the value of that key is the value it proclaims.</summary>
internal sealed class ElectionCalls(
    ReplicatedStore store, ServerLockQueue queue, WatchHub hub, LeaseManager keeper, LeaseCalls leases, ResponseHeaders headers, ResponseLoader loader)
{
    /// <summary>Waits until the candidate becomes the leader.</summary>
    public async ValueTask<CampaignResponse> CampaignAsync(CampaignRequest request, Caller caller, CallToken token)
    {
        await using var session = await SessionLease.OpenAsync(keeper, leases, request.Lease, caller, token);
        var value = request.Value.Memory;
        var entry = await queue.EnterAsync(new QueueKeys(request.Name), session.Id, value, caller, token);
        if (entry.Found is { } found
            && !(found.ValueLength == value.Length && (await store.Values.ReadAsync(found, token)).Span.SequenceEqual(value.Span))
            && await queue.ReplaceAsync(entry.Key, entry.Created, value, session.Id, caller, token) is null)
        {
            throw EtcdErrors.ElectionNotLeader;
        }

        if (await queue.WaitUntilFirstAsync(entry, token) is null)
        {
            throw EtcdErrors.ElectionNotLeader;
        }

        session.HandOver();
        return new CampaignResponse
        {
            // As in etcd, this is the revision at which the candidate joined, not the one at which it became the leader.
            Header = headers.At(entry.Revision),
            Leader = new LeaderKey
            {
                Name = request.Name,
                Key = Bytes.Wrap(entry.Key),
                Rev = entry.Created,
                Lease = session.Id,
            },
        };
    }

    public async ValueTask<ProclaimResponse> ProclaimAsync(ProclaimRequest request, Caller caller, CallToken token)
    {
        var leader = Demand(request.Leader);
        await using var session = await SessionLease.OpenAsync(keeper, leases, leader.Lease, caller, token);
        var revision = await queue.ReplaceAsync(
                leader.Key.Memory, leader.Rev, request.Value.Memory, session.Id, caller, token)
            ?? throw EtcdErrors.ElectionNotLeader;
        session.HandOver();
        return new ProclaimResponse { Header = headers.At(revision) };
    }

    /// <summary>Resigns from leadership. Succeeds even if the leadership has already been lost.</summary>
    public async ValueTask<ResignResponse> ResignAsync(ResignRequest request, Caller caller, CallToken token)
    {
        var leader = Demand(request.Leader);
        return new ResignResponse
        {
            Header = headers.At(await queue.LeaveAsync(leader.Key.Memory, leader.Rev, caller, token)),
        };
    }

    public async ValueTask<LeaderResponse> LeaderAsync(LeaderRequest request, Caller caller, CallToken token)
    {
        var keys = new QueueKeys(request.Name);
        var state = await ReadAsync(keys, caller, token);
        return FirstIn(state, keys) is { } first
            ? await loader.RespondAsync(first, PlanAt(state.Revision), token)
            : throw EtcdErrors.ElectionNoLeader;
    }

    /// <summary>Sends the current leader and each value that a leader proclaims, until the token is cancelled.</summary>
    public async Task ObserveAsync(
        LeaderRequest request,
        IAsyncStreamWriter<LeaderResponse> responses,
        CallIdentity identity,
        CancellationToken token)
    {
        var keys = new QueueKeys(request.Name);
        var caller = await identity.IdentifyAsync(token);
        var state = await ReadAsync(keys, caller, token);
        var call = new CallToken(token) { Recipient = identity.Recipient };
        Row? sent = null;
        while (true)
        {
            if (FirstIn(state, keys) is { } leader)
            {
                // After a compaction, this can be the row that was sent last.
                if ((leader.ModRevision, leader.SubRevision) != (sent?.ModRevision, sent?.SubRevision))
                {
                    await SendAsync(leader, state.Revision);
                }

                sent = await FollowAsync(leader, state.Revision + 1, SendAsync, token);
            }
            else
            {
                using var candidacy = hub.Expect(WatchRange.Of(keys.Prefix, keys.PrefixEnd), WatcherFlags.NoDelete);
                if (FirstIn(store.State, keys) is null)
                {
                    await candidacy.Revision.WaitAsync(token);
                }
            }

            state = store.State;
        }

        async Task SendAsync(Row leader, long revision)
        {
            // The stream may have begun before authentication was enabled.
            caller = caller.IsNobody || identity.EndsWithLogin ? await identity.IdentifyAsync(token) : caller;
            StoreErrors.ThrowIfAny(store.State.Auth.CheckStillReads(caller, keys.Prefix, keys.PrefixEnd));
            var loaded = await loader.LoadAsync(leader, PlanAt(revision), call);
            using var delivery = loader.Deliveries.Begin(call.Recipient, loaded.Claim, loaded);
            await responses.WriteAsync(loaded.Content, call);
        }
    }

    /// <summary>Returns the latest state after checking that the caller may read the candidates.</summary>
    private async ValueTask<StoreState> ReadAsync(QueueKeys keys, Caller caller, CallToken token)
    {
        var state = await store.ReadAsync(token);
        StoreErrors.ThrowIfAny(state.Auth.CheckRead(caller, keys.Prefix, keys.PrefixEnd));
        return state;
    }

    /// <summary>Sends the values that a leader proclaims, until its key is deleted or unread history has been
    /// compacted.</summary>
    /// <param name="leader">The leader's row, which has already been sent.</param>
    /// <param name="next">The first revision that has not been read.</param>
    /// <returns>The row that was sent last.</returns>
    private async Task<Row> FollowAsync(Row leader, long next, Func<Row, long, Task> send, CancellationToken token)
    {
        var key = leader.Key;
        while (true)
        {
            using var change = hub.Expect(WatchRange.Of(key, default), WatcherFlags.None);
            var state = store.State;
            if (next < state.CompactRevision)
            {
                return leader;
            }

            foreach (var row in state.RowsFrom(next).Where(row => row.Key.Span.SequenceEqual(key.Span)))
            {
                if (row.IsTombstone)
                {
                    return leader;
                }

                await send(row, row.ModRevision);
                leader = row;
            }

            next = await change.Revision.WaitAsync(token);
        }
    }

    private ResponsePlan<Row, LeaderResponse> PlanAt(long revision) =>
        new(ResponseSize.Of, (leader, values) => new() { Header = headers.At(revision), Kv = KvMessages.ToProto(leader, values.Of(leader)) });

    private static Row? FirstIn(StoreState state, QueueKeys keys)
    {
        var (error, reply) = state.Range(keys.First);
        StoreErrors.ThrowIfAny(error);
        return reply.Rows is [var first, ..] ? first : null;
    }

    private static LeaderKey Demand(LeaderKey? leader) =>
        leader switch
        {
            null => throw EtcdErrors.MissingLeaderKey,
            { Key.IsEmpty: true } => throw EtcdErrors.EmptyKey,
            _ => leader,
        };
}
