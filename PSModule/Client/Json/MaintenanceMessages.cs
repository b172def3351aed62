// The responses of /v3/maintenance and /kv/backup.

using System;
using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>One alarm in the response.</summary>
internal sealed record AlarmMember(ulong MemberId, string? Alarm);

internal sealed class AlarmResponse : Response
{
    public AlarmMember[] Alarms { get; set; } = [];
}

/// <summary>The response of hashkv. etcd before 3.6 does not report the hashed revision.</summary>
internal sealed class HashKvResponse : Response
{
    public uint Hash { get; set; }

    [JsonProperty("compact_revision")]
    public long CompactRevision { get; set; }

    [JsonProperty("hash_revision")]
    public long HashRevision { get; set; }
}

internal sealed class StatusResponse : MemberStatus
{
    public string? Version { get; set; }

    /// <summary>Null from etcd.</summary>
    public string? KvVersion { get; set; }

    public long DbSize { get; set; }

    public ulong RaftIndex { get; set; }

    public ulong RaftTerm { get; set; }

    public ulong RaftAppliedIndex { get; set; }

    public int LeaderPriority { get; set; }

    public long EqualToEtcdAt { get; set; }

    /// <summary>0 from etcd.</summary>
    public long OldestRevision { get; set; }

    /// <summary>Milliseconds since 1970.</summary>
    public long HistorySince { get; set; }

    public string[]? Errors { get; set; }

    public string[]? Warnings { get; set; }

    /// <summary>Null without errors, and from etcd.</summary>
    public HealthVerdict? Verdict { get; set; }
}

internal sealed record HealthVerdict(string[]? Problems);

/// <summary>One part of the file from /v3/maintenance/snapshot.</summary>
internal sealed class SnapshotResponse
{
    /// <summary>The number of bytes after this part.</summary>
    [JsonProperty("remaining_bytes")]
    public long RemainingBytes { get; set; }

    public byte[] Blob { get; set; } = [];

    /// <summary>In the first part, the ids of the data keys that the secrets need.</summary>
    [JsonProperty("data_keys")]
    public string? DataKeys { get; set; }
}

/// <summary>The progress of the cluster's backup.</summary>
internal sealed class BackupStatus
{
    /// <summary>Empty for users other than root.</summary>
    public string Destination { get; set; } = string.Empty;

    /// <summary>The id of the uploading member in hexadecimal; empty if unknown.</summary>
    public string Uploader { get; set; } = string.Empty;

    public DateTime? Latest { get; set; }

    /// <summary>In seconds.</summary>
    public double Age { get; set; }

    public DateTime? Checked { get; set; }

    public int Damaged { get; set; }

    public bool? NeedsDataKeyFile { get; set; }

    public string Problem { get; set; } = string.Empty;
}
