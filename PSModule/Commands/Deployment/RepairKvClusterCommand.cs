using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Recovers a cluster that has lost its majority, from the most recent survivor.</summary>
[Cmdlet(VerbsDiagnostic.Repair, "KvCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(KvCluster))]
public sealed class RepairKvClusterCommand : SetupCommandBase
{
    private const string ForceFlag = "force-new-cluster";

    private static readonly Regex LogEnd = new(@"^(ok|warning) +data in .* of cluster (?<cluster>\w+), log up to index (?<index>\d+)( of term (?<term>\d+))?", RegexOptions.CultureInvariant);

    /// <summary>Continues even if a majority of the members has data, for example because some of it is damaged.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    private protected override object? Run()
    {
        Refuse(Survey());
        WarnOfUnusedSettings();
        var survivors = Machines.Where(static m => m.HasData).ToList();
        Refuse(survivors.Count == 0 ? [$"{Names(Machines)}: no data was found. Add a session to a member that has its data, or run Restore-KvCluster."] : [], KvErrorId.QuorumLost);
        var ready = SettledReady();
        RequireOneCluster(ready);
        if (ready.Count == 0)
        {
            var members = survivors.SelectMany(static m => m.Members).Distinct().ToList();
            var isMajority = 2 * survivors.Count(m => members.Contains(m.Host.ToString())) > members.Count;
            Refuse(isMajority && !Force
                ? [$"{Names(survivors)}: a majority still has its data, so no write needs to be lost. Start it with Install-KvCluster. If its data is damaged, use -Force."]
                : []);
            RequireOthersDown();
        }

        // An interrupted run may already have brought the quorum back.
        var changed = Machines.Where(m => ready.Count == 0 || !m.IsRunning).ToList();
        if (!InstallMissing(Names(Machines), ready.Count > 0
            ? $"Install or start the members of cluster '{Name}', which has a quorum"
            : $"Recover cluster '{Name}' from the most recent data on {Names(survivors)}, and lose the writes that are not in it"))
        {
            return null;
        }

        var survivor = ready.Count == 0 ? Recover(survivors) : null;
        OnAll(Machines, static machine => machine.EditAsync(static settings => settings.With(ForceFlag, null)));
        OnAll(changed.Where(m => m != survivor), static machine => machine.RunAsync("Start"));
        WaitUntilReady(Machines);
        var cluster = Complete(changed);
        CheckBackup(survivors[0]);
        return cluster;
    }

    private Machine Recover(List<Machine> survivors)
    {
        // Kv 0.3.0 does not report the term of its log.
        CopyPrograms([.. survivors.Except(Missing).Where(m => survivors.Count > 1 && m.Version is { Major: 0, Minor: < 4 })]);
        Begin("Stopping the members");
        OnAll(Machines, static machine => machine.RunAsync("Stop"));
        var survivor = MostRecent(survivors);

        // All data is set aside before the survivor starts, so that a repeated run selects the same one.
        Begin("Setting the data aside");
        SetAside([survivor], copies: true);
        SetAside([.. Machines.Where(m => m != survivor)]);
        Await(survivor.RunAsync("AllowForce", new() { ["DataDirectory"] = survivor.DataDirectory }));
        OnAll(Machines, machine => machine.EditAsync(settings => settings.With("join", JoinHost.List(OwnHosts)).With(ForceFlag, machine == survivor ? "true" : null)));
        Await(survivor.RunAsync("Start"));
        WaitUntilReady([survivor]);
        return survivor;
    }

    /// <summary>Compares logs as an election does. A longer log of an earlier term ends with writes that were never acknowledged.</summary>
    private Machine MostRecent(List<Machine> survivors)
    {
        var findings = Array.ConvertAll(OnAll(survivors, static machine => machine.RunAsync("CheckData")), static result => result.Get<string[]>("Findings"));
        var logs = new List<(Machine Machine, string Cluster, ulong? Term, ulong? Index)>();
        foreach (var (machine, lines) in survivors.Zip(findings, static (machine, lines) => (machine, lines)))
        {
            if (lines.Select(static line => LogEnd.Match(line)).FirstOrDefault(static match => match.Success)?.Groups is { } end)
            {
                logs.Add((machine, end["cluster"].Value, Number(end["term"]), Number(end["index"])));
            }
            else
            {
                var problem = $"{machine}: its data cannot be checked ({Array.Find(lines, static line => line.StartsWith("failed", StringComparison.Ordinal))}).";
                WriteWarning(Force ? problem : throw Stopped(problem + " Repair that, or use -Force to leave it out."));
            }
        }

        var best = logs.Count == 0 ? throw Stopped("No survivor has usable data. Run Restore-KvCluster.")
            : logs.Any(log => log.Cluster != logs[0].Cluster) ? throw Stopped($"{Names(survivors)}: the data is of different clusters. Pass only the machines of one.")
            : logs.Count > 1 && logs.Any(static log => log.Term is null) ? throw Stopped("Comparing the survivors needs Kv 0.4.0 or later. Specify it with -NodePath.")
            : logs.OrderByDescending(static log => (log.Term, log.Index)).First();
        Tell(FormattableString.Invariant($"{best.Machine}: it has the most recent data, up to log index {best.Index}."));
        return best.Machine;

        static ulong? Number(Group group) => group.Success ? ulong.Parse(group.Value, CultureInfo.InvariantCulture) : null;

        static KvNodeException Stopped(string message) => new(KvErrorId.QuorumLost, ErrorCategory.InvalidData, message + "\nThe members are stopped, and their data is unchanged.");
    }

    private void CheckBackup(Machine survivor)
    {
        try
        {
            if (survivor.Settings!["backup-to"] is not null)
            {
                WaitForRestorePoint();
            }
        }
        catch (KvException failure)
        {
            WriteWarning($"{failure.Message} The backup may have writes that the survivor lacked; Restore-KvCluster returns to them.");
        }
    }
}
