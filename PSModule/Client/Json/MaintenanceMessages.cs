// The messages of /v3/maintenance, /v3/kv/compaction and /kv/backup.

using System;
using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>For alarm. GET is the default and is omitted.</summary>
internal sealed class AlarmRequest
{
    [JsonProperty("action")]
    public string? Action { get; set; }

    [JsonProperty("memberID")]
    public ulong MemberId { get; set; }

    [JsonProperty("alarm")]
    public string? Alarm { get; set; }
}

/// <summary>One alarm in the response.</summary>
internal sealed class AlarmMember
{
    [JsonProperty("memberID")]
    public ulong MemberId { get; set; }

    [JsonProperty("alarm")]
    public string? Alarm { get; set; }
}

internal sealed class AlarmResponse : Response
{
    [JsonProperty("alarms")]
    public AlarmMember[] Alarms { get; set; } = [];
}

/// <summary>For hashkv. Revision 0 means the newest.</summary>
internal sealed class HashKvRequest
{
    [JsonProperty("revision")]
    public long Revision { get; set; }
}

/// <summary>The response of hashkv. etcd before 3.6 does not report the hashed revision.</summary>
internal sealed class HashKvResponse : Response
{
    [JsonProperty("hash")]
    public uint Hash { get; set; }

    [JsonProperty("compact_revision")]
    public long CompactRevision { get; set; }

    [JsonProperty("hash_revision")]
    public long HashRevision { get; set; }
}

/// <summary>For transfer-leadership.</summary>
internal sealed class MoveLeaderRequest
{
    [JsonProperty("targetID")]
    public ulong TargetId { get; set; }
}

internal sealed class CompactionRequest
{
    [JsonProperty("revision")]
    public long Revision { get; set; }

    [JsonProperty("physical")]
    public bool Physical { get; set; }
}

internal sealed class StatusResponse : MemberStatus
{
    [JsonProperty("version")]
    public string? Version { get; set; }

    [JsonProperty("dbSize")]
    public long DbSize { get; set; }

    [JsonProperty("raftIndex")]
    public ulong RaftIndex { get; set; }

    [JsonProperty("raftTerm")]
    public ulong RaftTerm { get; set; }

    [JsonProperty("raftAppliedIndex")]
    public ulong RaftAppliedIndex { get; set; }

    [JsonProperty("leaderPriority")]
    public int LeaderPriority { get; set; }

    [JsonProperty("equalToEtcdAt")]
    public long EqualToEtcdAt { get; set; }

    [JsonProperty("errors")]
    public string[]? Errors { get; set; }

    [JsonProperty("warnings")]
    public string[]? Warnings { get; set; }

    /// <summary>Null without errors, and from etcd and from Kv 0.5.0 and earlier.</summary>
    [JsonProperty("verdict")]
    public HealthVerdict? Verdict { get; set; }
}

internal sealed class HealthVerdict
{
    [JsonProperty("problems")]
    public string[]? Problems { get; set; }
}

/// <summary>One part of the file from /v3/maintenance/snapshot.</summary>
internal sealed class SnapshotResponse
{
    /// <summary>The number of bytes after this part.</summary>
    [JsonProperty("remaining_bytes")]
    public long RemainingBytes { get; set; }

    [JsonProperty("blob")]
    public byte[] Blob { get; set; } = [];
}

/// <summary>The progress of the cluster's backup.</summary>
internal sealed class BackupStatus
{
    /// <summary>Empty for users other than root.</summary>
    [JsonProperty("destination")]
    public string Destination { get; set; } = string.Empty;

    /// <summary>The id of the uploading member in hexadecimal; empty if unknown.</summary>
    [JsonProperty("uploader")]
    public string Uploader { get; set; } = string.Empty;

    [JsonProperty("latest")]
    public DateTime? Latest { get; set; }

    /// <summary>In seconds.</summary>
    [JsonProperty("age")]
    public double Age { get; set; }

    [JsonProperty("checked")]
    public DateTime? Checked { get; set; }

    [JsonProperty("damaged")]
    public int Damaged { get; set; }

    [JsonProperty("problem")]
    public string Problem { get; set; } = string.Empty;
}
