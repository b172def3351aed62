using System;
using System.Collections.Generic;
using System.Linq;
using Kv.Common.Net;
using static System.FormattableString;

namespace Kv.PowerShell.Calls;

/// <summary>Seconds that can be restored, in UTC. A snapshot without its log is a single second.</summary>
internal sealed record BackupPeriod(DateTime From, DateTime To)
{
    public bool IsSnapshot => From == To;
}

/// <summary>What one backup can restore. A deleted backup has no periods and no problem.</summary>
internal sealed record BackupListing(string Destination)
{
    /// <summary>Oldest first.</summary>
    public BackupPeriod[] Periods { get; init; } = [];

    /// <summary>Why the backup cannot be read; empty if it can.</summary>
    public string Problem { get; init; } = string.Empty;

    /// <summary>Whether the cluster uploads to it. Only a member reports this and what follows.</summary>
    public bool IsCurrent { get; init; }

    public bool IsEncrypted { get; init; }

    public long? FirstRevision { get; init; }

    public static string Text(DateTime time) =>
        Invariant($"{time.ToUniversalTime():yyyy-MM-dd'T'HH:mm:ss'Z'}");

    /// <summary>Returns the backup that was the cluster's at a time, or null. Each one counts until the next
    /// begins, because a replaced cluster or the original of a copy may still add to an older
    /// backup.</summary>
    /// <param name="timeline">The backups, oldest first.</param>
    /// <param name="time">The time.</param>
    public static BackupListing? InUseAt(IEnumerable<BackupListing> timeline, DateTime time) =>
        timeline.LastOrDefault(backup => backup.Periods.Any(period => period.From <= time.ToUniversalTime()));

    /// <summary>Returns the backup that has a time or a revision, or else the one that can explain why none
    /// has it. Null stands for the current backup.</summary>
    public static BackupListing? ToRead(BackupListing[] timeline, DateTime? time, long revision)
    {
        var backup = time is null
            ? timeline.LastOrDefault(listing => listing.FirstRevision <= revision)
            : InUseAt(timeline, time.Value);

        // This computer may be able to read a current backup that the members cannot.
        var isUnlisted = timeline.Any(listing => listing is { IsCurrent: true, Periods.Length: 0 });
        return time is not null && isUnlisted && backup?.Has(time.Value) != true
            ? null
            : backup ?? timeline.FirstOrDefault(listing => listing.Periods.Length > 0);
    }

    /// <summary>Returns one sentence for each backup that has periods or a problem.</summary>
    public static string Describe(IEnumerable<BackupListing> backups) => string.Join(
        " ",
        from backup in backups
        where backup.Periods.Length > 0 || backup.Problem.Length > 0
        select UrlText.WithoutCredentials(backup.Destination) + (backup.Periods.Length > 0
            ? $" has {string.Join(", and ", backup.Summary())}."
            : $" cannot be read ({backup.Problem.TrimEnd('.')})."));

    /// <summary>Between two retained snapshots, a restore takes the earlier one.</summary>
    public bool Has(DateTime time)
    {
        var second = time.ToUniversalTime().AddTicks(-(time.Ticks % TimeSpan.TicksPerSecond));
        var index = Array.FindLastIndex(Periods, period => period.From <= second);
        return index >= 0
            && (second <= Periods[index].To || (Periods[index].IsSnapshot && index + 1 < Periods.Length));
    }

    /// <summary>A backup has hundreds of snapshots, so those in a row are counted.</summary>
    private IEnumerable<string> Summary()
    {
        for (var i = 0; i < Periods.Length;)
        {
            var count = Math.Max(1, Periods.Skip(i).TakeWhile(period => period.IsSnapshot).Count());
            var (from, to) = (Text(Periods[i].From), Text(Periods[i + count - 1].To));
            yield return !Periods[i].IsSnapshot ? $"every second from {from} to {to}"
                : count == 1 ? $"a snapshot of {from}"
                : Invariant($"{count} snapshots from {from} to {to}");
            i += count;
        }
    }
}
