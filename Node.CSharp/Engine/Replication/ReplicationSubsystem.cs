using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Replication;

/// <summary>Runs Raft over the pipeline, and offers the result as a replicated store.</summary>
internal sealed class ReplicationSubsystem
{
    /// <summary>Applied entries may use this fraction of the memory, and four times as much while a follower
    /// catches up.</summary>
    private const int TailShare = 16;

    private readonly NodeContext _node;
    private readonly PipelineSubsystem _pipeline;
    private readonly List<IDisposable> _workers = [];
    private IDisposable? _recorderThread;

    public ReplicationSubsystem(
        NodeContext node, NodeStorage storage, IPeerNetwork network, IPeerRequests peers, PipelineSubsystem pipeline, SnapshotExchange snapshots,
        ValueSubsystem values, TimeIndex times, ClusterClock clock)
    {
        (_node, _pipeline, Values, Times, Clock) = (node, pipeline, values, times, clock);
        Leadership = new Leadership(node, new LeadershipHistory(NameOf, node.Clock));
        var restored = RaftMachine.Restore(NewRaftOptions(storage.State), storage.HardState, storage.State.Mark, storage.Entries);
        Raft = new RaftLoop(node, restored, pipeline, snapshots, network, Leadership);
        Quota = new StoreQuota(node.Options, storage.Values.Space, node.Logger);
        Store = new ReplicatedStore(
            node, Quota, pipeline.Mailbox, pipeline.Proposals, pipeline.Reads, pipeline.Applier, values,
            pipeline.Log, Raft, clock);
        Calls = new PeerCalls(node, Store, Leadership, peers);
        var v2 = new V2Keeper(node, Store, clock);
        var clocks = new ClockMonitor(node, clock, NameOf);

        Leadership.Changed += (role, term, _) => v2.OnLeadership(role, term);
        Leadership.Changed += OnLeadership;
        pipeline.Applier.Applying += v2.OnApplying;
        node.Timers.Housekeeping.Every(V2Keeper.ExpiryInterval, v2.ExpireDue);
        node.Timers.DiskWork.Every(TimeIndex.Interval, RecordRevision);
        node.Timers.Housekeeping.Every(ClockMonitor.CheckInterval, clocks.LogDifferences);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, clock.UpdateCorrection);
        node.Warnings.Add(clocks.Warnings);
    }

    public Leadership Leadership { get; }

    public RaftLoop Raft { get; }

    public ValueSubsystem Values { get; }

    public StoreQuota Quota { get; }

    public ReplicatedStore Store { get; }

    public PeerCalls Calls { get; }

    public TimeIndex Times { get; }

    public ClusterClock Clock { get; }

    /// <summary>Starts the threads. Call this before the timers start.</summary>
    public void Start()
    {
        if (_node.Recorder is { } recorder)
        {
            _recorderThread = _node.Host.Threads.Serve("recorder", recorder.Writer, _node.Logger.RecorderFailed);
            // Unwritten records are lost if the process is killed, but each write wakes a thread.
            _node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, recorder.WakeWriter);
        }

        foreach (var (name, work) in new (string, IWork)[] { ("raft", Raft), ("wal", _pipeline.Log), ("apply", _pipeline.Applier) })
        {
            _workers.Add(_node.Host.Threads.Serve(name, work, _node.OnFault));
        }

        if (Store.State.Configuration.Voters is [var only] && only == _node.MemberId)
        {
            // The only voter can start an election immediately instead of waiting for the election timeout.
            _pipeline.Mailbox.Post(Input.CampaignRequested);
        }

        _pipeline.Applier.Signal.Set();
    }

    /// <summary>Waits for the threads to end.</summary>
    public void Finish()
    {
        _workers.ForEach(worker => worker.Dispose());
        _node.Recorder?.Finish();
        _recorderThread?.Dispose();
        _node.Recorder?.Dispose();
        Times.Flush();
    }

    private string NameOf(ulong id) =>
        Store.State.Members.FirstOrDefault(member => member.Id == id) is { Name.Length: > 0 } member ? member.Name : id.ToString("x");

    private RaftOptions NewRaftOptions(StoreState state)
    {
        // The seed only needs to differ between members and runs.
        var seed = _node.MemberId ^ (ulong)_node.Host.Clock.GetUtcNow().Ticks;
        var options = new RaftOptions(_node.MemberId, _node.Options.ElectionTicks, 1, seed)
        {
            PreVote = _node.Options.PreVote,
            StallTicks = _node.Options.ElectionTicks,
            // Three ticks take more than two heartbeat intervals.
            LateTicks = 3,
            LogNamesMembers = _node.Policy.For(state).LogNamesMembers,
            TailEntriesMax = _node.Options.SnapshotCatchUpEntries,
        };
        options.TailBytesMax = (int)ProcessMemory.Fit(options.TailBytesMax, TailShare);
        options.UncommittedBytesMax = (int)ProcessMemory.Fit(options.UncommittedBytesMax, share: 4);
        return options;
    }

    private void OnLeadership(Role role, ulong term, ulong leader)
    {
        _node.Logger.LeadershipChanged(role.ToString(), term, leader.ToString("x"));
        if (role == Role.Leader && Store.State is { ClusterVersion.Length: 0 } state && _node.Policy.For(state).MaintainsStore)
        {
            Store.PostAsLeader(Command.NewClusterVersion(EtcdVersion.Cluster), term);
        }
    }

    private void RecordRevision()
    {
        // Without a leader this member may lag behind, and would record old revisions as new.
        if (Leadership.Leader != 0)
        {
            Times.Record(Store.State.Revision);
        }
    }
}
