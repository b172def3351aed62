using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Restarts and removes members. Each change is checked against new facts, while no other command
/// can make one.</summary>
internal sealed class MemberChanges(Fleet fleet)
{
    private readonly IConsole _console = fleet.Console;
    private readonly Inspection _inspection = new(fleet);

    /// <summary>The updated machines, in the order of their restarts.</summary>
    public List<string> Restarted { get; } = [];

    public void Restart(Step.Restart step, string? snapshot)
    {
        var left = step.Installations.ToList();
        try
        {
            while (left.Count > 0)
            {
                var facts = _inspection.OfMembers();
                var hasFailed = UpdatePlan.Next(facts, left).All(next => next.Machine.IsReady == Answer.No);
                using var turn = hasFailed ? null : TakeTurn(facts, facts.Voters);
                facts = RequireSafe(now => UpdatePlan.Risks(now, UpdatePlan.Next(now, left)));
                var some = UpdatePlan.Next(facts, left);
                _console.Begin($"Updating {some.Names()}");
                left.RemoveAll(some.Contains);
                Update(some);
            }
        }
        catch (RefusalException refusal)
        {
            throw new RefusalException(WithSummary(refusal), refusal.ErrorId);
        }
        catch (KvException failure)
        {
            throw new KvNodeException(failure.ErrorId, failure.Category, WithSummary(failure), failure)
            {
                LogTail = (failure as KvNodeException)?.LogTail,
            };
        }

        string WithSummary(Exception failure) => $"{failure.Message}\nThe update has stopped. "
            + $"Updated: {(Restarted.Count > 0 ? Restarted.Names() : "none")}. "
            + $"Unchanged: {(left.Count > 0 ? left.Names() : "none")}. Snapshot: {snapshot ?? "none"}";
    }

    public void Remove(Step.RemoveMember step)
    {
        _console.Begin($"Removing {step.Member.Host}");
        var facts = _inspection.OfMembers();
        using var turn = TakeTurn(facts, facts.Voters.Where(host => facts.ProblemOf(host) is null));
        RequireSafe(now => RemovalPlan.Risks(now, step.Member));

        // The cluster refuses changes for some seconds after a member has connected.
        if (fleet.Settle(TryRemove, failure => failure is null) is { } last)
        {
            var message = $"{step.Through}: {last.Message} Run the command again.";
            throw new KvNodeException(last.ErrorId, last.Category, message, last);
        }

        KvException? TryRemove()
        {
            try
            {
                _console.Await(fleet.AccessTo(step.Through).RemoveAsync(step.Through, step.Member.Id));
                return null;
            }
            catch (KvException failure)
            {
                return failure.ErrorId == KvErrorId.MemberNotFound ? null : failure;
            }
        }
    }

    private ClusterFacts RequireSafe(Func<ClusterFacts, string[]> risks)
    {
        var facts = fleet.Settle(_inspection.OfMembers, now => risks(now).Length == 0);
        Require.None(risks(facts), KvErrorId.NodeNotReady);
        return facts;
    }

    /// <summary>Waits until no other command can stop one of these members. Returns null if the locks of the
    /// machines ensure that.</summary>
    private ClusterLock? TakeTurn(ClusterFacts facts, IEnumerable<string> hosts)
    {
        var unlocked = hosts.Except(facts.Hosts).ToList();
        return unlocked.Count > 0 ? ClusterLock.Take(fleet, facts, unlocked) : null;
    }

    private void Update(Installation[] some)
    {
        MachineFacts[] machines = [.. some.Select(next => next.Machine)];
        fleet.OnAll(some, next => fleet[next.Machine].BeginUpdateAsync(next, fleet.Timeout));
        _console.Begin($"Restarting {some.Names()}");
        foreach (var machine in machines)
        {
            if (WaitForUpdate(machine) is { Outcome: not "Ready" } progress)
            {
                throw Failure(machine, progress);
            }
        }

        fleet.On(machines, machine => machine.InspectAsync());
        fleet.WaitUntilReady(machines);
        Restarted.AddRange(machines.Select(m => m.Name));
    }

    /// <summary>The machine installs and waits, and may do both again for a rollback.</summary>
    private UpdateProgress WaitForUpdate(MachineFacts machine)
    {
        string? confirmed = null;
        for (var elapsed = Stopwatch.StartNew(); ; _console.Pause(Fleet.PollInterval))
        {
            var progress = _console.Await(fleet[machine].PollUpdateAsync(confirmed));
            if (progress.Outcome is not null || elapsed.Elapsed.Ticks > 4 * fleet.Timeout.Ticks)
            {
                return progress;
            }

            if (progress.Question is not null
                && _console.Await(fleet.AccessTo(machine).ProbeAsync(machine.Endpoint)).IsReady == Answer.Yes)
            {
                confirmed = progress.Question;
            }
        }
    }

    private static KvNodeException Failure(MachineFacts machine, UpdateProgress progress)
    {
        var restored = progress.Obstacle is { } obstacle
            ? $"Only its settings were rolled back, because Kv {machine.Version} can no longer read the data "
                + $"({obstacle})"
            : "It was rolled back";
        var edits = machine.IsEdited
            ? $" Your edits are in rejected.yaml in {machine.SettingsFolder}."
            : null;
        var rollback = progress.Rollback switch
        {
            null => null,
            "Ready" => $" {restored}, and it is ready again.{edits}",
            var problem => $" {restored}, without success: {Describe(problem).Text}.",
        };
        var (errorId, text) = Describe(progress.Outcome ?? "the update is still running there");
        var log = progress.Log is null ? null : $" Its log ended with:\n{progress.Log}";
        var message = $"{machine}: {text}.{rollback} Remove the cause, and run the command again.{log}";
        return new(errorId, ErrorCategory.ResourceUnavailable, message) { LogTail = progress.Log };

        static (string ErrorId, string Text) Describe(string outcome) => outcome switch
        {
            "Exited" => (KvErrorId.NodeExited, "the node has exited"),
            "NotReady" => (KvErrorId.NodeNotReady, "the node was not ready within -TimeoutSec"),
            _ => (KvErrorId.MachineFailed, outcome.TrimEnd('.')),
        };
    }
}
