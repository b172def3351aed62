using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using Kv.Node.Options;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that also call the members on the machines.</summary>
public abstract class RunningClusterCommandBase : MachineCommandBase
{
    private protected const string SeparateClusters =
        "Keep one cluster: export what you need from the other, remove it with Uninstall-KvCluster -RemoveData, and run Install-KvCluster for all machines.";

    private protected static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a problem may last, as during an election, before it counts as a failure.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(20);

    private ClusterAccess? _access;

    /// <summary>Available once a service is running, which shows that its program and key work.</summary>
    private protected ClusterAccess Access => _access ??=
        new ClusterAccess(Await(Machines.First(static m => m.IsRunning).RunAsync("Issue", new() { ["User"] = "root", ["Days"] = 1 })), Stop);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _access?.Dispose();
        }

        base.Dispose(disposing);
    }

    /// <summary>Logs in again, after a change of the key.</summary>
    private protected void Reconnect()
    {
        _access?.Dispose();
        _access = null;
    }

    /// <exception cref="KvNodeException">A member is ready, but this computer cannot use it. It must not count as failed.</exception>
    private protected List<Machine> Ready(IEnumerable<Machine> machines)
    {
        var running = machines.Where(static m => m.IsRunning).ToList();
        var isReady = OnAll(running, MachineChecks.IsReadyAsync);
        var problems = OnAll(running, machine => Access.ProblemAsync(machine.Endpoint));

        // The second probe rules out a member that has failed in the meantime.
        Refuse(running.Select((machine, i) => isReady[i] && problems[i] is { } problem && Await(MachineChecks.IsReadyAsync(machine))
            ? $"{machine}: its member is ready, but this computer cannot use it ({problem}). Check the firewall for port {machine.ClientUrl.Port}, and this computer's clock."
            : null).OfType<string>());
        return [.. running.Where((_, i) => problems[i] is null)];
    }

    /// <summary>Like <see cref="Ready"/>, but waits for running members with data.</summary>
    private protected List<Machine> SettledReady() => Settle(() => Ready(Machines), found => !Machines.Except(found).Any(static m => m.IsRunning && m.HasData));

    /// <summary>Machines that were installed separately can have the same name and key, but different data.</summary>
    /// <returns>The id of the cluster; null if no member tells it.</returns>
    private protected ulong? RequireOneCluster(IReadOnlyList<Machine> ready)
    {
        var lists = OnAll(ready, machine => Access.MembersAsync(machine));
        var clusters = ready.Select((machine, i) => (machine, id: lists[i]?.Header?.ClusterId)).Where(static m => m.id is not null).ToLookup(static m => m.id, static m => m.machine);
        return clusters.Count < 2 ? clusters.FirstOrDefault()?.Key : throw new KvNodeException(
            KvErrorId.MachineUnfit,
            ErrorCategory.InvalidOperation,
            $"The machines run different clusters named '{Name}': {string.Join("; ", clusters.Select(static same => FormattableString.Invariant($"{same.Key:x} on {Names(same)}")))}. {SeparateClusters}");
    }

    private protected static string HostOf(Member member) => ClusterAccess.HostOf(member).ToString();

    private protected Member[] Members(Machine machine) => Await(Access.MembersAsync(machine))?.Members ?? throw new KvNodeException(
        KvErrorId.MachineUnfit,
        ErrorCategory.InvalidOperation,
        $"{machine}: this needs the JSON API. Turn it on with Update-KvCluster -NoSnapshot -Setting @{{ 'enable-grpc-gateway' = $null }}.");

    /// <summary>Returns the voters by host, with their client URL if they have published one. Without the JSON API, they are those
    /// after the last command, so that an update can turn it on again.</summary>
    private protected Dictionary<string, string?> Voters(Machine machine) => Await(Access.MembersAsync(machine)) is { } list
        ? list.Members.Where(static m => !m.IsLearner).ToDictionary(HostOf, static m => m.ClientUrls?.FirstOrDefault())
        : machine.Members.Union(OwnHosts).ToDictionary(
            static host => host, string? (host) => Machines.FirstOrDefault(m => m.Host.ToString() == host)?.Endpoint ?? JoinHost.Parse(host).ClientUrl.ToString());

    /// <summary>Returns the voters that are not ready with the reason, including those without a session.</summary>
    private protected List<(string Host, string? Reason)> Unready(IEnumerable<KeyValuePair<string, string?>> voters) =>
    [
        .. OnAll(voters, async voter => (voter.Key, Reason: voter.Value is null ? "it has not started" : await Access.ProblemAsync(voter.Value).ConfigureAwait(false)))
            .Where(static voter => voter.Reason is not null),
    ];

    /// <exception cref="KvNodeException">A node has exited or was not ready in time. The message has the end of its log.</exception>
    private protected void WaitUntilReady(IReadOnlyList<Machine> machines)
    {
        Begin($"Waiting for {Names(machines)}");
        for (var elapsed = Stopwatch.StartNew(); ; Pause(PollInterval))
        {
            if (OnAll(machines, static machine => machine.RefreshAsync()).Contains(false))
            {
                throw WithLogs(KvErrorId.NodeExited, [.. machines.Where(static m => !m.IsRunning)], static _ => "the node has exited");
            }

            var problems = OnAll(machines, machine => Access.ProblemAsync(machine.Endpoint));
            var waiting = machines.Select((machine, i) => (machine, problem: problems[i])).Where(static m => m.problem is not null)
                .ToDictionary(static m => m.machine, static m => m.problem);
            if (waiting.Count == 0)
            {
                return;
            }

            if (elapsed.Elapsed > Timeout)
            {
                throw WithLogs(KvErrorId.NodeNotReady, [.. waiting.Keys], machine => $"the node was not ready within -TimeoutSec ({waiting[machine]})");
            }

            Show($"Waiting for {Names(waiting.Keys)}");
        }
    }

    /// <summary>Waits until the present can be restored. An earlier point may be in a previous destination.</summary>
    /// <exception cref="KvNodeException">The backup keeps failing, or takes too long.</exception>
    private protected BackupStatus WaitForRestorePoint()
    {
        Begin("Waiting for a restore point");
        var machine = Machines[0];
        var start = new DateTime(Await(machine.RunAsync("Clock")).Get<long>("Ticks"), DateTimeKind.Utc);
        for (var elapsed = Stopwatch.StartNew(); ; Pause(PollInterval))
        {
            var status = Settle(() => Await(Access.BackupAsync(machine)), static found => found.Problem.Length == 0);
            if (status.Problem.Length == 0 && status.Latest?.ToUniversalTime() >= start)
            {
                return status;
            }

            if (status.Problem.Length > 0 || elapsed.Elapsed > Timeout)
            {
                throw new KvNodeException(KvErrorId.BackupNotFound, ErrorCategory.ResourceUnavailable, $"{machine}: the cluster is running, but " + (status.Problem.Length > 0
                    ? $"its backup fails: {status.Problem}. Remove the cause, or choose another destination with Enable-KvBackup."
                    : "has no restore point after -TimeoutSec. Follow the upload with Get-KvBackup."));
            }
        }
    }

    /// <summary>Records the members on this computer and the machines, all of which must be ready, and returns the cluster.</summary>
    private protected KvCluster Complete(IEnumerable<object> changed)
    {
        var id = RequireOneCluster(Machines);

        // The list of one member may lag behind the promotion of another.
        var voters = Voters(Machines[0]);
        Machines.ToList().ForEach(machine => voters[machine.Host.ToString()] = machine.Endpoint);
        var members = voters.Keys.OrderBy(static host => host, StringComparer.Ordinal).ToArray();
        var profile = new ClusterProfile([.. members.Select(host => voters[host]).OfType<string>()], id, null);
        Record.Save(profile, members, Access.Authorities);
        OnAll(Machines, machine => machine.RunAsync("Record", new() { ["Members"] = members, ["Authorities"] = Access.Authorities }));
        OnAll(Machines, machine => machine.EditAsync(settings => settings.Named(Name).With("join", JoinHost.List(members))));
        foreach (var member in members.Except(OwnHosts))
        {
            WriteWarning($"{member} is also a member, but was left out. If it is permanently lost, remove it with Remove-KvMachine.");
        }

        return new KvCluster(Name, profile.Endpoints, Record.AuthorityFile) { Changed = [.. changed.Select(static m => m.ToString())] };
    }

    /// <summary>Repeats a read until its result is good, or the time for a passing problem is over.</summary>
    private protected T Settle<T>(Func<T> read, Func<T, bool> isGood)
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

    private KvNodeException WithLogs(string errorId, List<Machine> machines, Func<Machine, string> problem)
    {
        var logs = OnAll(machines, static machine => machine.RunAsync("LogTail")).Select(static log => log.Get<string>("Text")).ToList();
        var messages = machines.Select((machine, i) => $"{machine}: {problem(machine)}. Remove the cause, and run the command again. Its log ends with:\n{logs[i]}");
        return new KvNodeException(errorId, ErrorCategory.ResourceUnavailable, string.Join("\n", messages)) { LogTail = logs[0] };
    }
}
