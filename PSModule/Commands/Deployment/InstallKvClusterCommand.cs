using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Text;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Installs a cluster with TLS and authentication on other machines, or completes it. Never restarts a running member.</summary>
[Cmdlet(VerbsLifecycle.Install, "KvCluster", SupportsShouldProcess = true)]
[OutputType(typeof(KvCluster))]
public sealed class InstallKvClusterCommand : RolloutCommandBase
{
    /// <summary>The cluster's user root with its password. This is not an account of the machines.</summary>
    [Parameter(Mandatory = true)]
    [CredentialTransformation]
    [ValidateNotNull]
    public PSCredential Credential { get; set; } = PSCredential.Empty;

    /// <summary>The names or addresses at which members and clients reach new machines, if they differ from the computer names of
    /// the sessions: @{ a = '10.0.0.1' }. With host:port, the port is for peers, and the one below it for clients.</summary>
    [Parameter]
    [ValidateNotNull]
    public IDictionary? HostName { get; set; }

    private IEnumerable<string> OwnHosts => Machines.Select(static m => m.Host.ToString());

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        base.BeginProcessing();
        if (Credential.UserName != "root" || Credential.Password.Length == 0 || Credential.GetNetworkCredential().Password.Any(char.IsControl))
        {
            End(Invalid("-Credential must be the cluster's user root, with a password that has no control characters. Use Get-Credential root."), Name);
        }
    }

    private protected override string[] Hosts(string[] computerNames) =>
        HostName?.Keys.Cast<object>().Select(static key => key.ToString()).Except(computerNames, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown
            ? throw Invalid($"-HostName has an entry for '{unknown}', but the sessions are {Names(computerNames)}.")
            : Array.ConvertAll(computerNames, name => HostName?[name]?.ToString() ?? name);

    private protected override object? Run()
    {
        var missing = Machines.Where(static m => !m.HasService || (!m.IsRunning && (m.Package is null || m.Key is null))).ToList();
        var changed = Machines.Where(static m => !m.IsRunning).ToList();
        var isNew = !Machines.Any(static m => m.HasData);
        Refuse([
            .. Conflicts(),
            .. MachineChecks.UnfinishedRecovery(Machines),
            .. missing.SelectMany(machine => MachineChecks.Resources(machine, PackageFor(machine))),
            .. Await(MachineChecks.ClocksAsync(Machines)),
            .. Await(MachineChecks.NetworkAsync(Machines, Stop)),
        ]);
        var serving = Ready(Machines.Where(static m => m.HasData));
        RequireOneCluster(serving);
        var ready = serving.FirstOrDefault();
        if (ready is null)
        {
            Refuse(isNew ? SignsOfEarlierCluster() : LostMajority(), KvErrorId.QuorumLost);
        }
        else
        {
            CheckPassword(ready);
        }

        Warn(missing);
        var action = isNew ? $"Create cluster '{Name}'" : changed.Count > 0 ? $"Install or start members of cluster '{Name}'" : $"Wait for cluster '{Name}'";
        if (!ShouldProcess(Names(isNew || changed.Count == 0 ? Machines : changed), action))
        {
            return null;
        }

        Install(missing);
        OnAll(changed.Except(missing), static machine => machine.RunAsync("Start"));
        if (isNew)
        {
            Begin("Creating the cluster");
            Await(Machines[0].RunAsync("Init", new()
            {
                ["Hosts"] = JoinHost.List(OwnHosts),
                ["Timeout"] = FormattableString.Invariant($"{2L * TimeoutSec}s"),
                ["Line"] = Encoding.UTF8.GetBytes(Credential.GetNetworkCredential().Password + "\n"),
            }));
        }

        WaitUntilReady(Machines);
        var cluster = Complete(changed);
        if (ready is null)
        {
            CheckPassword(Machines[0]);
        }

        cluster.RootCredential = Credential;
        return cluster;
    }

    private void Install(List<Machine> machines)
    {
        if (machines.Count == 0)
        {
            return;
        }

        CopyPrograms(machines);
        var key = Machines.Select(static m => m.Key).OfType<byte[]>().FirstOrDefault() ?? Await(machines[0].RunAsync("NewKey")).Get<byte[]>("Key");
        CopySettings(machines, machine => (machine.Settings ?? NewSettings(machine)).With(Changes), _ => key);
        Begin($"Installing the service on {Names(machines)}");
        OnAll(machines, InstallAsync);
    }

    /// <summary>A new machine gets the settings of a member, preferably of one with the same kind of paths.</summary>
    private SettingsText NewSettings(Machine machine)
    {
        var model = Machines.Where(static m => m.Settings is not null).OrderBy(m => m.System != machine.System).FirstOrDefault();
        var settings = model?.Settings ?? SettingsText.OfCluster(Name);
        return settings.Keys.Where(SettingChanges.IsManaged).Aggregate(settings, static (rest, key) => rest.With(key, null))
            .Joining(machine.Host, OwnHosts.Concat(model?.Members ?? []));
    }

    private IEnumerable<string> Conflicts()
    {
        foreach (var same in Machines.GroupBy(static m => m.Host.ToString()).Where(static group => group.Count() > 1))
        {
            yield return $"{Names(same)}: they have the same host, {same.Key}. Specify different ones with -HostName, or remove a copy with Uninstall-KvCluster -RemoveData.";
        }

        var holder = Machines.FirstOrDefault(static m => m.Key is not null);
        foreach (var machine in Machines)
        {
            if (machine.Key is null && (machine.IsRunning || (holder is null && machine.HasData)))
            {
                yield return $"{machine}: the cluster key is missing. Copy kv.key from another member to {machine.SettingsFolder}.";
            }
            else if (machine.Key?.SequenceEqual(holder!.Key!) == false)
            {
                yield return machine.Members.Length > 0 && holder!.Members.Length > 0 && !machine.Members.Intersect(holder.Members).Any()
                    ? $"{machine}: it has a different key and different members than {holder}, so there are two clusters named '{Name}'. {SeparateClusters}"
                    : $"{machine}: its cluster key differs from that of {holder}. If they belong to the same cluster, copy the current kv.key to both.";
            }
        }
    }

    /// <summary>No machine has data. A new cluster would hide a loss, or compete with members that have no session.</summary>
    private IEnumerable<string> SignsOfEarlierCluster()
    {
        var members = Machines.SelectMany(static m => m.Members).Concat(Record.Members).Distinct().ToList();
        var listed = Machines.SelectMany(static m => m.Settings?["join"]?.Split(',') ?? []).Except(OwnHosts).ToList();
        if (members.Count > 0)
        {
            yield return $"{Names(Machines)}: no data was found, but cluster '{Name}' has run on {Names(members)}. Add a session to a member that has its data, "
                + $"or restore a backup (docs/joining.md). To start again without data, run Uninstall-KvCluster -RemoveData and delete {Record.MembersFile}.";
        }
        else if (listed.Count > 0)
        {
            yield return $"{Names(listed)}: an earlier run included this host, so it may have data. Add its session, or start again with Uninstall-KvCluster -RemoveData.";
        }
    }

    /// <summary>No member is ready. Empty machines cannot join unless a majority still has its data.</summary>
    private IEnumerable<string> LostMajority()
    {
        var survivors = Machines.Where(static m => m.HasData).ToList();
        var members = survivors.SelectMany(static m => m.Members).Distinct().ToList();
        var wiped = Machines.Where(m => !m.HasData && members.Contains(m.Host.ToString())).ToList();
        if (wiped.Count > 0 && 2 * wiped.Count >= members.Count)
        {
            yield return $"{Names(wiped)}: the data is lost, so cluster '{Name}' has no quorum. Recover it from {Names(survivors)} with force-new-cluster "
                + "(\"Lost majority\" in docs/joining.md), and run the command again.";
        }
    }

    private void CheckPassword(Machine machine)
    {
        try
        {
            Wait(Access.CheckLoginAsync(machine, Credential));
        }
        catch (KvAuthorizationException refusal)
        {
            throw new KvNodeException(refusal.ErrorId, refusal.Category, $"{machine}: cluster '{Name}' refused the password. Pass the current password of root.", refusal);
        }
    }

    private void Warn(List<Machine> missing)
    {
        var different = Machines.Except(missing).Where(m => Changes.Any(change => m.Settings![change.Key] != change.Value) || !PackageFor(m).IsOn(m)).ToList();
        if (different.Count > 0)
        {
            WriteWarning($"{Names(different)}: other programs or settings are installed. Update-KvCluster replaces them.");
        }

        var count = Machines.SelectMany(static m => m.Members).Union(OwnHosts).Count();
        if (missing.Count > 0 && count % 2 == 0)
        {
            WriteWarning(FormattableString.Invariant($"A cluster of {count} tolerates no more failures than one of {count - 1}; use an odd number."));
        }
    }

    private static KvNodeException Invalid(string message) => new(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, message);
}
