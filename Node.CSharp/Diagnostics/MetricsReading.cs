using Kv.Core.V2;

namespace Kv.Node.Diagnostics;

/// <summary>The node's state at the time of a scrape, for the gauges. The node fills this single record, so that its parts need
/// no metric objects and an idle node computes nothing.</summary>
internal sealed record MetricsReading
{
    public ulong MemberId { get; init; }

    public bool HasLeader { get; init; }

    public bool IsLeader { get; init; }

    public bool IsLearner { get; init; }

    /// <summary>Leader changes since the process started.</summary>
    public long LeaderChanges { get; init; }

    public ulong ProposalsCommitted { get; init; }

    public ulong ProposalsApplied { get; init; }

    /// <summary>Proposals that have not been applied yet.</summary>
    public long ProposalsPending { get; init; }

    /// <summary>Failed proposals since the process started.</summary>
    public long ProposalsFailed { get; init; }

    /// <summary>Heartbeats that this member sent late as the leader, since the process started.</summary>
    public long HeartbeatSendFailures { get; init; }

    /// <summary>Failed linearizable reads since the process started.</summary>
    public long ReadIndexesFailed { get; init; }

    /// <summary>Read index requests that were repeated after a timeout, since the process started.</summary>
    public long SlowReadIndexes { get; init; }

    /// <summary>Received snapshots that have not been applied yet.</summary>
    public int SnapshotsApplying { get; init; }

    /// <summary>All members, including this one.</summary>
    public IReadOnlyList<ulong> Members { get; init; } = [];

    public IReadOnlyCollection<ulong> RemovedMembers { get; init; } = [];

    /// <summary>Active alarms, with the member and etcd's name of the alarm.</summary>
    public IReadOnlyList<(ulong Member, string Kind)> Alarms { get; init; } = [];

    /// <summary>Feature gates, with their name, their stage in etcd, and whether they are enabled.</summary>
    public IReadOnlyList<(string Name, string Stage, bool IsOn)> Features { get; init; } = [];

    /// <summary>Size of the current keys and the retained history.</summary>
    public long StoreBytes { get; init; }

    /// <summary>Total size of keys and values written since the state was loaded.</summary>
    public long PutBytes { get; init; }

    /// <summary>Size of the values that are in files.</summary>
    public long DiskValueBytes { get; init; }

    /// <summary>Size of these files, including unused space.</summary>
    public long ValueFileBytes { get; init; }

    public long DamagedValues { get; init; }

    public int MissingDataKeys { get; init; }

    public int SecretsDue { get; init; }

    public long MissingValueBytes { get; init; }

    /// <summary>In seconds.</summary>
    public double OldestPinAge { get; init; }

    /// <summary>In seconds.</summary>
    public double CommitWait { get; init; }

    /// <summary>The effective quota.</summary>
    public long QuotaBytes { get; init; }

    /// <summary>Memory for keys, history and small values.</summary>
    public long StoreMemoryBytes { get; init; }

    public long MemoryLimitBytes { get; init; }

    /// <summary>Seconds since the latest restorable point of the backup; 0 without backups.</summary>
    public double BackupAge { get; init; }

    /// <summary>Seconds since 1970.</summary>
    public long BackupCheckedAt { get; init; }

    public int DamagedBackupSnapshots { get; init; }

    public long Keys { get; init; }

    public long Revision { get; init; }

    public long CompactRevision { get; init; }

    public long Leases { get; init; }

    public ulong AuthRevision { get; init; }

    /// <summary>Null if the v2 API has no data.</summary>
    public V2State? V2 { get; init; }

    /// <summary>Empty until the members have agreed on a version.</summary>
    public string ClusterVersion { get; init; } = "";
}
