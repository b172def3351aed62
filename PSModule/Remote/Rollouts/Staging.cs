using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Kv.Common.Recovery;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>Brings programs and settings to the machines' temporary folders, and checks them there. This is
/// the last part of planning.</summary>
internal sealed class Staging(Fleet fleet, Func<ProgramSource> programs)
{
    /// <exception cref="RefusalException">A node would not start with them.</exception>
    public void Stage(Installation[] all)
    {
        if (all.Length == 0)
        {
            return;
        }

        Copy(
            [.. from next in all where next.Programs is not null select fleet[next.Machine]], asTools: false);
        fleet.OnAll(
            all.Where(next => next is { Programs: null, IsUpdate: true }),
            next => fleet[next.Machine].KeepProgramsAsync());
        var key = all[0].Key ?? fleet.Console.Await(fleet[all[0].Machine].NewKeyAsync());
        fleet.Console.Begin("Checking the settings");
        var reports = fleet.OnAll(all, next =>
            fleet[next.Machine].StageAsync(next, next.Key ?? key, Checked(next).WithoutCertificate()));
        Require.None(all.SelectMany((next, i) => Problems(next, reports[i])));
        new CertificateChanges(fleet).Stage(all);
        Require.None(fleet.OnAll(all, DeniedAsync).SelectMany(problems => problems));
        foreach (var (next, report) in all.Zip(reports, (next, report) => (next, report)))
        {
            // A running member would notice a wrong file only at its next refresh.
            var warnings = report.Checks.Where(check => check.Grade == CheckGrade.Warning);
            foreach (var check in warnings.Where(IsAboutIdentities))
            {
                fleet.Console.Warn($"{next}: {check.Text}");
            }

            if (next.IsUpdate)
            {
                fleet.Console.Tell(next.Describe(fleet[next.Machine].StagedVersion));
            }
        }
    }

    /// <summary>Copies programs to the machines that have data, but no working programs to repair
    /// it.</summary>
    public void AddTools() =>
        Copy([.. fleet.Machines.Where(m => m.Facts.HasData && !m.HasTools)], asTools: true);

    private void Copy(Machine[] machines, bool asTools)
    {
        if (machines.Length > 0)
        {
            var packages = machines.ToDictionary(m => m, m => programs().For(m.Facts));
            fleet.Upload("the programs", "programs.zip", machines.ToDictionary(
                m => m, Stream (m) => new MemoryStream(packages[m].ArchiveFor(m.Facts))));
            var releases = fleet.OnAll(machines, machine => machine.UnpackAsync(packages[machine], asTools));
            var oldest = releases.Min() ?? Require.OldestRelease;
            Require.That(
                oldest >= Require.OldestRelease,
                $"The programs on this computer are Kv {oldest}, but this module needs "
                + $"{Require.OldestRelease} or later. Select other programs with -NodePath.");
        }
    }

    /// <summary>Leaves out the files and folders that are created later. A member's old identity rules
    /// must not block other changes.</summary>
    private static SettingsText Checked(Installation next)
    {
        string?[] skipped =
        [
            next.IsUpdate && next.Machine.Settings!["backup-key-file"] is not null ? null : "backup-key-file",
            next.Machine.Package is null ? null : IdentityFiles.Key,
        ];
        var hasDefaultAuditLog = next.Settings[SafeDefaults.AuditKey] == SafeDefaults.AuditPath(next.Machine);
        string?[] created =
        [
            hasDefaultAuditLog ? SafeDefaults.AuditKey : null,
            next.Settings.UsesInstalledFile(next.Machine) ? CertificateSettings.File : null,
        ];
        return skipped.Except(next.Changes).Concat(created).OfType<string>()
            .Aggregate(next.Settings, (settings, key) => settings.With(key, null));
    }

    private static bool IsAboutIdentities(CheckResult check) => check.Topic is "identities" or "kerberos";

    private static IEnumerable<string> Problems(Installation next, CheckReport report)
    {
        if (report.ClientPortUsesClusterKey == false)
        {
            yield return $"{next}: with the TLS settings in its kvnode.yaml, the member would refuse the "
                + "cmdlets. Remove them, and pass the certificate to -CertificateFile.";
        }

        // The check has an empty data directory, so it takes the machine for a new member.
        string[] expected = next.Machine.HasService ? ["initial", "listen"] : ["initial"];
        var failures = report.Checks.Where(check => check.Grade == CheckGrade.Failed);
        foreach (var check in failures.Where(check => !expected.Contains(check.Topic)))
        {
            var remedy = IsAboutIdentities(check)
                ? "Pass valid rules, and the files that they name, to Update-KvCluster -IdentityFile"
                : "Correct it with -Setting";
            var text = check.Text.Replace("check.yaml", "kvnode.yaml").TrimEnd('.');
            yield return $"{next}: {check.What}: {text}. {remedy}.";
        }
    }

    /// <summary>Checks the files in the settings with the rights of the service. An unchanged backup may be
    /// failing, which must not block an update. If a result is unknown, the start decides.</summary>
    private async Task<IEnumerable<string>> DeniedAsync(Installation next)
    {
        var (machine, settings) = (next.Machine, Checked(next));
        var backup = next.Changes.Contains("backup-to") ? BackupTarget.FolderOf(settings["backup-to"]) : null;
        string[] given = machine.HasService
            ? ["/dev/"]
            : ["/dev/", "/var/lib/kvnode/", machine.DataDirectory + "/"];
        string[] paths =
        [
            .. from path in settings.LogFiles.Append(settings["audit-log"]).Append(backup).OfType<string>()
               where !given.Any(folder => path.StartsWith(folder, StringComparison.Ordinal))
               select "w:" + path,
            .. from key in settings.Keys
               where key.EndsWith("-file", StringComparison.Ordinal) && key != "cluster-key-file"
               where Regex.IsMatch(settings[key] ?? string.Empty, "^(/|[A-Za-z]:)")
               select "r:" + settings[key],
        ];
        var answers = await fleet[machine].CanAccessAsync(paths).ConfigureAwait(false);
        return paths.Where((_, i) => answers[i] == Answer.No)
            .Select(denied => (denied[0], denied.Substring(2)) switch
        {
            ('r', var path) => $"{machine}: the service cannot read {path}. Let the user kvnode read it, "
                + "outside of /home and /root.",
            (_, var path) when path == backup => $"{machine}: the service cannot write to {path}. Omit "
                + "backup-to, and run Enable-KvBackup afterwards.",
            (_, var path) => $"{machine}: the service cannot write {path}. Choose a path below "
                + "/var/lib/kvnode, or give the folder to the user kvnode and add it to ReadWritePaths with "
                + "'systemctl edit kvnode'.",
        });
    }
}
