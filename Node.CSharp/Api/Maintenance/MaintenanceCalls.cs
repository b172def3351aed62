using System.Diagnostics;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Responses;
using Kv.Node.Engine;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Purging;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage.EtcdFile;
using Kv.Node.Storage.Times;

namespace Kv.Node.Api.Maintenance;

/// <summary>Handles the Maintenance service for gRPC and JSON. Methods throw <see cref="EtcdException"/>.</summary>
internal sealed class MaintenanceCalls(
    ReplicatedStore store, RaftLoop loop, Leadership leadership, LeadershipTransfer transfer, StoreQuota quota, KeySpaceHashes hashes,
    EtcdComparison comparison, StoragePurge purge, HealthMonitor health, ResponseHeaders headers,
    NodeContext node, ClusterClock clock, RevisionTimes times)
{
    private const int AlarmsMax = 1_000;

    public ValueTask<StatusResponse> StatusAsync(StatusRequest request, Caller caller, CallToken token)
    {
        var state = store.State;
        var raft = loop.State.Status;
        var response = new StatusResponse
        {
            Header = headers.At(state.Revision),
            Version = EtcdVersion.Server,
            // A compaction frees memory directly, so there are no unused pages and both sizes are the same.
            DbSize = StoreQuota.BytesOf(state),
            DbSizeInUse = StoreQuota.BytesOf(state),
            DbSizeQuota = quota.BindingLimitFor(state),
            Leader = raft.Leader,
            RaftIndex = raft.Commit,
            RaftTerm = raft.Term,
            RaftAppliedIndex = state.AppliedIndex,
            IsLearner = leadership.IsLearner,
            StorageVersion = EtcdVersion.Storage,
            DowngradeInfo = new DowngradeInfo
            {
                Enabled = state.DowngradeTarget.Length > 0,
                TargetVersion = state.DowngradeTarget,
            },
            LeaderPriority = node.Options.LeaderPriority,
            EqualToEtcdAt = state.Etcd is null ? 0 : comparison.EqualAt,
        };
        if (request.Clock)
        {
            var confirmed = clock.GetConfirmedTime().ToUnixTimeMilliseconds();
            response.Time = confirmed > 0 ? confirmed : -1;
        }

        if (request.History)
        {
            var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
            response.OldestRevision = Math.Max(1, state.CompactRevision);
            response.HistorySince = now - times.AgeOf(response.OldestRevision, now).Age;
            response.KvVersion = ProductVersion.Product;
        }

        response.Warnings.Add(node.Warnings.Current);
        response.ReplacedClusters.Add(node.ReplacedClusters);
        foreach (var (member, kind) in state.Alarms)
        {
            response.Errors.Add($"memberID:{member} alarm:{Alarms.NameOf(kind)} ");
        }

        if (raft.Leader == 0)
        {
            response.Errors.Add(EtcdErrors.NoLeader.Message);
        }

        var verdict = new HealthVerdict();
        foreach (var problem in health.FindProblems())
        {
            verdict.Problems.Add(problem.Detail ?? problem.Reason);
            // The errors already have the alarms and the missing leader, in etcd's words.
            if (problem.Kind is HealthProblem.Stall or HealthProblem.Values
                or HealthProblem.NoWrites or HealthProblem.LowDisk
                or HealthProblem.DataKey or HealthProblem.AuditLog)
            {
                response.Errors.Add(problem.Detail ?? problem.Reason);
            }
        }

        // Tools treat any error as a failure, so the advice appears only once writes are refused.
        var hasAlarm = state.Alarms.Any(alarm => alarm.Item2 == AlarmKind.NoSpace);
        if ((hasAlarm || store.FullMember is not null) && quota.IsNearlyFull(state))
        {
            response.Errors.Add(quota.AdviceFor(state));
            verdict.Problems.Add(quota.AdviceFor(state));
        }

        response.Verdict = response.Errors.Count > 0 ? verdict : null;
        return new(response);
    }

    /// <summary>Returns the hash of the rows at a revision. As in etcd, the hash for a recent compaction is the one computed when
    /// its rows were removed.</summary>
    public async ValueTask<HashKVResponse> HashKvAsync(HashKVRequest request, Caller caller, CallToken token)
    {
        var started = Stopwatch.GetTimestamp();
        using var reading = MaintenanceMetrics.Reading();
        var hash = await hashes.AtAsync(request.Revision, token);
        MaintenanceMetrics.CountHashRevision(started);
        return new HashKVResponse
        {
            Header = headers.Now(),
            Hash = hash.Hash,
            CompactRevision = hash.CompactRevision,
            HashRevision = hash.Revision,
        };
    }

    /// <summary>Returns the hash of the whole store in the format of a snapshot file.</summary>
    public ValueTask<HashResponse> HashAsync(HashRequest request, Caller caller, CallToken token)
    {
        var state = store.State;
        var started = Stopwatch.GetTimestamp();
        using var reading = MaintenanceMetrics.Reading();
        var hash = EtcdHash.Of(state, token);
        MaintenanceMetrics.CountHash(started);
        return new(new HashResponse { Header = headers.At(state.Revision), Hash = hash });
    }

    /// <summary>Replaces the files with deleted data. As in etcd, the response has no header.</summary>
    public async ValueTask<DefragmentResponse> DefragmentAsync(
        DefragmentRequest request, Caller caller, CallToken token)
    {
        var started = Stopwatch.GetTimestamp();
        await purge.RunAsync(token);
        MaintenanceMetrics.CountDefragment(started);
        return new();
    }

    public async ValueTask<AlarmResponse> AlarmAsync(AlarmRequest request, Caller caller, CallToken token)
    {
        var kind = (AlarmKind)request.Alarm;
        if (request.Action == AlarmRequest.Types.AlarmAction.Get)
        {
            await store.DemandAsync(state => state.Auth.CheckUser(caller), token);
            return ListAlarms(store.State, kind);
        }

        await store.DemandAsync(state => state.Auth.CheckRoot(caller), token);
        var response = new AlarmResponse { Header = headers.Now() };
        var raises = request.Action == AlarmRequest.Types.AlarmAction.Activate;
        if (kind is not (AlarmKind.NoSpace or AlarmKind.Corrupt) || store.State.HasAlarm(request.MemberID, kind) == raises)
        {
            return response;
        }

        // As in etcd, a client can raise an alarm for any id.
        if (raises && store.State.Alarms.Count >= AlarmsMax)
        {
            throw new EtcdException(
                StatusCode.ResourceExhausted, "etcdserver: too many alarms; disarm some alarms first");
        }

        var command = raises
            ? Command.NewAlarmRaise(request.MemberID, kind)
            : Command.NewAlarmClear(request.MemberID, kind);
        var outcome = await store.ProposeAsync(command, caller, token);
        response.Header = headers.At(outcome.ReplyOrThrow<Reply>().Revision);
        response.Alarms.Add(new AlarmMember { MemberID = request.MemberID, Alarm = request.Alarm });
        return response;
    }

    /// <summary>Returns once the target has become the leader.</summary>
    public async ValueTask<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request, Caller caller, CallToken token)
    {
        await transfer.MoveToAsync(request.TargetID, token);
        return new MoveLeaderResponse { Header = headers.Now() };
    }

    private AlarmResponse ListAlarms(StoreState state, AlarmKind wanted)
    {
        var response = new AlarmResponse { Header = headers.At(state.Revision) };
        foreach (var (member, kind) in state.Alarms)
        {
            if (wanted == AlarmKind.None || wanted == kind)
            {
                response.Alarms.Add(new AlarmMember { MemberID = member, Alarm = (AlarmType)kind });
            }
        }

        return response;
    }
}
