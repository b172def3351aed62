using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>What a command will do. Plans are computed from facts and a request, without I/O.</summary>
/// <param name="Target">The machines, for the confirmation.</param>
/// <param name="Action">The summary, for the confirmation.</param>
/// <param name="Steps">The changes, in their order.</param>
internal sealed record Plan(string Target, string Action, Step[] Steps)
{
    public string[] Warnings { get; init; } = [];

    /// <summary>Lines to show before the confirmation.</summary>
    public string[] Notes { get; init; } = [];

    /// <summary>Warnings about what a recovery changes besides keys. If a second plan has new ones, it needs
    /// its own confirmation.</summary>
    public string[] Findings { get; init; } = [];

    /// <summary>A confirmation in addition to the usual one, if the command has any; or null.</summary>
    public string? Question { get; init; }

    /// <summary>What the steps need in the machines' temporary folders.</summary>
    public Installation[] Staged { get; init; } = [];

    /// <summary>True if the steps only reveal the facts for a second plan.</summary>
    public bool IsProvisional { get; init; }
}

/// <summary>The programs and settings that a machine will have. Without programs, it keeps its own.</summary>
internal sealed record Installation(MachineFacts Machine, ProgramOffer? Programs, SettingsText Settings)
{
    /// <summary>Null if the cluster needs a new key.</summary>
    public byte[]? Key { get; init; } = Machine.Key;

    public Dictionary<string, byte[]> IdentityFiles { get; init; } = Machine.IdentityFiles;

    public BackupTarget Backup { get; init; } = Machine.Backup;

    /// <summary>The new certificate of the client port; null if the user has specified none.</summary>
    public CertificateInput? Certificate { get; init; }

    /// <summary>Whether the client port may present another certificate afterwards.</summary>
    public bool ChangesCertificate => Certificate is not null
        || CertificateSettings.Keys.Any(key => Settings[key] != (Machine.Applied ?? Machine.Settings)?[key]);

    /// <summary>The keys of the settings that the user has specified.</summary>
    public string[] Changes { get; init; } = [];

    /// <summary>Whether this replaces the installation of a member, which restarts.</summary>
    public bool IsUpdate { get; init; }

    public string Package => Programs?.Id ?? Machine.Package ?? "unknown";

    public bool IsInPlace => Machine.Package == Package
        && Programs is not { IsInstalled: false }
        && !Machine.IsEdited
        && Settings.ToString() == Machine.Settings?.ToString();

    /// <summary>A rollback also undoes the operator's edits, unless they have moved the member or its
    /// data.</summary>
    public SettingsText PreviousSettings =>
        Machine is { IsEdited: true, Applied: { } applied, Settings: { } edited }
        && applied.Keys.Union(edited.Keys).Except(CertificateSettings.Keys)
            .All(key => key == "join" || !SettingChanges.IsManaged(key) || applied[key] == edited[key])
            ? applied
            : Machine.Settings!;

    /// <summary>Lists the changes of an update to programs of this release.</summary>
    public string Describe(Version? release)
    {
        var before = Machine.Settings!;
        string?[] changes =
        [
            Programs is { IsInstalled: false }
                ? $"Kv {Machine.Version?.ToString() ?? "(damaged)"} -> {release}"
                : $"keeps Kv {Machine.Version}",
            .. from key in before.Keys.Union(Settings.Keys)
               where before[key] != Settings[key]
               select $"{key} {Shown(key, before)} -> {Shown(key, Settings)}",
            Machine.IsEdited ? "applies the edits of kvnode.yaml" : null,
            Machine.IsReady == Answer.Yes ? null : "is not ready now",
        ];
        return $"{Machine}: {string.Join("; ", changes.OfType<string>())}";

        static string Shown(string key, SettingsText settings) =>
            settings[key] is not { } value ? "(default)"
            : key.EndsWith("password", StringComparison.Ordinal) ? "(hidden)"
            : BackupTarget.Shown(value);
    }

    public override string ToString() => Machine.Name;
}

/// <summary>The programs that this computer has for a machine.</summary>
/// <param name="Id">Identifies their content.</param>
/// <param name="Version">Null for programs that the user has selected.</param>
/// <param name="IsInstalled">Whether the machine has all of their files.</param>
/// <param name="Size">In bytes.</param>
/// <param name="Problem">Why they cannot run there, or null.</param>
internal sealed record ProgramOffer(
    string Id, Version? Version, bool IsInstalled, long Size, string? Problem);

/// <summary>The facts allow no safe plan. Each line names a machine and the remedy.</summary>
internal sealed class RefusalException(string message, string errorId = KvErrorId.MachineUnfit)
    : Exception(message)
{
    public string ErrorId => errorId;
}
