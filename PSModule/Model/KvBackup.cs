using System;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Model;

/// <summary>The progress of a cluster's continuous backup.</summary>
public sealed class KvBackup
{
    private readonly BackupStatus _status;

    internal KvBackup(BackupStatus status, string uploader) => (_status, Uploader) = (status, uploader);

    /// <summary>The latest time to which the cluster can be restored; null if there is none yet.</summary>
    public DateTime? LatestRestorePoint => _status.Latest?.ToLocalTime();

    /// <summary>The age of the latest restore point, rounded up to seconds. Without one, it is TimeSpan.MaxValue, which exceeds
    /// every limit.</summary>
    public TimeSpan? Age =>
        _status.Latest is null ? TimeSpan.MaxValue : TimeSpan.FromSeconds(Math.Ceiling(_status.Age));

    /// <summary>The age as text, or "no restore point".</summary>
    public string AgeText => LatestRestorePoint is null ? "no restore point" : $"{Age}";

    /// <summary>The directory or URL of the backup; empty for users other than root.</summary>
    public string Destination => _status.Destination;

    /// <summary>The name or the hexadecimal id of the member that uploads; empty if unknown.</summary>
    public string Uploader { get; }

    /// <summary>The reason why the backup does not progress; empty if it does.</summary>
    public string Problem => _status.Problem;

    /// <summary>When the cluster last finished reading the whole backup; null if it has not yet.</summary>
    public DateTime? LastCheck => _status.Checked?.ToLocalTime();

    /// <summary>The number of retained snapshots that are known to be damaged, or whose log is.</summary>
    public int DamagedSnapshots => _status.Damaged;

    /// <summary>True if a restore on other machines also needs the file from Save-KvDataKey; null for users
    /// other than root.</summary>
    public bool? NeedsDataKeyFile => _status.NeedsDataKeyFile;

    /// <summary>The latest restore point, its age and the problem.</summary>
    public override string ToString() => (LatestRestorePoint is null ? "no restore point yet" : FormattableString.Invariant($"{LatestRestorePoint:s} ({Age})"))
        + (Problem.Length > 0 ? $": {Problem}" : string.Empty);
}
