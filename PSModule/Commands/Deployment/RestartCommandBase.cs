using System;
using System.Collections;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that restart one member at a time with new programs or settings.</summary>
public abstract class RestartCommandBase : RolloutCommandBase
{
    /// <summary>The members that were ready at the start.</summary>
    private protected List<Machine> Serving { get; private set; } = [];

    /// <summary>Whether a machine keeps its installed programs.</summary>
    private protected abstract bool KeepsPrograms(Machine machine);

    private protected virtual SettingsText SettingsFor(Machine machine) => machine.Settings!.With(Changes);

    private protected void Survey()
    {
        RequireInstalled();
        Refuse(MachineChecks.UnfinishedRecovery(Machines));
        Serving = SettledReady();
        RequireOneCluster(Serving);
    }

    /// <summary>Returns the machines to restart. Failed members go first, because the cluster cannot spare another one. Among them, one
    /// that is running may still vote.</summary>
    private protected List<Machine> Plan(bool restartsAll)
    {
        var outdated = LeaderLast([.. Serving.Where(machine => restartsAll || !IsCurrent(machine))]);
        List<Machine> all = [.. Machines.Except(Serving).OrderBy(static m => m.IsRunning), .. outdated];
        Refuse(all.Where(m => !KeepsPrograms(m)).SelectMany(machine => MachineChecks.Resources(machine, Programs.For(machine))));
        if (outdated.Count > 0 && Voters(Serving[0]).Count < 3)
        {
            WriteWarning("With fewer than three voters, the cluster is unavailable during each restart.");
        }

        return all;
    }

    /// <summary>Fills and checks the temporary folders, and shows what will change.</summary>
    private protected void Stage(List<Machine> machines)
    {
        var replaced = machines.FindAll(m => !KeepsPrograms(m));
        var versions = CopyPrograms(replaced);
        OnAll(machines.Except(replaced), static machine => machine.RunAsync("KeepPrograms"));
        CopySettings(machines, SettingsFor, static machine => machine.Key!);
        foreach (var machine in machines)
        {
            var (before, after) = (machine.Settings!, SettingsFor(machine));
            string?[] changes =
            [
                replaced.Contains(machine) && !Programs.For(machine).IsOn(machine)
                    ? $"Kv {machine.Version?.ToString() ?? "(damaged)"} -> {versions[replaced.IndexOf(machine)]}"
                    : $"keeps Kv {machine.Version}",
                .. before.Keys.Union(after.Keys).Where(key => before[key] != after[key]).Select(key => $"{key} {Shown(key, before)} -> {Shown(key, after)}"),
                machine.IsEdited ? "applies the edits of kvnode.yaml" : null,
                Serving.Contains(machine) ? null : "is not ready now",
            ];
            Tell($"{machine}: {string.Join("; ", changes.OfType<string>())}");
        }

        static string Shown(string key, SettingsText settings) =>
            settings[key] is not { } value ? "(default)" : key.EndsWith("password", StringComparison.Ordinal) ? "(hidden)" : BackupTarget.Shown(value);
    }

    /// <summary>Updates the members, and returns them in the order of their restarts.</summary>
    private protected List<Machine> Roll(List<Machine> machines, string? snapshot)
    {
        List<Machine> done = [], left = [.. machines];
        try
        {
            if (Serving.Count == 0)
            {
                // Without a quorum, no member can become ready on its own.
                Restart(machines);
            }

            while (left.Count > 0)
            {
                // The leader may change at any time.
                var next = left.Find(m => !Serving.Contains(m)) ?? LeaderLast(left)[0];
                if (Serving.Contains(next))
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

        void Restart(List<Machine> some)
        {
            Begin($"Updating {Names(some)}");
            left.RemoveAll(some.Contains);
            OnAll(some, BeginUpdateAsync);
            Begin($"Restarting {Names(some)}");
            some.ForEach(EndUpdate);
            WaitUntilReady(some);
            done.AddRange(some);
        }
    }

    private bool IsCurrent(Machine machine) => machine.Package == PackageOf(machine) && (KeepsPrograms(machine) || Programs.For(machine).IsOn(machine))
        && !machine.IsEdited && SettingsFor(machine).ToString() == machine.Settings!.ToString();

    private string PackageOf(Machine machine) => KeepsPrograms(machine) ? machine.Package ?? "unknown" : Programs.For(machine).Id;

    private List<Machine> LeaderLast(List<Machine> machines)
    {
        var leads = OnAll(machines, machine => Access.IsLeaderAsync(machine));
        return [.. machines.OrderBy(machine => leads[machines.IndexOf(machine)])];
    }

    /// <summary>A rollback also undoes the operator's edits, unless they have moved the member or its data.</summary>
    private static SettingsText PreviousSettings(Machine machine) => machine is { IsEdited: true, Applied: { } applied, Settings: { } edited }
        && applied.Keys.Union(edited.Keys).All(key => key == "join" || !SettingChanges.IsManaged(key) || applied[key] == edited[key])
            ? applied
            : machine.Settings!;

    private Task<StepResult> BeginUpdateAsync(Machine machine) => machine.RunAsync("BeginUpdate", new()
    {
        ["Installer"] = ServiceFiles.Installer(),
        ["Previous"] = new Hashtable { ["previous/kvnode.yaml"] = PreviousSettings(machine).ToBytes(), ["previous/kv.key"] = machine.Key },
        ["Update"] = new Hashtable(MachineChecks.ProbeOf(machine))
        {
            ["Package"] = PackageOf(machine),
            ["PreviousPackage"] = machine.Package ?? "unknown",
            ["Seconds"] = TimeoutSec,
        },
    });

    /// <summary>Waits for the machine, which installs, waits, and may do both again for a rollback.</summary>
    private void EndUpdate(Machine machine)
    {
        var elapsed = Stopwatch.StartNew();
        StepResult result;
        while ((result = Await(machine.RunAsync("EndUpdate"))).Find<string>("Outcome") is null && elapsed.Elapsed.TotalSeconds < 4.0 * TimeoutSec)
        {
            Pause(PollInterval);
        }

        var outcome = result.Find<string>("Outcome") ?? "the update is still running there";
        if (outcome == "Ready")
        {
            return;
        }

        var restored = result.Find<string>("Obstacle") is { Length: > 0 } obstacle
            ? $"Only its settings were rolled back, because Kv {machine.Version} can no longer read the data ({obstacle})"
            : "It was rolled back";
        var rollback = result.Find<string>("Rollback") switch
        {
            null => string.Empty,
            "Ready" => $" {restored}, and it is ready again." + (machine.IsEdited ? $" Your edits are in rejected.yaml in {machine.SettingsFolder}." : null),
            var problem => $" {restored}, without success: {Describe(problem)}.",
        };
        var log = result.Find<string>("Log");
        throw new KvNodeException(
            outcome switch { "Exited" => KvErrorId.NodeExited, "NotReady" => KvErrorId.NodeNotReady, _ => KvErrorId.MachineFailed },
            ErrorCategory.ResourceUnavailable,
            $"{machine}: {Describe(outcome)}.{rollback} Remove the cause, and run the command again.{(log is null ? null : $" Its log ended with:\n{log}")}")
        {
            LogTail = log,
        };

        static string Describe(string outcome) =>
            outcome switch { "Exited" => "the node has exited", "NotReady" => "the node was not ready within -TimeoutSec", _ => outcome.TrimEnd('.') };
    }

    private void RequireAllVoters(Machine next)
    {
        if (Settle(() => Unready(Voters(next)), static found => found.Count == 0) is { Count: > 0 } unready)
        {
            throw new KvNodeException(KvErrorId.NodeNotReady, ErrorCategory.ResourceUnavailable, string.Join("\n", unready.Select(voter =>
                $"{voter.Host}: the member is not ready ({voter.Reason}), so restarting {next} would risk the quorum. Repair it, or remove it with Remove-KvMachine.")));
        }
    }
}
