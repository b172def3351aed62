using System;
using System.Collections;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that bring programs and settings to machines, and wait for their members.</summary>
public abstract class RolloutCommandBase : MachineCommandBase
{
    private protected const string SeparateClusters =
        "Keep one cluster: export what you need from the other, remove it with Uninstall-KvCluster -RemoveData, and run Install-KvCluster for all machines.";

    /// <summary>Well below the 10 MB that remoting endpoints accept by default.</summary>
    private const int PartBytes = 2 << 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private List<ProgramPackage>? _packages;
    private ClusterAccess? _access;

    /// <summary>The kvnode program on this computer, in a folder with its other files. For machines with different systems, specify
    /// one for each system. By default, the program that Start-KvNode uses, or the platform-independent one in the module's
    /// package.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string[]? NodePath { get; set; }

    /// <summary>Flags of kvnode with their values, such as @{ 'quota-backend-bytes' = 4GB }. The value $null removes a setting.
    /// Addresses, certificates and the data directory cannot be set.</summary>
    [Parameter]
    [ValidateNotNull]
    public IDictionary? Setting { get; set; }

    private protected IReadOnlyDictionary<string, string?> Changes { get; private set; } = new Dictionary<string, string?>();

    /// <summary>Available once a service is running, which shows that its program and key work.</summary>
    private protected ClusterAccess Access => _access ??= new ClusterAccess(Await(Machines.First(static m => m.IsRunning).RunAsync("Login")), Stop);

    /// <inheritdoc/>
    protected override void BeginProcessing() => Try(Name, () => Changes = SettingChanges.Read(Setting));

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _access?.Dispose();
        }

        base.Dispose(disposing);
    }

    /// <summary>Returns the first package for the machine's system, or else one that the checks will refuse.</summary>
    private protected ProgramPackage PackageFor(Machine machine)
    {
        _packages ??= [.. (NodePath?.Select(path => NodeProgram.FindFile(FullPath(path))) ?? NodeProgram.ForOtherMachines()).Select(static p => new ProgramPackage(p))];
        return _packages.Find(package => package.System is null || package.System == machine.System) ?? _packages[0];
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

    /// <summary>Machines that were installed separately can have the same name and key, but different data.</summary>
    private protected void RequireOneCluster(IReadOnlyList<Machine> ready)
    {
        var ids = OnAll(ready, machine => Access.ClusterIdAsync(machine));
        if (ids.Distinct().Count() > 1)
        {
            var clusters = ids.Distinct().Select(id => FormattableString.Invariant($"{id:x} on {Names(ready.Where((_, i) => ids[i] == id))}"));
            throw new KvNodeException(
                KvErrorId.MachineUnfit,
                ErrorCategory.InvalidOperation,
                $"The machines run different clusters named '{Name}': {string.Join("; ", clusters)}. {SeparateClusters}");
        }
    }

    /// <summary>Copies the programs to a temporary folder on the machines, and checks that they run.</summary>
    private protected void CopyPrograms(IReadOnlyList<Machine> machines)
    {
        var status = $"Copying the programs to {Names(machines)}";
        Begin(status);
        var archives = machines.ToDictionary(static m => m, m => PackageFor(m).ArchiveFor(m));
        var size = archives.Values.Max(static archive => archive.Length);
        for (var offset = 0; offset < size; offset += PartBytes)
        {
            Show(FormattableString.Invariant($"{status}: {100L * offset / size}%"));
            OnAll(machines.Where(m => offset < archives[m].Length), machine =>
            {
                var part = new byte[Math.Min(PartBytes, archives[machine].Length - offset)];
                Array.Copy(archives[machine], offset, part, 0, part.Length);
                return machine.RunAsync("Receive", new() { ["Part"] = part });
            });
        }

        OnAll(machines, machine => machine.RunAsync("Unpack", new() { ["Files"] = PackageFor(machine).Hashes }));
    }

    /// <summary>Adds settings and key to the temporary folder, and checks them with the new program.</summary>
    private protected void CopySettings(IReadOnlyList<Machine> machines, Func<Machine, SettingsText> settings, Func<Machine, byte[]> key)
    {
        Begin("Checking the settings");
        var results = OnAll(machines, machine => machine.RunAsync("Configure", new()
        {
            ["Files"] = new Hashtable
            {
                ["settings/kv.key"] = key(machine),
                ["settings/kvnode.yaml"] = settings(machine).ToBytes(),
                ["settings/check.yaml"] = settings(machine).With("data-dir", null).With("wal-dir", null).With("cluster-key-file", "kv.key").ToBytes(),
            },
        }));
        Refuse(machines.SelectMany((machine, i) => MachineChecks.Settings(machine, results[i].Get<string[]>("Findings"), Changes.Keys)));
    }

    /// <summary>Stops the service, installs the temporary folder with the installer of Install-KvService, and starts the service.</summary>
    private protected Task<StepResult> InstallAsync(Machine machine) =>
        machine.RunAsync("Install", new() { ["Installer"] = ServiceFiles.Installer(), ["Package"] = PackageFor(machine).Id });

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

    /// <summary>Records the members on this computer and the machines, all of which must be ready, and returns the cluster.</summary>
    private protected KvCluster Complete(IEnumerable<Machine> changed)
    {
        RequireOneCluster(Machines);

        // The list of one member may lag behind the promotion of another.
        var voters = Await(Access.VotersAsync(Machines[0]));
        Machines.ToList().ForEach(machine => voters[machine.Host.ToString()] = machine.Endpoint);
        var members = voters.Keys.OrderBy(static host => host, StringComparer.Ordinal).ToArray();
        Record.Save(new([.. members.Select(host => voters[host]).OfType<string>()], Await(Access.ClusterIdAsync(Machines[0])), null), members, Access.Authorities);
        OnAll(Machines.Where(m => !m.Members.SequenceEqual(members)), machine => machine.RunAsync("Record", new() { ["Members"] = members }));
        foreach (var member in members.Except(Machines.Select(static m => m.Host.ToString())))
        {
            WriteWarning($"{member} is also a member, but has no session. If it is gone for good, remove it with Remove-KvMember.");
        }

        return new KvCluster(Name, [.. members.Select(host => voters[host]).OfType<string>()], Record.AuthorityFile)
        {
            Changed = [.. changed.Select(static m => m.ToString())],
        };
    }

    private KvNodeException WithLogs(string errorId, List<Machine> machines, Func<Machine, string> problem)
    {
        var logs = OnAll(machines, static machine => machine.RunAsync("Log")).Select(static log => log.Get<string>("Text")).ToList();
        var messages = machines.Select((machine, i) => $"{machine}: {problem(machine)}. Remove the cause, and run the command again. Its log ends with:\n{logs[i]}");
        return new KvNodeException(errorId, ErrorCategory.ResourceUnavailable, string.Join("\n", messages)) { LogTail = logs[0] };
    }
}
