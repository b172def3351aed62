using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Upgrades or reconfigures an installed cluster, one member at a time.</summary>
[Cmdlet(VerbsData.Update, "KvCluster", SupportsShouldProcess = true, DefaultParameterSetName = Snapshot)]
[OutputType(typeof(KvCluster))]
public sealed class UpdateKvClusterCommand : RolloutCommandBase
{
    private const string Snapshot = "Snapshot";

    /// <summary>How long a running member may be unready, as during an election, before it counts as failed.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(20);

    /// <summary>A new file on this computer for the snapshot. By default, it is saved next to the cluster's ca.crt.</summary>
    [Parameter(ParameterSetName = Snapshot)]
    [ValidateNotNullOrEmpty]
    public string? SnapshotPath { get; set; }

    /// <summary>Saves no snapshot, for a cluster that has a continuous backup or is down.</summary>
    [Parameter(ParameterSetName = nameof(NoSnapshot), Mandatory = true)]
    public SwitchParameter NoSnapshot { get; set; }

    private protected override object? Run()
    {
        Refuse(Machines.Where(static m => !m.HasService || m.Key is null).Select(machine =>
            $"{machine}: cluster '{Name}' is not installed there. Run Install-KvCluster first."));
        Refuse(MachineChecks.UnfinishedRecovery(Machines));
        var ready = Settle(() => Ready(Machines), found => found.Count == Machines.Count(static m => m.IsRunning));
        var failed = Machines.Except(ready).ToList();
        RequireOneCluster(ready);
        var voters = ready.Count > 0 ? Await(Access.VotersAsync(ready[0])) : null;
        var settings = Machines.ToDictionary(static m => m, machine =>
            (voters is null ? machine.Settings! : machine.Settings!.With("join", JoinHost.List(voters.Keys))).With(Changes));
        var outdated = LeaderLast([.. ready.Where(machine => !IsCurrent(machine, settings[machine]))]);
        List<Machine> all = [.. failed, .. outdated];
        Refuse(all.SelectMany(machine => MachineChecks.Resources(machine, PackageFor(machine))));
        if (ready.Count == 0 && !NoSnapshot)
        {
            Refuse([$"{Names(Machines)}: no member is ready, so there can be no snapshot. Start them with Install-KvCluster, or use -NoSnapshot."], KvErrorId.NodeNotReady);
        }

        if (outdated.Count > 0 && voters!.Count < 3)
        {
            WriteWarning("With fewer than three voters, the cluster is unavailable during each restart.");
        }

        if (all.Count == 0)
        {
            return ShouldProcess(Names(Machines), $"Keep cluster '{Name}', which is up to date") ? Complete([]) : null;
        }

        if (!ShouldProcess(Names(all), $"Update and restart the members of cluster '{Name}' in this order"))
        {
            return null;
        }

        CopyPrograms(all);
        CopySettings(all, machine => settings[machine], static machine => machine.Key!);
        var snapshot = NoSnapshot ? null : SaveSnapshot(ready[0]);
        var cluster = Complete(Roll(failed, outdated, snapshot));
        cluster.SnapshotPath = snapshot;
        return cluster;
    }

    private bool IsCurrent(Machine machine, SettingsText settings) =>
        machine.Package == PackageFor(machine).Id && PackageFor(machine).IsOn(machine) && !machine.IsEdited && settings.ToString() == machine.Settings!.ToString();

    private List<Machine> LeaderLast(List<Machine> machines)
    {
        var leads = OnAll(machines, machine => Access.IsLeaderAsync(machine));
        return [.. machines.OrderBy(machine => leads[machines.IndexOf(machine)])];
    }

    private string SaveSnapshot(Machine machine)
    {
        var path = SnapshotPath is null
            ? Path.Combine(Directory.CreateDirectory(Record.Folder).FullName, FormattableString.Invariant($"{DateTime.UtcNow:yyyyMMdd-HHmmss-fff}.db"))
            : FullPath(SnapshotPath);
        Refuse(File.Exists(path) ? [$"The file '{path}' already exists. Choose another -SnapshotPath."] : [], KvErrorId.FileFailed);
        Begin($"Saving a snapshot of {machine} to {path}");
        WriteFile(path, false, part => Await(Access.SaveSnapshotAsync(machine, part, Timeout)));
        return path;
    }

    /// <summary>Updates the members, and returns them in the order of their restarts.</summary>
    private List<Machine> Roll(List<Machine> failed, List<Machine> outdated, string? snapshot)
    {
        List<Machine> done = [], left = [.. failed, .. outdated];
        try
        {
            if (failed.Count == Machines.Count)
            {
                // Without a quorum, no member can become ready on its own.
                Restart(failed);
            }

            while (left.Count > 0)
            {
                // Failed members go first, because the cluster cannot spare another one. The leader may change at any time.
                var next = left.Find(failed.Contains) ?? LeaderLast(left)[0];
                if (!failed.Contains(next))
                {
                    RequireAllVoters(next);
                }

                Restart([next]);
            }

            return done;
        }
        catch (KvException failure)
        {
            var summary = $"The update has stopped. Updated: {(done.Count > 0 ? Names(done) : "none")}. Unchanged: {(left.Count > 0 ? Names(left) : "none")}. Snapshot: {snapshot ?? "none"}";
            throw new KvNodeException(failure.ErrorId, failure.Category, $"{failure.Message}\n{summary}", failure) { LogTail = (failure as KvNodeException)?.LogTail };
        }

        void Restart(List<Machine> machines)
        {
            Begin($"Updating {Names(machines)}");
            left.RemoveAll(machines.Contains);
            OnAll(machines, InstallAsync);
            WaitUntilReady(machines);
            done.AddRange(machines);
        }
    }

    /// <summary>Also checks the voters that have no session.</summary>
    private void RequireAllVoters(Machine next)
    {
        if (Settle(Problems, static found => found.Count == 0) is { Count: > 0 } problems)
        {
            throw new KvNodeException(KvErrorId.NodeNotReady, ErrorCategory.ResourceUnavailable, string.Join("\n", problems));
        }

        List<string> Problems()
        {
            var voters = Await(Access.VotersAsync(next)).ToList();
            var reasons = OnAll(voters, voter => voter.Value is null ? Task.FromResult<string?>("it has not started") : Access.ProblemAsync(voter.Value));
            return [.. voters.Select((voter, i) => reasons[i] is null ? null
                : $"{voter.Key}: the member is not ready ({reasons[i]}), so restarting {next} would risk the quorum. Repair it, or remove it with Remove-KvMember.").OfType<string>()];
        }
    }

    private T Settle<T>(Func<T> read, Func<T, bool> isGood)
    {
        for (var elapsed = Stopwatch.StartNew(); ; Pause(TimeSpan.FromSeconds(1)))
        {
            var isLast = elapsed.Elapsed > Grace;
            var result = read();
            if (isGood(result) || isLast)
            {
                return result;
            }
        }
    }
}
