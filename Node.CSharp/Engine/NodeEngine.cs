using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Compaction;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Leases;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Recording;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine;

/// <summary>A running member. Creates, starts and stops the components of the engine and exposes them to the services.</summary>
internal sealed class NodeEngine : IAsyncDisposable
{
    /// <summary>Interval of periodic work that needs no disk, except heartbeats.</summary>
    private static readonly TimeSpan HousekeepingInterval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan DiskWorkInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>If more log than this was recovered, its memory is freed before clients are served.</summary>
    private const long RecoveredBytesMax = 64 << 20;

    private readonly NodeStorage _storage;
    private readonly IPeerNetwork _network;
    private readonly Mailbox _mailbox = new();
    private readonly ProposalTable _proposals;
    private readonly ReadGate _reads;
    private readonly LogWriter _log;
    private readonly Applier _applier;
    private readonly SnapshotKeeper _snapshots;
    private readonly ValueMover _values;
    private readonly ValueScrubber _scrubber;
    private readonly MemberList _members;
    private readonly RevisionRecorder _revisions;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<Exception> _fault = Promise.New<Exception>();
    private readonly List<IDisposable> _workers = [];
    private readonly PeriodicTasks _ticks;
    private readonly PeriodicTasks _housekeeping;
    private readonly PeriodicTasks _diskWork;
    private readonly long _recoveredBytes;
    private IDisposable? _recorderThread;

    public NodeEngine(
        NodeOptions options, NodeStorage storage, IPeerNetwork network, IPeerQuestions peers, NodeMetrics metrics, HostServices host, ILogger logger)
    {
        (_storage, _network) = (storage, network);
        var (identity, clock) = (storage.Identity, host.Clock);
        Context = new NodeContext(identity.MemberId, identity.ClusterId, options, host, metrics, logger, OnFault, _stopping.Token)
        {
            AppendTimes = storage.Backup is null ? null : new AppendTimes(clock, new FaultBarrier("backup", metrics, clock, logger)),
            Recorder = storage.Recording is { } files
                ? new Recorder(files, RecordingIdentityOf(identity, options, clock), clock, logger, new FaultBarrier("recorder", metrics, clock, logger))
                : null,
        };

        _proposals = new ProposalTable(host, Context.RequestTimeout);
        _reads = new ReadGate(_mailbox, host, Context.RequestTimeout, slowAfter: options.ElectionTimeout / 2);
        _applier = new Applier(Context, storage.State, _mailbox, _proposals, _reads)
        {
            RecoveredIndex = storage.Entries is [.., var last] ? last.Index : storage.State.AppliedIndex,
        };
        var guard = new PromotionGuard(network.Send) { IsActive = IsUnproven };
        _log = new LogWriter(storage.Log, _mailbox, guard.Send, metrics);
        _snapshots = new SnapshotKeeper(Context, storage.Snapshots, _log, storage.State.AppliedIndex, storage.Snapshots.CurrentBytes);
        if (storage.IsStateAfterSnapshot)
        {
            _snapshots.Request();
        }

        _values = new ValueMover(Context, storage.Values, _applier.Copies, storage.ValuesMovedUpTo);
        Cleaner = new ValueCleaner(
            Context, storage.Values, _applier.Copies, _values, _snapshots, () => _applier.State, () => _ = TryPublishAsync(Context.Stopping));
        AppliedLog OpenLog() => new(storage.Disk, DataDirectory.Log(options), _log.Written);
        var logSender = new LogSender(Context, storage.Log.Options, OpenLog, _snapshots, network, peers, () => Raft!.State);
        SnapshotExchange = new SnapshotExchange(
            Context, storage.Snapshots, network, _mailbox, _applier, logSender, () => Raft!.State.Stall != Stall.None);
        Leadership = new Leadership(Context, new LeadershipHistory(NameOf, clock));
        Raft = new RaftLoop(
            Context, RaftMachine.Restore(NewRaftOptions(), storage.HardState, storage.State.Mark, storage.Entries),
            _mailbox, _proposals, _reads, _log, _applier, SnapshotExchange, network, guard, Leadership);

        Quota = new StoreQuota(options, logger);
        Store = new ReplicatedStore(Context, Quota, _mailbox, _proposals, _reads, _applier, _values, _log, Raft);
        var calls = new PeerCalls(Context, Store, Leadership, peers);
        Values = new ValueRepair(Context, _applier, peers);
        storage.Values.FindElsewhere = Values.Find;
        storage.Values.OnRead = took => metrics.ValueReadDuration.Observe(took.TotalSeconds);
        _scrubber = new ValueScrubber(Context, storage.Disk, DataDirectory.Scrub(options));
        Leases = new LeaseKeeper(Context, Store, calls);
        Transfer = new LeadershipTransfer(Context, Store, Leadership, Raft, _mailbox, Leases);
        Health = new HealthMonitor(Context, Store, _log, Raft, Transfer);
        _members = new MemberList(Context, storage.Entries, network);
        var quotas = new MemberQuotas(Context, Store, Quota, calls);
        UnansweredChanges = new UnansweredChanges(Context, Store, _members, network, calls);
        Membership = new MembershipKeeper(
            Context, Store, Leadership, Raft, _mailbox, _proposals, network, calls, Transfer, quotas, UnansweredChanges);
        var compactionHashes = new CompactionHashes(host.Threads, OnFault);
        Hashes = new KeySpaceHashes(Store, compactionHashes);
        Corruption = new CorruptionMonitor(Context, Store, Leadership, network, calls, Hashes);
        EtcdComparison = new EtcdComparison(Context, Store, Leadership, network, calls, Hashes, Membership) { IsUnproven = IsUnproven };
        var upgrades = new EtcdUpgrades(Context, network, Leadership);
        var mixed = new MixedLeadership(Context, Store, Leadership, Raft, network, Transfer, quotas);
        var quotaAlarm = new QuotaAlarm(Context, Store, Quota);
        var v2 = new V2Keeper(Context, Store);
        _recoveredBytes = storage.Entries.Sum(entry => (long)entry.Data.Length);
        storage.Forget();
        _revisions = new RevisionRecorder(storage.RevisionTimes, clock, logger);
        Roster = new RosterKeeper(Context, new RosterFile(storage.Disk, options), storage.Roster, Store, Raft, _log, peers);
        PeerHandler = new PeerHandler(Context, Store, _mailbox, _members, upgrades, _log, guard, Roster);

        if (storage.Backup is { } destination)
        {
            var log = OpenLog();
            var own = new BackupIdentity(identity.ClusterId, storage.Disk, DataDirectory.Backup(options), log);
            Backups = new BackupKeeper(Context, Store, Leadership, calls, network, destination, log, own);
        }

        _snapshots.LimitRelease = index =>
            _log.Shortage is null ? Math.Min(logSender.LimitRelease(index), Backups?.LimitRelease(index) ?? index) : index;

        metrics.AttachSource(ReadMetrics);
        Store.QuotaExceeded += quotaAlarm.Raise;
        Leadership.Changed += (role, term, _) => Leases.OnLeadership(role, term);
        Leadership.Changed += (role, term, _) => v2.OnLeadership(role, term);
        Leadership.Changed += OnLeadership;
        _applier.Applying += upgrades.OnApplying;
        _applier.Applying += compactionHashes.OnApplying;
        _applier.Applying += Leases.OnApplying;
        _applier.Applying += v2.OnApplying;
        _applier.Published += batch => _members.Update(batch.After);
        _applier.Published += _values.OnApplied;
        _applier.Completed += _snapshots.OnApplied;

        // Heartbeats have their own timer and thread, so that other work cannot delay them.
        _ticks = new PeriodicTasks(clock, options.HeartbeatInterval, OnFault);
        _ticks.Every(options.HeartbeatInterval, _mailbox.Tick);
        _housekeeping = new PeriodicTasks(clock, HousekeepingInterval, OnFault);
        _housekeeping.Every(HousekeepingInterval, Leases.Tick);
        _housekeeping.Every(HousekeepingInterval, () => upgrades.Check(Store));
        _housekeeping.Every(2 * HousekeepingInterval, ExpireProposals);
        _housekeeping.Every(5 * HousekeepingInterval, quotaAlarm.ClearIfRoom);
        _housekeeping.Every(5 * HousekeepingInterval, quotas.Check);
        _housekeeping.Every(5 * HousekeepingInterval, Health.Check);
        _housekeeping.Every(5 * HousekeepingInterval, mixed.Check);
        _housekeeping.Every(5 * HousekeepingInterval, EtcdComparison.Check);
        _housekeeping.Every(5 * HousekeepingInterval, () => _members.NotifyRemoved(Store.State));
        _housekeeping.Every(5 * HousekeepingInterval, () => _snapshots.Consider(Store.State));
        _housekeeping.Every(5 * HousekeepingInterval, () => _values.Consider(() => Store.State));
        _housekeeping.Every(HousekeepingInterval, () => _applier.Heap.Follow(host.CheckHeap(), _applier.Signal));
        _housekeeping.Every(ValueScrubber.Interval, () => _scrubber.CheckNext(Store.State));
        _housekeeping.Every(RosterKeeper.RetryInterval, Roster.Check);
        _housekeeping.Every(V2Keeper.ExpiryInterval, v2.ExpireDue);

        // A hung disk blocks this timer's thread. Deadlines, leases and health checks must not wait for it.
        _diskWork = new PeriodicTasks(clock, DiskWorkInterval, OnFault);
        _diskWork.Every(DiskWorkInterval, Cleaner.Check);
        _diskWork.Every(DiskWorkInterval, SnapshotExchange.Expire);
        _diskWork.Every(storage.Values.Options.ReleaseInterval, Cleaner.Release);
        _diskWork.Every(RevisionRecorder.Interval, RecordRevision);
        if (Backups is not null)
        {
            _diskWork.Every(BackupKeeper.CheckInterval, Backups.Check);
        }

        ScheduleChecks();
    }

    public NodeContext Context { get; }

    /// <summary>Completes with the exception if a fatal error occurs.</summary>
    public Task<Exception> Fault => _fault.Task;

    /// <inheritdoc cref="MemberList.Removed"/>
    public Task Removed => _members.Removed;

    public ReplicatedStore Store { get; }

    public RaftLoop Raft { get; }

    public Applier Applier => _applier;

    public Leadership Leadership { get; }

    public LeadershipTransfer Transfer { get; }

    /// <summary>Leases; requests are forwarded to the leader.</summary>
    public LeaseKeeper Leases { get; }

    /// <summary>Membership changes; requests are forwarded to the leader.</summary>
    public MembershipKeeper Membership { get; }

    public UnansweredChanges UnansweredChanges { get; }

    public ValueRepair Values { get; }

    public ValueCleaner Cleaner { get; }

    public StoreQuota Quota { get; }

    public HealthMonitor Health { get; }

    public KeySpaceHashes Hashes { get; }

    public CorruptionMonitor Corruption { get; }

    /// <summary>Compares the data with that of the cluster's etcd members, if any.</summary>
    public EtcdComparison EtcdComparison { get; }

    /// <summary>Null without backups.</summary>
    public BackupKeeper? Backups { get; }

    /// <summary>Records when each revision was the latest on this member.</summary>
    public RevisionTimes RevisionTimes => _revisions.Times;

    public RosterKeeper Roster { get; }

    public IPeerHandler PeerHandler { get; }

    public SnapshotExchange SnapshotExchange { get; }

    /// <summary>Reports to the leader where this member has to continue.</summary>
    public LogPosition ReadPosition()
    {
        // First, so that the position is not from before a snapshot that has just arrived.
        var isBusy = SnapshotExchange.IsReceiving || _applier.IsBehind || _values.IsBehind || _log.Shortage is not null;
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
        _members.Update(Store.State);
        if (Context.Recorder is not null)
        {
            _recorderThread = Context.Host.Threads.Serve("recorder", Context.Recorder.Writer, Context.Logger.RecorderFailed);
            // Unwritten records are lost if the process is killed.
            _housekeeping.Every(HousekeepingInterval, Context.Recorder.WakeWriter);
        }

        foreach (var (name, work) in new (string, IWork)[] { ("raft", Raft), ("wal", _log), ("apply", _applier) })
        {
            _workers.Add(Context.Host.Threads.Serve(name, work, OnFault));
        }

        var voters = Store.State.Configuration.Voters;
        if (voters.Length == 1 && voters[0] == Context.MemberId)
        {
            // The only voter can start an election immediately instead of waiting for the election timeout.
            _mailbox.Post(Input.CampaignRequested);
        }

        _ticks.Start();
        _housekeeping.Start();
        _diskWork.Start();
        _applier.Signal.Set();
    }

    /// <summary>Publishes this member's name and client URLs, and completes when that is applied: a quorum then
    /// exists and requests can succeed. First waits until the log is durable. The other members treat a published
    /// member as started, so it could not rejoin if it crashed before that.</summary>
    public async Task PublishAsync(CancellationToken token)
    {
        await _log.Begun.WaitAsync(token);
        while (await TryPublishAsync(token) is { } error)
        {
            if (Store.IsStopped)
            {
                throw error;
            }

            if (_applier.WaitingEntries is > 0 and var waiting)
            {
                Context.Logger.ApplyingLog(waiting);
            }
            else
            {
                Context.Logger.PublishRetried(error.Message);
            }

            do
            {
                await Context.PauseAsync(token);
            }
            while (_applier.IsBehind && !Store.IsStopped);
        }

        Roster.Enroll();
        if (_recoveredBytes > RecoveredBytesMax && HeapGuard.IsQuickToCollect(Store.State.MemoryBytes))
        {
            await _values.FinishAsync();
            await _applier.Copies.WhenAppliedAsync().WaitAsync(token);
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
        await _ticks.DisposeAsync();
        await _housekeeping.DisposeAsync();
        Store.FailAll();
        await _diskWork.DisposeAsync();
        foreach (var worker in _workers)
        {
            worker.Dispose();
        }

        Context.Recorder?.Finish();
        _recorderThread?.Dispose();
        Context.Recorder?.Dispose();
        _revisions.Flush();
        await _snapshots.FinishAsync();
        await _values.FinishAsync();
        await Cleaner.FinishAsync();
        await _scrubber.FinishAsync();
        await Roster.FinishAsync();
        _storage.Dispose();
        _stopping.Dispose();
    }

    /// <summary>Returns null if the member was published, otherwise the error.</summary>
    private async Task<EtcdException?> TryPublishAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var urls = Context.Options.AdvertiseClientUrls.Select(u => u.OriginalString.TrimEnd('/')).ToArray();
        try
        {
            await Store.ProposeOwnAsync(Command.NewMemberPublish(Context.MemberId, Context.Options.Name, urls), token).AsTask().WaitAsync(token);
            return null;
        }
        catch (EtcdException error)
        {
            return error;
        }
    }

    /// <summary>True for a learner that follows an untested etcd release, until its data has matched that of the etcd
    /// members.</summary>
    private bool IsUnproven() =>
        Context.Options.AcceptEtcdRelease.Length > 0
        && _applier.State is { Etcd: { } rules } state
        && !EtcdReleases.IsKnown(rules.Release)
        && Array.IndexOf(state.Configuration.Voters, Context.MemberId) < 0
        && EtcdComparison.EqualAt == 0;

    private string NameOf(ulong id) =>
        Store.State.Members.FirstOrDefault(member => member.Id == id) is { Name.Length: > 0 } member ? member.Name : id.ToString("x");

    private static RecordingIdentity RecordingIdentityOf(WalIdentity identity, NodeOptions options, TimeProvider clock) =>
        new(identity.MemberId, identity.ClusterId, (ulong)clock.GetUtcNow().Ticks, (ulong)options.HeartbeatInterval.TotalMilliseconds,
            RecordingIdentity.ThisRelease);

    private RaftOptions NewRaftOptions()
    {
        // The seed only needs to differ between members and runs.
        return new RaftOptions(Context.MemberId, Context.Options.ElectionTicks, 1, Context.MemberId ^ (ulong)Context.Host.Clock.GetUtcNow().Ticks)
        {
            PreVote = Context.Options.PreVote,
            StallTicks = Context.Options.ElectionTicks,
            LogNamesMembers = _storage.State.Etcd is not null,
            TailEntriesMax = Context.Options.SnapshotCatchUpEntries,
        };
    }

    /// <summary>Schedules the optional checks.</summary>
    private void ScheduleChecks()
    {
        if (Context.Options.CorruptCheckTime > TimeSpan.Zero)
        {
            _housekeeping.Every(Context.Options.CorruptCheckTime, Corruption.CheckPresent);
        }

        if (Context.Options.CompactHashCheck && Context.Options.CompactHashCheckTime > TimeSpan.Zero)
        {
            _housekeeping.Every(Context.Options.CompactHashCheckTime, Corruption.CheckCompaction);
        }

        if (AutoCompactor.Create(Context, Store, Leadership) is { } compactor)
        {
            _housekeeping.Every(compactor.Interval, compactor.CompactIfDue);
        }
    }

    private void OnLeadership(Role role, ulong term, ulong leader)
    {
        Context.Logger.LeadershipChanged(role.ToString(), term, leader.ToString("x"));
        if (role == Role.Leader && Store.State is { ClusterVersion.Length: 0, Etcd: null })
        {
            Store.PostAsLeader(Command.NewClusterVersion(EtcdVersion.Cluster), term);
        }
    }

    /// <summary>Fails overdue proposals, or all proposals if this member has been removed from the cluster.</summary>
    private void ExpireProposals()
    {
        if (Removed.IsCompleted)
        {
            Store.FailAll();
        }
        else
        {
            _proposals.ExpireOverdue(Leadership.TimeoutError);
        }
    }

    private void RecordRevision()
    {
        // Without a leader this member may lag behind, and would record old revisions as new.
        if (Leadership.Leader != 0)
        {
            _revisions.Record(Store.State.Revision);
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
            ProposalsApplied = state.AppliedIndex,
            ProposalsPending = _proposals.Count,
            ProposalsFailed = _proposals.Failed,
            HeartbeatSendFailures = Context.Heartbeats.Late,
            ReadIndexesFailed = _reads.Failed,
            SlowReadIndexes = _reads.Slow,
            SnapshotsApplying = _applier.Restoring,
            Members = [.. state.Members.Select(member => member.Id)],
            RemovedMembers = state.RemovedMembers,
            Alarms = [.. state.Alarms.Select(alarm => (alarm.Item1, Alarms.NameOf(alarm.Item2)))],
            Features = [.. FeatureGates.Of(Context.Options)],
            StoreBytes = StoreQuota.BytesOf(state),
            PutBytes = state.PutBytes,
            DiskValueBytes = state.DiskBytes,
            ValueFileBytes = _storage.Values.Bytes,
            DamagedValues = _storage.Values.DamagedCount,
            QuotaBytes = Quota.Bytes,
            StoreMemoryBytes = state.MemoryBytes,
            MemoryLimitBytes = Quota.MemoryBytes,
            BackupAge = Backups?.Age.TotalSeconds ?? 0,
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
