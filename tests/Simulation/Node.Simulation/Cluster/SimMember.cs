using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Joining;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;
using Kv.Simulation.Disk;
using Kv.Simulation.Faults;
using Kv.Simulation.Network;
using Kv.Simulation.Time;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Simulation.Cluster;

/// <summary>A member of the cluster, running or not: its disk, its clock and, while it runs, the real node engine with
/// simulated I/O.</summary>
internal sealed class SimMember
{
    /// <summary>Shared by all members: metrics are not used here, and expensive to create.</summary>
    private static readonly NodeMetrics Metrics = new();

    private readonly World _world;
    private readonly Chance _chance;
    private NodeOptions _options;

    public SimMember(World world, int number, Chance chance, IReadOnlyList<InitialMember> cluster, bool isJoining)
    {
        (_world, _chance, Number) = (world, chance, number);
        Disk = new VirtualDisk(chance.Fork()) { Size = world.Swarm.DiskSizes.ElementAtOrDefault(number - 1) };
        var drift = world.Swarm.ClockDriftPermilleMax;
        Clock = new MemberClock(world.Events, 1000 + (int)chance.Between(-drift, drift));
        var swarm = world.Swarm;
        _options = new NodeOptions
        {
            Name = Name,
            DataDir = $"/{Name}",
            InitialAdvertisePeerUrls = [Url],
            AdvertiseClientUrls = [Url],
            InitialCluster = cluster,
            InitialClusterGiven = true,
            JoinsExistingCluster = isJoining,
            HeartbeatInterval = TimeSpan.FromMilliseconds(swarm.HeartbeatMs),
            ElectionTimeout = TimeSpan.FromMilliseconds(swarm.ElectionMs),
            PreVote = swarm.PreVote,
            LeaderPriority = Priority,
            SnapshotCount = swarm.SnapshotCount,
            SnapshotCatchUpEntries = swarm.CatchUpEntries,
            CompactionBatchLimit = swarm.CompactionBatch,
            CompactionSleepInterval = TimeSpan.FromMilliseconds(swarm.CompactionPauseMs),
            WatchProgressNotifyInterval = TimeSpan.FromMilliseconds(swarm.ProgressMs),
            MaxLearners = swarm.LearnersMax,
            StrictReconfigCheck = swarm.StrictReconfig,
            ResponseMemoryBytes = swarm.ResponseBytes,
            RecorderBytes = 0,
            Backup = swarm.Backup,
            AutoCompaction = swarm.AutoCompaction,
            QuotaAutoClear = swarm.AutoCompaction.IsOn,
            QuotaBackendBytes = swarm.QuotaBytes,
        };
        _options = StorageTuning.Fit(_options, Disk.SpaceOf(_options.DataDir));
    }

    /// <summary>Numbers start at 1.</summary>
    public int Number { get; }

    public string Name => $"m{Number}";

    public int Priority => _world.Swarm.Priorities.ElementAtOrDefault(Number - 1);

    public Uri Url => UrlOf(Number);

    public VirtualDisk Disk { get; private set; }

    public MemberClock Clock { get; }

    /// <summary>Null while the member is down.</summary>
    public SimProcess? Process { get; private set; }

    public long StartedAt { get; private set; }

    /// <summary>Null until the data directory is open.</summary>
    public NodeEngine? Engine { get; private set; }

    /// <summary>The member id on its disk; 0 before the first start with this disk.</summary>
    public ulong Id { get; private set; }

    /// <summary>Null unless it runs with --join.</summary>
    public Joiner? Joiner { get; private set; }

    /// <summary>True if it advertises the name and address of another machine.</summary>
    public bool IsCopy => _options.Name != Name;

    /// <summary>True for a machine with --join that an operator has added as a learner.</summary>
    public bool StaysLearner { get; set; }

    /// <summary>Receives messages from the network.</summary>
    public IPeerHandler? Handler { get; set; }

    /// <summary>Sends messages to other members.</summary>
    public MemberNetwork? Network { get; private set; }

    /// <summary>The client services; null until the member is ready.</summary>
    public NodeServices? Services { get; private set; }

    /// <summary>True after its removal from the cluster. It does not start again.</summary>
    public bool IsGone { get; private set; }

    /// <summary>True if the member communicates like an etcd member. Internally it is a Kv member.</summary>
    public bool IsOfEtcd => Number <= _world.Swarm.EtcdMembers;

    /// <summary>The etcd release that it reports. A restart may upgrade it, and some members are upgraded later than
    /// others.</summary>
    public string EtcdRelease => Starts > 1 + (Number % 3) && !IsUpgradeUndone ? _world.Swarm.EtcdUpgrade : _world.Swarm.EtcdRelease;

    public bool IsUpgradeUndone { get; set; }

    public bool IsJoining => _options.JoinsExistingCluster;

    public int Starts { get; private set; }

    /// <summary>Every second seed treats the store as a large one.</summary>
    private WalOptions Wal => new()
    {
        SegmentBytes = Disk.Size > 0 ? _options.Tuning.SegmentBytes : _world.Swarm.SegmentBytes,
        CatchUpStoreBytes = _world.Swarm.Seed % 2 == 0 ? 0 : long.MaxValue,
        CatchUpWindowBytes = 16_000,
    };

    /// <summary>Values move to small files as soon as they are applied. Every second start treats the log as a long one.</summary>
    private ValueOptions Values => Disk.Size > 0 ? ValueOptions.Of(_options.Tuning) : new()
    {
        LargeBytes = _world.Swarm.LargeValueBytes,
        FreshBytes = 0,
        StepBytes = 1,
        ReplayBytes = Starts % 2 == 0 ? 200 : long.MaxValue,
        FileBytes = 1_000,
        WasteBytes = 1_000,
        CleanBytes = 100,
        ReleaseInterval = TimeSpan.FromSeconds(2),
    };

    // Use addresses, because names would need a lookup.
    public static Uri UrlOf(int number) => new($"http://10.0.0.{number}:2380");

    /// <summary>True if it has a data directory, which then takes precedence over the initial cluster.</summary>
    public bool HasData { get; private set; }

    /// <summary>True after its disk was replaced by an empty one. The other members never let it rejoin.</summary>
    public bool HasLostData { get; private set; }

    /// <summary>Sets the members of the cluster that a new member joins.</summary>
    public void SetInitialCluster(IReadOnlyList<InitialMember> cluster) => _options = _options with { InitialCluster = cluster };

    public void UseJoin() => _options = _options with { Join = _world.Hosts, InitialClusterGiven = false };

    public void CopyConfiguration(SimMember original) => _options = original._options;

    /// <summary>Initializes its data as in a cluster with etcd members of this release.</summary>
    public void BeginWithEtcd(string release)
    {
        var cluster = ClusterIdentity.OfNewCluster(_options);
        var content = new StateImport();
        content.Follow(
            Configuration.OfVoters([.. cluster.Members.Select(member => member.Id)]), removed: [], version: $"{release[..3]}.0",
            downgradeTarget: "", EtcdReleases.RulesOf(release, _options));
        var state = content.Complete(cluster.ClusterId, [.. cluster.Members], alarms: [], index: 1, term: 1);
        RestoredDirectory.Write(Disk, _options, cluster, state, Wal with { InBackground = false });
        HasData = true;
    }

    public void Start()
    {
        if (Process is not null || IsGone || (_options.InitialCluster.Count == 0 && !_options.Joins))
        {
            return;
        }

        Starts++;
        var process = new SimProcess(_world.Events, _chance.Fork(), _world.Swarm, OnEscaped);
        (Process, StartedAt, Clock.Process) = (process, _world.Events.Now, process);
        process.Ran = () =>
        {
            _world.Observers.OnRan(this);
            _world.JoinFaults?.OnRan(this);
        };
        process.Run(() => _ = StartAsync(process));
    }

    /// <summary>Kills the process. <paramref name="cutsPower"/> also loses data that is not durable.</summary>
    public void Kill(bool cutsPower)
    {
        if (Process is not { } process)
        {
            return;
        }

        process.Recorder?.RunOnce();
        process.End();
        (Process, Engine, Handler, Services, Joiner) = (null, null, null, null, null);
        if (cutsPower)
        {
            Disk.CutPower();
        }
        else
        {
            Disk.EndProcess();
        }

        _world.Observers.OnEnded(this);
    }

    /// <summary>Replaces the disk by an empty one, and restarts the member like a new one.</summary>
    public void LoseData()
    {
        Kill(cutsPower: true);
        (Disk, HasData, HasLostData) = (new VirtualDisk(_chance.Fork()), false, true);
        Start();
    }

    /// <summary>Replaces the disk of a machine with --join by an empty one.</summary>
    public void Wipe()
    {
        _world.Log(this, "now has an empty disk");
        Kill(cutsPower: true);
        (Disk, HasData, Id) = (new VirtualDisk(_chance.Fork()), false, 0);
        _world.RestartLater(this);
    }

    private async Task<MemberOrigin> JoinAsync(IDisk disk, CancellationToken token)
    {
        var origin = await Joiner!.WaitAsync(disk, token);
        _world.JoinFaults!.Reached(JoinPoint.Directory, this);
        return origin;
    }

    private async Task StartAsync(SimProcess process)
    {
        var host = new HostServices(Clock, process, _chance.Fork())
        {
            FillSecretly = _chance.NextBytes,
            CheckHeap = () => new HeapAdvice(Defragment: true, SlowDown: Clock.GetUtcNow().Second % 10 == 9),
        };
        var requests = new MemberRequests(_world, this, process);
        Joiner = _options.Joins ? new Joiner(_options, requests, host, _world.LoggerOf(this)) : null;
        NodeStorage storage;
        try
        {
            storage = await NodeStorage.OpenAsync(
                _options, requests, Disk, host, _world.LoggerOf(this), CancellationToken.None, Wal, Values, Joiner is null ? null : JoinAsync);
        }
        catch (Exception error) when (Kv.Node.Hosting.StartFailure.Explain(error) is { } reason)
        {
            _world.OnStartFailed(this, error, reason);
            return;
        }

        HasData = true;
        storage.Recording = _world.RecordingOf(this);
        storage.Backup = _world.Bucket is { } bucket ? BucketStore.Of(bucket, this, process) : null;
        Network = new MemberNetwork(_world, this, process);
        var engine = new NodeEngine(
            _options, storage, Network, requests, Metrics, host, _world.LoggerOf(this));

        // The backup's fault barrier also catches a simulated crash.
        if (process.HasEnded)
        {
            return;
        }

        Engine = engine;
        Id = Engine.Context.MemberId;
        // The wait for a cluster does not count as connected time.
        StartedAt = _options.Joins ? _world.Events.Now : StartedAt;
        _world.Observers.OnStarted(this, Engine);
        _world.JoinFaults?.OnStarted(this, Engine);
        _ = WatchFaultAsync(Engine);
        _ = WatchRemovalAsync(Engine);
        Engine.Start();
        await Engine.PublishAsync(CancellationToken.None);
        if (IsOfEtcd && EtcdRelease.StartsWith("3.5.", StringComparison.Ordinal))
        {
            PublishByV2Request(Engine, Network);
        }

        Engine.Releases.Confirm();
        Services = new NodeServices(this, process, Engine, _options, host, _world.Swarm);
    }

    /// <summary>Publishes this member as etcd 3.5 does, with a request that etcd 3.7 cannot read.</summary>
    private void PublishByV2Request(NodeEngine engine, MemberNetwork network)
    {
        var (self, leader) = (engine.Context.MemberId, engine.Leadership.Leader);
        if (leader != 0 && leader != self)
        {
            var publish = Command.NewMemberPublish(self, Name, [.. _options.AdvertiseClientUrls.Select(url => url.OriginalString.TrimEnd('/'))]);
            var payload = EtcdEntry.Encode(new EtcdRules("3.4.23", 2), (ulong)_chance.NextInt64(), publish, Caller.Node);
            network.Send(new Message(self, leader, 0, MessageBody.NewPropose(EntryKind.Normal, [payload], [])));
        }
    }

    private async Task WatchFaultAsync(NodeEngine engine)
    {
        var fault = await engine.Fault;
        _world.OnFault(this, fault);
    }

    private async Task WatchRemovalAsync(NodeEngine engine)
    {
        await engine.Removed;
        if (_world.Trace.IsKept)
        {
            _world.Trace.Log(Name, "is no longer a member");
        }

        _world.Observers.OnRemoved(this);
        IsGone = true;
        Kill(cutsPower: false);
    }

    private void OnEscaped(Exception escaped)
    {
        if (escaped is not SimulatedCrashException)
        {
            _world.OnFault(this, escaped);
        }
    }
}
