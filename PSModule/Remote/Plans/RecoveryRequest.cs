using System;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Remote;

/// <summary>The arguments of a restore or a repair. Null stands for the default.</summary>
internal sealed record RecoveryRequest(SetupRequest Setup)
{
    /// <summary>The full path of a snapshot on this computer.</summary>
    public string? Snapshot { get; init; }

    public string? From { get; init; }

    /// <summary>The flags of kvnode that select a point of the backup.</summary>
    public string[] Point { get; init; } = [];

    /// <summary>The time in these flags, or null.</summary>
    public DateTime? At { get; init; }

    /// <summary>The revision in these flags, or 0.</summary>
    public long Revision { get; init; }

    public bool HasPoint => At is not null || Revision > 0;

    /// <summary>True for a restore, whose refusal lists the alternatives. A repair continues without its
    /// backup.</summary>
    public bool NeedsSource { get; init; }

    public string? BackupTo { get; init; }

    /// <summary>Keys of the backup in addition to the machines' own.</summary>
    public byte[]? Key { get; init; }

    public byte[]? Credentials { get; init; }

    /// <summary>The lines of the user's file with data keys.</summary>
    public string[] DataKeys { get; init; } = [];

    public bool WithoutSecrets { get; init; }

    public long Bump { get; init; } = RecoveryPlan.BumpDefault;

    public bool Force { get; init; }

    /// <summary>Returns the destination in the settings, or null.</summary>
    public static string? Configured(ClusterFacts facts) => facts.Current.OrderBy(m => !m.HasData)
        .Select(m => m.Backup.Destination).FirstOrDefault(destination => destination is not null);

    /// <summary>Returns the backup to read. The machines' keys come first, so they still encrypt.</summary>
    public BackupTarget OldBackup(ClusterFacts facts)
    {
        var installed = facts.Current.Select(m => m.Backup.Key).FirstOrDefault(key => key is not null);
        var lines = BackupTarget.KeysIn(installed).Union(BackupTarget.KeysIn(Key));
        var keys = installed is null || Key is null
            ? installed ?? Key
            : Encoding.UTF8.GetBytes(string.Join("\n", lines) + "\n");
        var address = facts.Source?.Address ?? From ?? Configured(facts);
        return new(address, keys, Credentials ?? BackupPlan.CredentialsIn(facts));
    }

    /// <summary>Returns the backup of the new cluster, which cannot continue the old one.</summary>
    public BackupTarget NewBackup(ClusterFacts facts)
    {
        var destination = BackupTo;
        if (destination is null && (Configured(facts) ?? From) is { } old)
        {
            var path = old.TrimEnd('/', '\\');
            var isRoot = facts.Machines.Any(m => m.MountPoints.Contains(path))
                || Regex.IsMatch(path, @"^([A-Za-z]:|[\\/]{2}[^\\/]+[\\/][^\\/]+)$");
            destination = BackupTarget.After(old, facts.Stamp, isRoot);
        }

        return OldBackup(facts) with { Destination = destination };
    }
}
