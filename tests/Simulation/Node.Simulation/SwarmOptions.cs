using Kv.Node.Options;
using Kv.Simulation.Faults;
using Kv.Simulation.Time;

namespace Kv.Simulation;

/// <summary>The options of a run, drawn from its seed (swarm testing): the kinds and frequency of faults, and the
/// properties of the cluster and its clients. Each fault is disabled in many runs, so that faults also occur alone.
/// Probabilities are per mille; times are virtual.</summary>
internal sealed record SwarmOptions
{
    public required ulong Seed { get; init; }

    /// <summary>The only fault of a run in which a majority stays healthy, and must stay available.</summary>
    public Hardship Hardship { get; init; }

    // The cluster.
    public int Members { get; init; } = 3;

    /// <summary>Learners that an operator adds at the start.</summary>
    public int Learners { get; init; }

    public int MembersMax { get; init; } = 7;

    public int LearnersMax { get; init; } = 2;

    /// <summary>Whether the run is a <see cref="Runs.JoinRun"/>.</summary>
    public bool Joins { get; init; }

    /// <summary>Whether such a run starts with a static cluster instead of empty machines.</summary>
    public bool AdoptsJoin { get; init; }

    /// <summary>Whether such a run ends with the loss of most disks.</summary>
    public bool LosesMajority { get; init; }

    /// <summary>The first members, up to this number, are etcd's: Kv members have joined an etcd cluster.</summary>
    public int EtcdMembers { get; init; }

    public string EtcdRelease { get; init; } = "";

    /// <summary>The release that the etcd members run after a restart.</summary>
    public string EtcdUpgrade { get; init; } = "";

    /// <summary>The --leader-priority of the first members; all others have 0.</summary>
    public int[] Priorities { get; init; } = [];

    public bool PreVote { get; init; } = true;

    public int HeartbeatMs { get; init; } = 100;

    public int ElectionMs { get; init; } = 1_000;

    public ulong SnapshotCount { get; init; } = 10_000;

    public int CatchUpEntries { get; init; } = 5_000;

    public int SegmentBytes { get; init; } = 256 << 10;

    public int CompactionBatch { get; init; } = 1_000;

    public int CompactionPauseMs { get; init; } = 1;

    public int ProgressMs { get; init; } = 1_000;

    public int WatchRowsPending { get; init; } = 16;

    public int WatchRowsRead { get; init; } = 8;

    /// <summary>The memory for responses; 0 for the default.</summary>
    public long ResponseBytes { get; init; }

    // Threads and clocks.
    public bool RunsInline { get; init; } = true;

    public long ThreadDelayMax { get; init; } = VirtualTime.Millisecond / 10;

    public int ClockDriftPermilleMax { get; init; }

    public int ClockJumpPermille { get; init; }

    /// <summary>The number of the only member whose clock is wrong; 0 for none.</summary>
    public int WrongClockMember { get; init; }

    public int PausePermille { get; init; }

    public long PauseMax { get; init; } = 5 * VirtualTime.Second;

    // The network.
    public long NetworkDelayMax { get; init; } = 2 * VirtualTime.Millisecond;

    /// <summary>Constant delay of each direction between members.</summary>
    public long PeerDelay { get; init; }

    /// <summary>The member whose links have <see cref="FarDelay"/> in addition; 0 for none.</summary>
    public int FarMember { get; init; }

    public long FarDelay { get; init; }

    /// <summary>Bandwidth of each direction between members; 0 for unlimited.</summary>
    public long PeerBytesPerSecond { get; init; }

    public int LossPermille { get; init; }

    public int DuplicatePermille { get; init; }

    public int ReorderPermille { get; init; }

    public long ReorderMax { get; init; } = 50 * VirtualTime.Millisecond;

    public int PartitionPermille { get; init; }

    public bool HasOneWayPartitions { get; init; }

    public long PartitionMax { get; init; } = 10 * VirtualTime.Second;

    public int SlowLinkPermille { get; init; }

    public long SlowLinkDelay { get; init; } = 500 * VirtualTime.Millisecond;

    // The disk.
    /// <summary>The size of each member's disk in a <see cref="Runs.SpaceRun"/>; otherwise empty.</summary>
    public long[] DiskSizes { get; init; } = [];

    public long QuotaBytes { get; init; }

    public AutoCompactionOptions AutoCompaction { get; init; } = AutoCompactionOptions.Off;

    public long SyncMax { get; init; } = 2 * VirtualTime.Millisecond;

    public int SlowSyncPermille { get; init; }

    public long SlowSyncMax { get; init; } = 3 * VirtualTime.Second;

    /// <summary>Probability that the log writer or the applier hangs for up to <see cref="PauseMax"/>.</summary>
    public int HangPermille { get; init; }

    public int FailedSyncPermille { get; init; }

    public int FullDiskPermille { get; init; }

    public int MisreadPermille { get; init; }

    /// <summary>Values of at least this size move from memory to disk.</summary>
    public int LargeValueBytes { get; init; } = 1;

    /// <summary>Probability that a member returns with an empty disk, once per run.</summary>
    public int LostDiskPermille { get; init; }

    // Processes.
    public int KillPermille { get; init; }

    public int PowerCutPermille { get; init; }

    public int PowerCutAllPermille { get; init; }

    public long RestartMax { get; init; } = 5 * VirtualTime.Second;

    /// <summary>Probability that the leader is killed, loses power, or is disconnected together with some
    /// members.</summary>
    public int LeaderFaultPermille { get; init; }

    /// <summary>Whether the cluster is backed up.</summary>
    public bool HasBackup { get; init; }

    public BackupOptions Backup { get; init; } = new() { SnapshotInterval = TimeSpan.FromSeconds(15), PartBytes = 100_000 };

    /// <summary>Whether the run is one of <see cref="Runs.BackupMonths"/>.</summary>
    public bool LastsMonths { get; init; }

    public long StoreDelayMax { get; init; }

    /// <summary>How long the store does not work, once per run.</summary>
    public long StoreOutage { get; init; }

    /// <summary>Probability that an upload of the backup kills its process, and that a request to the store fails.</summary>
    public int UploadKillPermille { get; init; }

    // Operators.
    public int TransferPermille { get; init; }

    public int MembershipPermille { get; init; }

    public bool StrictReconfig { get; init; } = true;

    public int CompactPermille { get; init; }

    // Clients.
    public int Writers { get; init; } = 4;

    public int Watchers { get; init; } = 2;

    public int LeaseHolders { get; init; }

    public int Lockers { get; init; }

    public int Changers { get; init; }

    public ForwardingFault ForwardingFault { get; init; }

    public int SecretUsers { get; init; }

    public int Keys { get; init; } = 5;

    public int ValueBytes { get; init; } = 16;

    public long ThinkMax { get; init; } = 50 * VirtualTime.Millisecond;

    public int TxnPermille { get; init; } = 200;

    public int DeletePermille { get; init; } = 100;

    public int SerializablePermille { get; init; } = 100;

    public long SafetyTime { get; init; } = 20 * VirtualTime.Second;

    /// <summary>The options of a seed for a cluster whose etcd members are replaced by Kv members.</summary>
    public static SwarmOptions OfEtcd(ulong seed)
    {
        var chance = new Chance(seed ^ 0x65746364);
        var members = chance.Pick([2, 3, 3, 3, 4, 5]);
        var (release, upgrade) = chance.Pick(
            [("3.5.4", "3.5.33"), ("3.5.16", "3.6.14"), ("3.5.33", "3.7.1"), ("3.6.14", "3.7.1"), ("3.7.1", "3.7.1")]);
        return OfFaults(seed) with
        {
            Members = members,
            EtcdMembers = (int)chance.Between(1, members - 1),
            EtcdRelease = release,
            EtcdUpgrade = upgrade,
            MembershipPermille = (int)chance.Between(50, 500),
        };
    }

    /// <summary>The options of a seed for machines that start with --join. These runs last for minutes, so clients are slower.</summary>
    public static SwarmOptions OfJoin(ulong seed)
    {
        var chance = new Chance(seed ^ 0x6a6f696e);
        var usual = OfFaults(seed);
        return usual with
        {
            Joins = true,
            AdoptsJoin = chance.Permille(250),
            LosesMajority = chance.Permille(400),
            Members = chance.Pick([3, 3, 3, 5]),
            MembersMax = 5,
            LearnersMax = chance.Pick([1, 2, 2]),
            HeartbeatMs = 200,
            ElectionMs = 200 * usual.ElectionMs / usual.HeartbeatMs,
            MembershipPermille = 0,
            LostDiskPermille = 0,
            Writers = chance.Pick([1, 3]),
            Watchers = chance.Pick([0, 1]),
            ThinkMax = chance.Pick([VirtualTime.Second / 2, VirtualTime.Second]),
        };
    }

    /// <summary>The options of a seed for a cluster with secrets. Every fourth has joins and wiped machines.
    /// As in a real node, references are too small to move to files.</summary>
    public static SwarmOptions OfSecrets(ulong seed) => (seed % 4 == 0 ? OfJoin(seed) : OfFaults(seed)) with
    {
        SecretUsers = 3,
        Writers = 1,
        LargeValueBytes = 100,
    };

    /// <summary>The options of a seed for a cluster with a backup. Most last for months. Every tenth has all faults of the other
    /// simulations instead, and its members are often killed while they upload.</summary>
    public static SwarmOptions OfBackup(ulong seed)
    {
        var chance = new Chance(seed ^ 0x6261636b7570);
        if (seed % 10 != 0)
        {
            var usual = new BackupOptions { PartBytes = chance.Pick([300, 8_000]), CheckInterval = TimeSpan.FromHours(chance.Pick([0.5, 24, 168])) };
            return new SwarmOptions
            {
                Seed = seed,
                Members = chance.Pick([1, 3]),
                HeartbeatMs = 250,
                SnapshotCount = 30,
                SegmentBytes = 4 << 10,
                HasBackup = true,
                LastsMonths = true,
                StoreDelayMax = 20 * VirtualTime.Millisecond,
                Backup = chance.Pick([usual, usual, usual with { KeepLog = TimeSpan.FromMinutes(1), KeepSnapshots = default, KeepDaily = default }]),
            };
        }

        return OfFaults(seed) with
        {
            HasBackup = true,
            UploadKillPermille = 250,
            StoreDelayMax = chance.Pick([VirtualTime.Second / 10, VirtualTime.Second / 10, 3 * VirtualTime.Second]),
            StoreOutage = chance.Pick([0, 0, 0, 600 * VirtualTime.Second]),
            SafetyTime = 40 * VirtualTime.Second,
        };
    }

    /// <summary>The options of a seed for members with unequal disks, which the store fills.</summary>
    public static SwarmOptions OfSpace(ulong seed)
    {
        var chance = new Chance(seed ^ 0x7370616365);
        var members = chance.Pick([1, 2, 3, 3, 3, 3, 5]);
        var sizes = Enumerable.Repeat(16L << 20, members).ToArray();
        sizes[chance.Below(members)] = chance.Between(1 << 20, 2 << 20);
        return new SwarmOptions
        {
            Seed = seed,
            Members = members,
            DiskSizes = sizes,
            CatchUpEntries = chance.Pick([20, 5_000]),
            ValueBytes = chance.Pick([900, 6_000]),
            Keys = chance.Pick([1, 100_000]),
            ThinkMax = chance.Pick([4, 40]) * VirtualTime.Millisecond,
        };
    }

    /// <summary>The options of a seed for a cluster with one hardship, and timers that suit its network.</summary>
    private static SwarmOptions OfHardship(ulong seed, Hardship hardship)
    {
        var chance = new Chance(seed ^ 0x68617264);
        var usual = OfFaults(seed);
        var roundTripMs = hardship == Hardship.SlowLinks ? chance.Pick([350, 750, 1_500]) : 0;
        var heartbeat = Math.Max(100, roundTripMs);
        var isAlone = hardship is Hardship.Learners or Hardship.HungSoleVoter;
        return new SwarmOptions
        {
            Seed = seed,
            Hardship = hardship,
            Members = isAlone ? 1 : chance.Pick([3, 3, 5]),
            Learners = isAlone ? chance.Pick([1, 2]) : 0,
            PreVote = usual.PreVote,
            HeartbeatMs = heartbeat,
            ElectionMs = 10 * heartbeat,
            RunsInline = usual.RunsInline,
            ThreadDelayMax = chance.Pick([1, 5]) * VirtualTime.Millisecond,
            PeerDelay = roundTripMs * VirtualTime.Millisecond / 2,
            PeerBytesPerSecond = hardship == Hardship.ThinLinks ? 25_000 : 0,
            LargeValueBytes = hardship is Hardship.HungReads or Hardship.FullBudget ? 1 : int.MaxValue,
            CatchUpEntries = hardship == Hardship.HungReads ? 1 : 5_000,
            SegmentBytes = hardship == Hardship.FullDisk ? 4 << 10 : 256 << 10,
            ResponseBytes = hardship == Hardship.FullBudget ? 16 << 20 : 0,
            Writers = isAlone ? 6 : chance.Pick([0, 1]),
            Watchers = 0,
            LeaseHolders = chance.Pick([0, 2]),
            ThinkMax = heartbeat * VirtualTime.Millisecond * (isAlone ? 1 : 3),
            SafetyTime = 400 * heartbeat * VirtualTime.Millisecond,
        };
    }

    /// <summary>Every tenth seed has a hardship; all others have random faults. Every fifth seed has
    /// sites.</summary>
    public static SwarmOptions Of(ulong seed) =>
        seed % 10 == 5 ? OfHardship(seed, new Chance(seed).Pick(Enum.GetValues<Hardship>()[1..]))
        : WithForwarding(WrongClock.AddTo(seed % 5 == 3 ? WithSites(OfFaults(seed)) : OfFaults(seed)));

    /// <summary>Every tenth seed ends with large changes, which take more time than all others.</summary>
    private static SwarmOptions WithForwarding(SwarmOptions usual)
    {
        var faults = Enum.GetValues<ForwardingFault>()[1..];
        var fault = faults[usual.Seed / 10 % (ulong)faults.Length];
        return usual.Seed % 10 == 1 ? usual with { ForwardingFault = fault } : usual;
    }

    /// <summary>Moves one member to another site, and gives members priorities, which may prefer that
    /// site.</summary>
    private static SwarmOptions WithSites(SwarmOptions usual)
    {
        var chance = new Chance(usual.Seed ^ 0x7369746573);
        return usual with
        {
            Priorities = [.. Enumerable.Range(0, usual.MembersMax).Select(_ => chance.Below(3))],
            FarMember = 1 + chance.Below(usual.Members),
            FarDelay = chance.Between(10, 40) * VirtualTime.Millisecond,
            SafetyTime = 2 * usual.SafetyTime,
        };
    }

    private static SwarmOptions OfFaults(ulong seed)
    {
        var chance = new Chance(seed ^ 0x6b765f6e6f6465);
        int Sometimes(int percent, int low, int high)
        {
            var isOn = chance.Below(100) < percent;
            var value = (int)chance.Between(low, high);
            return isOn ? value : 0;
        }

        var heartbeat = chance.Pick([50, 100, 100, 100, 200]);
        return new SwarmOptions
        {
            Seed = seed,
            Members = chance.Pick([1, 2, 3, 3, 3, 3, 3, 4, 5, 5, 7]),
            PreVote = chance.Permille(800),
            HeartbeatMs = heartbeat,
            ElectionMs = heartbeat * (int)chance.Between(5, 12),
            SnapshotCount = (ulong)chance.Pick([5, 20, 50, 200, 10_000]),
            CatchUpEntries = chance.Pick([1, 5, 20, 100, 5_000]),
            SegmentBytes = chance.Pick([1 << 10, 4 << 10, 16 << 10, 256 << 10]),
            CompactionBatch = chance.Pick([1, 3, 10, 1_000]),
            ProgressMs = chance.Pick([100, 500, 2_000]),
            RunsInline = chance.Permille(600),
            ThreadDelayMax = chance.Pick([0L, VirtualTime.Millisecond / 100, VirtualTime.Millisecond, 20 * VirtualTime.Millisecond]),
            ClockDriftPermilleMax = Sometimes(40, 1, 60),
            ClockJumpPermille = Sometimes(40, 1, 20),
            PausePermille = Sometimes(40, 1, 15),
            PauseMax = chance.Pick([VirtualTime.Second / 2, 3 * VirtualTime.Second, 15 * VirtualTime.Second]),
            NetworkDelayMax = chance.Pick([VirtualTime.Millisecond / 10, 2 * VirtualTime.Millisecond, 20 * VirtualTime.Millisecond, 100 * VirtualTime.Millisecond]),
            LossPermille = Sometimes(50, 1, 200),
            DuplicatePermille = Sometimes(40, 1, 200),
            ReorderPermille = Sometimes(40, 1, 300),
            PartitionPermille = Sometimes(60, 2, 40),
            HasOneWayPartitions = chance.Permille(400),
            PartitionMax = chance.Pick([2 * VirtualTime.Second, 5 * VirtualTime.Second, 15 * VirtualTime.Second]),
            SlowLinkPermille = Sometimes(30, 2, 30),
            SyncMax = chance.Pick([0L, 2 * VirtualTime.Millisecond, 20 * VirtualTime.Millisecond, 100 * VirtualTime.Millisecond]),
            SlowSyncPermille = Sometimes(30, 1, 20),
            FailedSyncPermille = Sometimes(20, 1, 5),
            FullDiskPermille = Sometimes(20, 1, 8),
            MisreadPermille = Sometimes(20, 1, 30),
            KillPermille = Sometimes(50, 1, 20),
            PowerCutPermille = Sometimes(50, 1, 25),
            PowerCutAllPermille = Sometimes(25, 1, 6),
            RestartMax = chance.Pick([VirtualTime.Second, 5 * VirtualTime.Second, 10 * VirtualTime.Second]),
            TransferPermille = Sometimes(40, 2, 30),
            MembershipPermille = Sometimes(35, 10, 60) * chance.Pick([1, 1, 5]),
            StrictReconfig = chance.Permille(400),
            CompactPermille = Sometimes(60, 5, 80),
            Writers = chance.Pick([1, 3, 6, 12]),
            Watchers = chance.Pick([0, 1, 2, 4]),
            LeaseHolders = Sometimes(50, 1, 3),
            Lockers = Sometimes(30, 2, 3),
            Keys = chance.Pick([1, 3, 6, 20]),
            ValueBytes = chance.Pick([4, 16, 200]),
            ThinkMax = chance.Pick([5 * VirtualTime.Millisecond, 50 * VirtualTime.Millisecond, 300 * VirtualTime.Millisecond]),
            TxnPermille = Sometimes(70, 50, 500),
            DeletePermille = Sometimes(70, 20, 300),
            SerializablePermille = Sometimes(60, 20, 300),
            SafetyTime = chance.Between(5, 30) * VirtualTime.Second,
            LeaderFaultPermille = Sometimes(25, 20, 300),
            WatchRowsPending = chance.Pick([1, 4, 16, 4_096]),
            WatchRowsRead = chance.Pick([1, 3, 8, 1_024]),
            CompactionPauseMs = chance.Pick([0, 1, 10, 500]),
            LostDiskPermille = Sometimes(25, 5, 50),
            LargeValueBytes = chance.Pick([1, 1, 20, 1_000]),
            HangPermille = Sometimes(25, 1, 15),
            Changers = Sometimes(50, 1, 2),
        };
    }
}
