using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>How to install machines that are new, were reinstalled, or return from a replaced
/// cluster.</summary>
/// <param name="Programs">Called only for machines that may need programs.</param>
/// <param name="Changes">The values of -Setting.</param>
/// <param name="DataDirectory">Null for that of a member.</param>
internal sealed record SetupRequest(
    Func<MachineFacts, ProgramOffer> Programs,
    IReadOnlyDictionary<string, string?> Changes,
    string? DataDirectory = null)
{
    public PreferredLeaders? Leaders { get; init; }

    public CertificateChoice? Certificates { get; init; }

    /// <summary>The dead members to remove, by name or host.</summary>
    public string[] Replaced { get; init; } = [];

    /// <summary>The computer names for which the user has specified a host.</summary>
    public string[] NamedHosts { get; init; } = [];

    public string? DataDirectoryOf(ClusterFacts facts, MachineFacts machine) =>
        DataDirectory?.Replace('\\', '/').TrimEnd('/')
        ?? (ModelFor(facts, machine) is { } model && model.System == machine.System
            ? model.Settings!["data-dir"]
            : null);

    /// <summary>Returns the missing installations, unless something would make one fail.</summary>
    public Installation[] Missing(ClusterFacts facts)
    {
        Require.Ownership(facts);
        Leaders?.Check(facts, Changes);
        Certificates?.Check(facts, Changes);
        var complete = facts.Current.Where(m => m.IsInstalled).ToList();
        var oldest = complete.Min(m => m.Version);
        Installation[] missing = [.. facts.Machines.Except(complete).Select(m => InstallationOf(facts, m))];
        Require.None(
        [
            .. Conflicts(facts),
            .. CertificateProblems(complete, missing),
            .. missing.SelectMany(Require.Shortages),
            .. from next in missing
               where oldest is not null && next.Programs!.Version is { } version && version < oldest
               select $"{next}: this computer has Kv {next.Programs!.Version}, but the cluster runs "
                   + $"{oldest}. Update the module, or specify -NodePath.",
            .. facts.Obstacles,
        ]);
        return missing;
    }

    public bool IsIgnoredBy(MachineFacts machine) =>
        ChangesFor(machine).Any(change => machine.Settings?[change.Key] != change.Value);

    /// <summary>Returns a note if the user has specified certificates for installed machines. A machine
    /// without data may have got its certificate earlier in the same command.</summary>
    public IEnumerable<string> KeptCertificates(ClusterFacts facts) =>
        facts.Current.Where(m => m.IsInstalled && m.HasData && Certificates?.For(m) is not null).Names()
            is { Length: > 0 } names
            ? [$"{names}: installed machines keep their certificates. Update-KvCluster replaces them."]
            : [];

    private IReadOnlyDictionary<string, string?> ChangesFor(MachineFacts machine)
    {
        var changes = Leaders?.AddTo(Changes, machine) ?? Changes;
        return Certificates?.AddTo(changes, machine) ?? changes;
    }

    /// <summary>Installed machines start with their settings as they are, and new ones must not be the only
    /// members that the company's clients cannot verify.</summary>
    private IEnumerable<string> CertificateProblems(List<MachineFacts> complete, Installation[] missing)
    {
        foreach (var machine in complete)
        {
            if (machine.Settings.LocksOutCmdlets())
            {
                yield return $"{machine}: with the certificate in its kvnode.yaml, the member would refuse "
                    + "the cmdlets. Apply that edit with Update-KvCluster, or undo it.";
            }
            else if (machine.Settings.HasOwnCertificate() && machine.Certificate is { Root: null } unreadable)
            {
                yield return $"{machine}: the member cannot start ({unreadable.Problems.Names()}). Correct "
                    + "that, or remove the certificate from kvnode.yaml.";
            }
        }

        var all = complete.Select(m => m.Settings).Concat(missing.Select(next => next.Settings));
        var lacking = missing.Where(next => !next.Machine.HasData && !next.Settings.HasOwnCertificate());
        if (Certificates?.IsClusterKey != true && lacking.Any() && all.Any(one => one.HasOwnCertificate()))
        {
            yield return $"{lacking.Names()}: other members have their own certificates. Pass one for each "
                + "new machine to -CertificateFile, or specify -UseClusterKey.";
        }
    }

    /// <summary>A new machine follows a member, preferably one with the same kind of paths.</summary>
    private static MachineFacts? ModelFor(ClusterFacts facts, MachineFacts machine) => facts.Current
        .Where(m => m.Settings is not null)
        .OrderBy(m => (m.System != machine.System, !m.HasData, m.Package is null))
        .FirstOrDefault();

    private Installation InstallationOf(ClusterFacts facts, MachineFacts machine)
    {
        var model = ModelFor(facts, machine);
        var keepsSettings = machine.Settings is not null && !facts.Returned.Contains(machine);
        var settings = keepsSettings ? machine.Settings! : SettingsLike(model, facts, machine);
        var backup = model?.Backup ?? BackupTarget.None;
        return new(machine, Programs(machine), settings.With(ChangesFor(machine)).KeepingKey())
        {
            Certificate = Certificates?.For(machine),
            Key = facts.Current.Select(m => m.Key).FirstOrDefault(key => key is not null),
            IdentityFiles = (model ?? machine).IdentityFiles,
            Backup = keepsSettings ? backup with { Key = machine.Backup.Key ?? backup.Key } : backup,
            Changes = [.. ChangesFor(machine).Keys],
        };
    }

    private SettingsText SettingsLike(MachineFacts? model, ClusterFacts facts, MachineFacts machine)
    {
        var settings = model is null
            ? SafeDefaults.For(facts.Name, machine)
            : SafeDefaults.Copy(model, machine).Named(facts.Name);
        if (model?.Backup.Key is not null)
        {
            settings = model.Backup.In(settings, machine);
        }

        // A returning machine keeps its addresses and folders.
        foreach (var key in settings.Keys.Union(machine.Settings?.Keys ?? []).Where(SettingChanges.IsManaged))
        {
            settings = settings.With(key, machine.Settings?[key]);
        }

        // The company's certificate for a reinstalled machine has the name in this URL.
        if (machine.FormerClientUrl is { } former && former != machine.Host.ClientUrl)
        {
            settings = settings.With("advertise-client-urls", machine.Endpoint);
        }

        // A priority depends on where a machine is, so it is never copied from another machine.
        return settings.Joining(machine.Host, facts.Hosts.Concat(model?.RecordedMembers ?? []))
            .With(PreferredLeaders.Key, machine.Settings?[PreferredLeaders.Key])
            .With("data-dir", machine.Settings?["data-dir"] ?? DataDirectoryOf(facts, machine));
    }

    private static IEnumerable<string> Conflicts(ClusterFacts facts)
    {
        foreach (var same in facts.Machines.GroupBy(m => m.Address).Where(group => group.Count() > 1))
        {
            yield return $"{same.Names()}: they have the same host, {same.Key}. Specify different ones with "
                + "-HostName, or remove a copy with Uninstall-KvCluster -RemoveData.";
        }

        var holder = facts.Current.FirstOrDefault(m => m.Key is not null);
        foreach (var machine in facts.Current)
        {
            if (machine.Key is null && (machine.IsRunning || (holder is null && machine.HasData)))
            {
                yield return $"{machine}: the cluster key is missing. Copy kv.key from another member to "
                    + $"{machine.SettingsFolder}.";
            }
            else if (machine.Key?.SequenceEqual(holder!.Key!) == false)
            {
                var (own, other) = (machine.RecordedMembers, holder!.RecordedMembers);
                yield return own.Length > 0 && other.Length > 0 && !own.Intersect(other).Any()
                    ? $"{machine}: it has a different key and different members than {holder}, so there are "
                        + $"two clusters named '{facts.Name}'. {Require.KeepOne(facts)}"
                    : $"{machine}: its cluster key differs from that of {holder}. Complete an interrupted "
                        + "rotation with Update-KvClusterKey, or copy the current kv.key to both.";
            }
        }
    }
}
