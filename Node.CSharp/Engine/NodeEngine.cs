using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Compaction;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Leases;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Priorities;
using Kv.Node.Engine.Purging;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Secrets;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Recording;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine;

/// <summary>A running member. Creates, starts and stops the subsystems and exposes their components to the services.</summary>
internal sealed class NodeEngine : IAsyncDisposable
{
    /// <summary>If more log than this was recovered, its memory is freed before clients are served.</summary>
    private const long RecoveredBytesMax = 64 << 20;

    private readonly NodeStorage _storage;
    private readonly IPeerNetwork _network;
    private readonly PipelineSubsystem _pipeline;
    private readonly SnapshotSubsystem _snapshots;
    private readonly ValueSubsystem _values;
    private readonly ReplicationSubsystem _replication;
    private readonly QuotaSubsystem _quotas;
    private readonly MembershipSubsystem _membership;
    private readonly IntegritySubsystem _integrity;
    private readonly SecretSubsystem _secrets;
    private readonly EtcdSubsystem _etcd;
    private readonly BackupSubsystem _backups;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<Exception> _fault = Promise.New<Exception>();
    private readonly long _recoveredBytes;

    public NodeEngine(
        NodeOptions options, NodeStorage storage, IPeerNetwork network, IPeerRequests peers, NodeMetrics metrics, HostServices host, ILogger logger)
    {
        (_storage, _network) = (storage, network);
        var (identity, clock) = (storage.Identity, host.Clock);
        ClusterClock = new ClusterClock(identity.MemberId, clock, network, () => Applier.State);
        var times = new TimeIndex(storage.Times, ClusterClock, logger);
        Context = new NodeContext(identity.MemberId, identity.ClusterId, options, host, metrics, logger, OnFault, _stopping.Token)
        {
            AppendTimes = storage.Backup is null ? null : times.Entries,
            Recorder = storage.Recording is { } files
                ? new Recorder(files, RecordingIdentityOf(identity, options, clock), clock, logger, new FaultBarrier("recorder", metrics, clock, logger))
                : null,
        };

        var repair = new ValueRepair(Context, storage.Values, peers, () => Applier.State);
        _pipeline = new(Context, storage, network, repair, () => _etcd!.IsUnproven());
        _snapshots = new(Context, storage, network, peers, _pipeline, () => Raft.State);
        _values = new(Context, storage, peers, repair, _pipeline, _snapshots, PublishAgain);
        _replication = new(
            Context, storage, network, peers, _pipeline, SnapshotExchange, _values, times, ClusterClock);
        Leases = new LeaseSubsystem(Context, _pipeline, _replication).Keeper;
        RevisionAges = new RevisionAges(RevisionTimes, ClusterClock);
        AutoCompactor.Schedule(Context, _replication, network, RevisionAges);
        _quotas = new(Context, network, _replication, _snapshots);
        _membership = new(Context, storage, network, peers, _pipeline, _replication, Leases, _quotas.Members);
        Joins = new(Context, network, peers, _replication, Membership);
        _integrity = new(Context, network, _pipeline, _replication, Transfer, _quotas.Capacities);
        _secrets = new(Context, storage, network, _replication, Releases, Health, _snapshots.Keeper);
        Priorities =
            new PrioritySubsystem(Context, network, _pipeline, _replication, Transfer, Health).Members;
        _etcd = new(Context, network, _pipeline, _replication, _membership, _quotas.Members, Hashes);
        _backups = new(Context, storage, _pipeline, _replication, _snapshots.Keeper.Pins);
        Purge = new(
            Context, storage.Values, Store, _values, _snapshots.Keeper, _pipeline.Log, _backups.Keeper,
            PublishAgain);
        PeerHandler = new PeerHandler(
            Context, Store, _pipeline.Mailbox, _membership.Members, _etcd, _pipeline.Log, _pipeline.Guard,
            Roster,
            _quotas.Full, Leadership, new DataKeyGate(Context, storage.DataKeys));

        _recoveredBytes = storage.Entries.Sum(entry => (long)entry.Data.Length);
        storage.Forget();
        metrics.AttachSource(ReadMetrics);
    }

    public NodeContext Context { get; }

    /// <summary>Completes with the exception if a fatal error occurs.</summary>
    public Task<Exception> Fault => _fault.Task;

    /// <inheritdoc cref="MemberList.Removed"/>
    public Task Removed => _membership.Members.Removed;

    public ReplicatedStore Store => _replication.Store;

    public RaftLoop Raft => _replication.Raft;

    public Applier Applier => _pipeline.Applier;

    public Leadership Leadership => _replication.Leadership;

    public LeadershipTransfer Transfer => _membership.Transfer;

    public MemberPriorities Priorities { get; }

    /// <summary>Leases; requests are forwarded to the leader.</summary>
    public LeaseManager Leases { get; }

    /// <summary>Membership changes; requests are forwarded to the leader.</summary>
    public MembershipKeeper Membership => _membership.Keeper;

    public ReleaseGate Releases => _membership.Releases;

    public bool AreValuesLagging => _values.Mover.IsLagging;

    public SecretKeeper Secrets => _secrets.Keeper;

    public V2History V2History => _quotas.V2History;

    public JoinSubsystem Joins { get; }

    public UnansweredChanges UnansweredChanges => _membership.Unanswered;

    public ValueRepair Values => _values.Repair;

    public StoragePurge Purge { get; }

    public ValueStatus ValueStatus => _values.Removals.Status;

    public StoreQuota Quota => _replication.Quota;

    public HealthMonitor Health => _integrity.Health;

    public KeySpaceHashes Hashes => _integrity.Hashes;

    public CorruptionMonitor Corruption => _integrity.Corruption;

    /// <summary>Compares the data with that of the cluster's etcd members, if any.</summary>
    public EtcdComparison EtcdComparison => _etcd.Comparison;

    /// <summary>Null without backups.</summary>
    public BackupKeeper? Backups => _backups.Keeper;

    /// <summary>Records when each revision was the latest on this member.</summary>
    public RevisionTimes RevisionTimes => _replication.Times.Revisions;

    public RevisionAges RevisionAges { get; }

    public ClusterClock ClusterClock { get; }

    public RosterKeeper Roster => _membership.Roster;

    public IPeerHandler PeerHandler { get; }

    public SnapshotExchange SnapshotExchange => _snapshots.Exchange;

    /// <summary>Reports to the leader where this member has to continue.</summary>
    public LogPosition ReadPosition()
    {
        // First, so that the position is not from before a snapshot that has just arrived.
        var isBusy = SnapshotExchange.IsReceiving || Applier.IsBehind || _values.Mover.IsBehind
            || _pipeline.Log.Shortage is not null || _quotas.Full.IsPaused;
        var raft = Raft.State;
        var commit = raft.Status.Commit;
        return new(commit, raft.TermAt(commit), isBusy || raft.Stall != Stall.None, _storage.Snapshots.Received);
    }

    /// <summary>Starts the threads and timers without waiting for them.</summary>
    public void Start()
    {
        Context.Heartbeats.Begin();
        _network.Start(PeerHandler);
        Context.Recorder?.Note(NoteKind.Started, Context.Options.Name);
        _membership.Start();
        _replication.Start();
        Context.Timers.Start();
    }

    /// <inheritdoc cref="MembershipSubsystem.PublishAsync"/>
    public async Task PublishAsync(CancellationToken token)
    {
        await Joins.FinishJoinAsync(token);
        await _membership.PublishAsync(token);
        await Releases.TryRecordAsync(token);
        if (_recoveredBytes > RecoveredBytesMax && HeapGuard.IsQuickToCollect(Store.State.MemoryBytes))
        {
            await _values.Mover.FinishAsync();
            await Applier.Copies.WhenAppliedAsync().WaitAsync(token);
            HeapGuard.Shrink();
        }
    }

    /// <summary>Stops the node after a fatal error.</summary>
    public void OnFault(Exception fault)
    {
        if (_fault.TrySetResult(fault))
        {
            Context.Recorder?.Note(NoteKind.Faulted, fault.Message);
            Context.Logger.EngineFailed(fault);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Store.IsStopped)
        {
            return;
        }

        Store.Stop();
        Context.Recorder?.Note(NoteKind.Stopping);
        _stopping.Cancel();
        await Context.Timers.Ticks.DisposeAsync();
        await Context.Timers.Housekeeping.DisposeAsync();
        // Before anything that waits for the disk.
        Store.FailAll();
        await Context.Timers.DiskWork.DisposeAsync();
        _secrets.Monitor.Check();
        _replication.Finish();
        Backups?.Dispose();
        await _snapshots.FinishAsync();
        await _values.FinishAsync();
        await _membership.FinishAsync();
        _storage.Dispose();
        _stopping.Dispose();
    }

    private static RecordingIdentity RecordingIdentityOf(WalIdentity identity, NodeOptions options, TimeProvider clock) =>
        new(identity.MemberId, identity.ClusterId, (ulong)clock.GetUtcNow().Ticks, (ulong)options.HeartbeatInterval.TotalMilliseconds,
            RecordingIdentity.ThisRelease);

    private void PublishAgain()
    {
        if (!Joins.IsJoining)
        {
            _ = _membership.TryPublishAsync(Context.Stopping);
        }
    }

    private MetricsReading ReadMetrics()
    {
        var (raft, state) = (Raft.State.Status, Store.State);
        return new MetricsReading
        {
            MemberId = Context.MemberId,
            HasLeader = Leadership.IsKnown,
            IsLeader = raft.Role == Role.Leader,
            IsLearner = Leadership.IsLearner,
            LeaderChanges = Leadership.LeadersSeen,
            ProposalsCommitted = raft.Commit,
            CommitWait = Health.CommitWait.TotalSeconds,
            ProposalsApplied = state.AppliedIndex,
            ProposalsPending = _pipeline.Proposals.Count,
            ProposalsFailed = _pipeline.Proposals.Failed,
            HeartbeatSendFailures = Context.Heartbeats.Late,
            ReadIndexesFailed = _pipeline.Reads.Failed,
            SlowReadIndexes = _pipeline.Reads.Slow,
            SnapshotsApplying = Applier.Restoring,
            Members = [.. state.Members.Select(member => member.Id)],
            RemovedMembers = state.RemovedMembers,
            Alarms = [.. state.Alarms.Select(alarm => (alarm.Item1, Alarms.NameOf(alarm.Item2)))],
            Features = [.. FeatureGates.Of(Context.Options)],
            StoreBytes = StoreQuota.BytesOf(state),
            PutBytes = state.PutBytes,
            DiskValueBytes = state.DiskBytes,
            ValueFileBytes = _storage.Values.Bytes,
            DamagedValues = _storage.Values.DamagedCount,
            MissingDataKeys = _secrets.Monitor.MissingCount,
            SecretsDue = state.CountSecretsDue(ClusterClock.GetUtcNow().AddDays(30).ToUnixTimeMilliseconds()),
            MissingValueBytes = _values.FileRepair.PendingBytes,
            OldestPinAge = _storage.Values.OldestPinAge.TotalSeconds,
            QuotaBytes = Quota.BindingLimitFor(state),
            StoreMemoryBytes = state.MemoryBytes,
            MemoryLimitBytes = Quota.Effective.MemoryBytes,
            BackupAge = Backups?.Age.TotalSeconds ?? 0,
            BackupCheckedAt = Backups?.Report.Checked ?? 0,
            DamagedBackupSnapshots = Backups?.Report.Damaged ?? 0,
            Keys = state.KeyCount,
            Revision = state.Revision,
            CompactRevision = state.CompactRevision,
            Leases = state.LeaseCount,
            AuthRevision = state.Auth.Revision,
            V2 = state.V2,
            ClusterVersion = state.ClusterVersion,
        };
    }
}
