using System;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Takes a machine, alive or dead, out of an installed cluster.</summary>
[Cmdlet(VerbsCommon.Remove, "KvMachine", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(KvCluster))]
public sealed class RemoveKvMachineCommand : RunningClusterCommandBase
{
    /// <summary>The machine to remove: the computer name of its session, or the name or host of its member.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    [ValidateNotNullOrEmpty]
    public string ComputerName { get; set; } = string.Empty;

    private protected override bool Needs(PSSession session) => !IsMeant(session.ComputerName) || session.Runspace.RunspaceStateInfo.State == RunspaceState.Opened;

    private protected override object? Run()
    {
        var leaving = Machines.FirstOrDefault(m => IsMeant(m.ToString()) || IsMeant(m.Host));
        Machines = [.. Machines.Where(m => m != leaving)];
        Refuse(Machines.Count == 0 ? [$"{ComputerName}: no other machine has a session. Add those that stay, or run Uninstall-KvCluster."] : []);
        var ready = SettledReady();
        Refuse(ready.Count == 0 ? [$"{Names(Machines)}: no member is ready. Start them with Install-KvCluster, or run Repair-KvCluster if the majority is lost."] : [], KvErrorId.QuorumLost);
        Machines = ready;
        RequireOneCluster(ready);
        var members = Members(ready[0]);
        var member = members.FirstOrDefault(m => leaving?.Settings is null ? IsMeant(m.Name) || IsMeant(ClusterAccess.HostOf(m)) : HostOf(m) == leaving.Host.ToString());
        if (member is not null)
        {
            RequireQuorumWithout(member);
        }
        else if (leaving is { IsRunning: true } && Await(MachineChecks.IsReadyAsync(leaving)))
        {
            Refuse([$"{leaving}: it is a working member of a different cluster than {Names(ready)}. To remove that cluster, run Uninstall-KvCluster."]);
        }
        else if (leaving is null && !ready.SelectMany(static m => m.Members).Any(host => IsMeant(JoinHost.Parse(host))))
        {
            Refuse([$"{ComputerName}: cluster '{Name}' has no such member, only {Names(members.Select(HostOf))}."], KvErrorId.MemberNotFound);
        }

        if (!ShouldProcess(ComputerName, $"Remove from cluster '{Name}'" + (leaving is null ? null : ", uninstall the service, and set its data aside")))
        {
            return null;
        }

        if (member is not null)
        {
            Remove(member);
        }

        if (leaving is null)
        {
            WriteWarning($"{ComputerName} still has the data and the cluster key. If you no longer control it, run Update-KvClusterKey.");
        }
        else
        {
            Begin($"Uninstalling the service from {leaving}");
            Await(leaving.RunAsync("Uninstall", new() { ["Installer"] = ServiceFiles.Installer() }));
            SetAside([leaving]);
            Await(leaving.RunAsync("RemoveSettings"));
        }

        WaitUntilReady(Machines);
        return Complete([ComputerName]);
    }

    private bool IsMeant(string? name) => ComputerName.Equals(name, StringComparison.OrdinalIgnoreCase);

    private bool IsMeant(JoinHost host) => IsMeant(host.ToString()) || IsMeant(host.Name);

    private void RequireQuorumWithout(Member member)
    {
        var staying = Voters(Machines[0]).Where(voter => voter.Key != HostOf(member)).ToList();
        var unready = Unready(staying);
        Refuse(
            unready.Where(_ => 2 * unready.Count >= staying.Count).Select(voter =>
                $"{voter.Host}: the member is not ready ({voter.Reason}), so removing {ComputerName} would cost the quorum. Repair or remove it first."),
            KvErrorId.NodeNotReady);
        if (staying.Count < 3)
        {
            WriteWarning("With fewer than three voters, the cluster tolerates no failure. Add a machine with Install-KvCluster.");
        }
    }

    /// <summary>The cluster refuses changes for some seconds after a member has connected.</summary>
    private void Remove(Member member)
    {
        Begin($"Removing {ComputerName}");
        if (Settle(TryRemove, static failure => failure is null) is { } last)
        {
            throw new KvNodeException(last.ErrorId, last.Category, $"{Machines[0]}: {last.Message} Run the command again.", last);
        }

        KvException? TryRemove()
        {
            try
            {
                Await(Access.RemoveAsync(Machines[0], member));
                return null;
            }
            catch (KvException failure)
            {
                return failure.ErrorId == KvErrorId.MemberNotFound ? null : failure;
            }
        }
    }
}
