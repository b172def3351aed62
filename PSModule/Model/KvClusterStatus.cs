using System;
using System.Collections.Generic;
using System.Linq;
using Kv.Common.Net;

namespace Kv.PowerShell.Model;

/// <summary>The health of a cluster.</summary>
public sealed class KvClusterStatus : KvClusterItem
{
    internal KvClusterStatus(KvConnection connection, KvMember[] members, KvAlarm[] alarms)
    {
        HexClusterId = connection.HexClusterId;
        ReplacedCluster =
            [.. members.SelectMany(static m => m.Report?.ReplacedClusters ?? []).Distinct()
                .Select(ExpectedCluster.Format)];
        (Endpoint, CACertificateFile) = (connection.Endpoint, connection.CACertificateFile);
        Source = connection;
        Member = members;
        Alarm = alarms;
        var voters = Voters.Of(members.Where(static m => !m.IsLearner).Select(static m => m.IsHealthy));
        Online = members.Count(static m => m.Status == KvMemberStatus.Online);
        Leader = members.FirstOrDefault(static m => m.IsLeader)?.ToString();
        var hasLeader = members.Any(static m => m.IsNamedAsLeader);
        Health = voters.Judge(hasLeader, alarms.Length > 0, members.All(static m => m.IsHealthy)) switch
        {
            ClusterHealth.Healthy => KvHealth.Healthy,
            ClusterHealth.Degraded => KvHealth.Degraded,
            _ => KvHealth.Unhealthy,
        };
        FailuresTolerated = Math.Max(0, voters.Spare);
        Problem =
        [
            .. members
                .SelectMany(static m => m.Problem.Distinct().Select(text => (Member: m, Text: text)))
                .GroupBy(static problem => problem.Text, static problem => problem.Member)
                .Select(static same => $"{string.Join(", ", same)}: {same.Key}"),
        ];
        Warning = [.. members.SelectMany(static m => m.Report?.Warnings ?? []).Distinct()];
        // A member may not have applied the latest compaction, and a new one knows only recent times.
        var history = members.Select(static m => m.Report).Where(static report => report?.OldestRevision > 0)
            .OrderByDescending(static report => report!.OldestRevision)
            .ThenBy(static report => report!.HistorySince)
            .FirstOrDefault();
        if (history is not null)
        {
            OldestRevision = history.OldestRevision;
            HistorySince = DateTimeOffset.FromUnixTimeMilliseconds(history.HistorySince).LocalDateTime;
        }

        SetOrigin(connection);
    }

    /// <summary>The id of the cluster in hexadecimal.</summary>
    public string HexClusterId { get; }

    /// <summary>The ids that the cluster had before restores and repairs, in hexadecimal and oldest first.
    /// Profiles with these ids keep working.</summary>
    public string[] ReplacedCluster { get; }

    /// <summary>The endpoints through which the status was read.</summary>
    public string[] Endpoint { get; }

    /// <summary>The file with their certificate authorities, or null.</summary>
    public string? CACertificateFile { get; }

    /// <summary>Healthy, Degraded or Unhealthy.</summary>
    public KvHealth Health { get; }

    /// <summary>The leader; null if there is none, or if it does not respond.</summary>
    public string? Leader { get; }

    /// <summary>The number of members that respond and have a leader.</summary>
    public int Online { get; }

    /// <summary>The number of additional voting members that may fail before the cluster becomes unavailable.</summary>
    public int FailuresTolerated { get; }

    /// <summary>The members.</summary>
    public KvMember[] Member { get; }

    /// <summary>The number of members.</summary>
    public int MemberCount => Member.Length;

    /// <summary>The active alarms.</summary>
    public KvAlarm[] Alarm { get; }

    /// <summary>The problems that members report about themselves, and the reasons why others did not
    /// respond, each with the names of these members.</summary>
    public string[] Problem { get; }

    /// <summary>Conditions that an operator should correct. They do not affect the health.</summary>
    public string[] Warning { get; }

    /// <summary>The oldest revision that can be read; null if no member reports it.</summary>
    public long? OldestRevision { get; }

    /// <summary>The local time back to which the history reaches; null if no member reports it.</summary>
    public DateTime? HistorySince { get; }

    /// <summary>The continuous backup; null if there is none. It does not affect the health.</summary>
    public KvBackup? Backup { get; internal set; }

    internal KvConnection Source { get; }

    private protected override IEnumerable<KvClusterItem?> Parts => [.. Member, .. Alarm];

    /// <summary>The health.</summary>
    public override string ToString() => Health.ToString();
}

/// <summary>The health of a cluster.</summary>
public enum KvHealth
{
    /// <summary>All members respond and report no problem, there is a leader, and no alarm is
    /// active.</summary>
    Healthy,

    /// <summary>The cluster is available, but a member is missing or reports a problem.</summary>
    Degraded,

    /// <summary>The cluster has no healthy majority or no leader, or an alarm is active.</summary>
    Unhealthy,
}
