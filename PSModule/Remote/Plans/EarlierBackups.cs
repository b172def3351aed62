using System.Collections.Generic;
using System.Linq;
using Kv.Common.Options;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>Keeps the list of a cluster's earlier backups in its settings, oldest first.</summary>
internal static class EarlierBackups
{
    private const string Current = "backup-to";

    /// <summary>Returns the earlier backups and the current one.</summary>
    public static string[] Timeline(ClusterFacts facts)
    {
        string[] current = RecoveryRequest.Configured(facts) is { } destination ? [destination] : [];
        return [.. Recorded(facts).Except(current), .. current];
    }

    /// <summary>Returns the earlier backups of the cluster that a restore or repair creates.</summary>
    public static string[] AfterRecovery(ClusterFacts facts, RecoveryRequest request)
    {
        var (recorded, configured) = (Recorded(facts), RecoveryRequest.Configured(facts));

        // A cluster with its own backup never had the states in a backup of another cluster.
        if ((configured ?? request.From) is not { } last || recorded.Contains(last))
        {
            return recorded;
        }

        // The backup of an interrupted attempt may be empty, and a repeated command reads the last entry.
        var wasRead = request is { Snapshot: null, From: null }
            && facts.Source is { Address: null, Data.Revision: not null };
        var place = facts.IsRecovering && !wasRead ? recorded.Length - 1 : recorded.Length;
        return [.. recorded.Take(place), last, .. recorded.Skip(place)];
    }

    /// <summary>Completes a change of settings, so that it does not forget the previous
    /// destination.</summary>
    /// <param name="before">The settings before the change.</param>
    /// <param name="after">The settings after the change.</param>
    public static SettingsText AfterChange(SettingsText before, SettingsText after)
    {
        var keepsList = before[BackupList.Setting] == after[BackupList.Setting];
        if (keepsList && before[Current] is { } old && old != after[Current])
        {
            return In(after, [.. Of(before), old]);
        }

        return after;
    }

    /// <summary>Replaces the list in settings that already have their current destination.</summary>
    public static SettingsText In(SettingsText settings, IEnumerable<string> earlier)
    {
        var text = BackupList.Format(earlier.Distinct().Where(address => address != settings[Current]));
        return settings.With(BackupList.Setting, text.Length > 0 ? text : null);
    }

    public static string[] Of(SettingsText settings) =>
        [.. BackupList.Parse(settings[BackupList.Setting] ?? string.Empty)];

    /// <summary>The lists differ if a command was interrupted, or left a machine out.</summary>
    private static string[] Recorded(ClusterFacts facts) =>
    [
        .. facts.Current.Select(m => m.Settings).OfType<SettingsText>().Select(Of)
            .OrderByDescending(list => list.Length).SelectMany(list => list).Distinct(),
    ];
}
