using System;
using Kv.PowerShell.Calls;

namespace Kv.PowerShell.Model;

/// <summary>A period in which a cluster can be restored to every second, or a single snapshot.</summary>
public sealed class KvBackupPeriod
{
    internal KvBackupPeriod(BackupListing backup, BackupPeriod period)
    {
        From = period.From.ToLocalTime();
        To = period.To.ToLocalTime();
        Destination = backup.Destination;
        IsCurrent = backup.IsCurrent;
    }

    /// <summary>The first second that can be restored.</summary>
    public DateTime From { get; }

    /// <summary>The last second that can be restored. For a snapshot without its log, it equals
    /// From.</summary>
    public DateTime To { get; }

    /// <summary>The directory or URL of the backup that has this period.</summary>
    public string Destination { get; }

    /// <summary>Whether the cluster still uploads to this backup.</summary>
    public bool IsCurrent { get; }

    /// <summary>The times and the destination.</summary>
    public override string ToString() => FormattableString.Invariant($"{From:s} to {To:s} in {Destination}");
}
