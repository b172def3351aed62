using System;
using System.Collections.Generic;
using System.Globalization;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Model;

/// <summary>A member of a cluster, with its status.</summary>
public sealed class KvMember : KvClusterItem, IEquatable<KvMember>
{
    private readonly ListedMember _listed;

    internal KvMember(ListedMember listed) => _listed = listed;

    /// <summary>The id of the member. etcdctl shows it in hexadecimal, see <see cref="HexId"/>.</summary>
    public ulong Id => _listed.Id;

    /// <summary>The id in hexadecimal.</summary>
    public string HexId => Id.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>The name of the member; empty until its first start.</summary>
    public string Name => _listed.Name ?? string.Empty;

    /// <summary>The URLs at which the other members reach it.</summary>
    public string[] PeerUrl => _listed.PeerUrls ?? [];

    /// <summary>The URLs at which clients reach it.</summary>
    public string[] ClientUrl => _listed.ClientUrls ?? [];

    /// <summary>True if it receives the log but cannot vote.</summary>
    public bool IsLearner => _listed.IsLearner;

    /// <summary>True if the member responds and is the leader. False for a member that is
    /// unreachable.</summary>
    public bool IsLeader { get; internal set; }

    /// <summary>The member's --leader-priority; null if the member did not respond.</summary>
    public int? LeaderPriority => Report?.LeaderPriority;

    /// <summary>The availability of the member.</summary>
    public KvMemberStatus Status { get; internal set; }

    /// <summary>The problems that the member reports about itself, such as a full disk or an alarm.</summary>
    public string[] Problem { get; internal set; } = [];

    /// <summary>True if the member is online and reports no problem.</summary>
    public bool IsHealthy => Status == KvMemberStatus.Online && Problem.Length == 0;

    /// <summary>The version of etcd that the member runs or is compatible with; null if the member did not respond.</summary>
    public string? ServerVersion => Report?.Version;

    /// <summary>The version of kvnode, from Get-KvMember; null if the member runs etcd or did not respond.</summary>
    public string? KvVersion { get; internal set; }

    /// <summary>The size of the store in bytes; 0 if the member did not respond.</summary>
    public long DbSize => Report?.DbSize ?? 0;

    /// <summary>The current Raft term.</summary>
    public ulong RaftTerm => Report?.RaftTerm ?? 0;

    /// <summary>The index of the last entry that the member knows to be committed.</summary>
    public ulong RaftIndex => Report?.RaftIndex ?? 0;

    /// <summary>The index of the last applied entry.</summary>
    public ulong RaftAppliedIndex => Report?.RaftAppliedIndex ?? 0;

    /// <summary>In a cluster with etcd members, the newest revision at which their data matched that of this kvnode; otherwise
    /// 0.</summary>
    public long EqualToEtcdAt => Report?.EqualToEtcdAt ?? 0;

    /// <summary>The stage of a joining member: connecting, snapshot, log, promotion, or unknown if the leader did not respond.
    /// Null for other members.</summary>
    public string? JoinStage { get; internal set; }

    /// <summary>The number of log entries that a joining member lacks; null if unknown, and for other members.</summary>
    public long? EntriesBehind { get; internal set; }

    /// <summary>The progress of a join in words; null for other members.</summary>
    public string? JoinProgress => JoinStage switch
    {
        "snapshot" => "receiving a snapshot",
        "log" when EntriesBehind is { } count => FormattableString.Invariant($"{count} {(count == 1 ? "entry" : "entries")} behind"),
        "log" => "catching up",
        "promotion" => "awaiting promotion",
        "unknown" => "progress unknown",
        _ => JoinStage,
    };

    /// <summary>What else a table shows: the id of a member without a name, the version of an etcd member,
    /// the progress of a join, and the problems.</summary>
    public string Detail => string.Join("; ", Details());

    /// <summary>Leader, Follower, Learner, or empty if unknown.</summary>
    public string Role => IsLeader ? "Leader" : IsLearner ? "Learner"
        : Status is KvMemberStatus.Online ? "Follower" : string.Empty;

    /// <summary>True if other members follow this one, which this client may be unable to reach.</summary>
    internal bool IsNamedAsLeader { get; set; }

    /// <summary>The member's own status; null if it did not respond or was not asked.</summary>
    internal StatusResponse? Report { get; set; }

    /// <inheritdoc/>
    public bool Equals(KvMember? other) => other is not null && Id == other.Id;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as KvMember);

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode();

    /// <summary>The name, or the id if there is no name.</summary>
    public override string ToString() => AsName(Name.Length > 0 ? Name : HexId);

    private IEnumerable<string> Details()
    {
        if (Name.Length == 0)
        {
            yield return $"id {HexId}";
        }

        if (KvVersion is null && ServerVersion is not null)
        {
            yield return $"etcd {ServerVersion}";
        }

        if (JoinProgress is { } progress)
        {
            yield return progress;
        }

        if (Problem.Length > 0)
        {
            yield return $"Unhealthy: {string.Join(", ", Problem)}";
        }
    }
}

/// <summary>The availability of a member.</summary>
public enum KvMemberStatus
{
    /// <summary>The status was not requested (-NoStatus).</summary>
    NotAsked,

    /// <summary>The member responds and has a leader.</summary>
    Online,

    /// <summary>The member responds but has no leader.</summary>
    NoLeader,

    /// <summary>The member did not respond at any of its client URLs.</summary>
    Unreachable,

    /// <summary>The member has been added but never started, so its client URLs are unknown.</summary>
    NotStarted,

    /// <summary>The member is a learner that becomes a voter by itself when it has caught up.</summary>
    Joining,
}
