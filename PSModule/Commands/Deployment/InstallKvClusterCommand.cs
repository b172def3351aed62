using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.Node.Options;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Installs a cluster with TLS and authentication on other machines, or completes it. Never restarts a running member.</summary>
[Cmdlet(VerbsLifecycle.Install, "KvCluster", SupportsShouldProcess = true)]
[OutputType(typeof(KvCluster))]
public sealed class InstallKvClusterCommand : SetupCommandBase
{
    /// <summary>The cluster's user root with its password. This is not an account of the machines.</summary>
    [Parameter(Mandatory = true)]
    [CredentialTransformation]
    [ValidateNotNull]
    public PSCredential Credential { get; set; } = PSCredential.Empty;

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        base.BeginProcessing();
        if (Credential.UserName != "root" || Credential.Password.Length == 0 || Credential.GetNetworkCredential().Password.Any(char.IsControl))
        {
            End(Invalid("-Credential must be the cluster's user root, with a password that has no control characters. Use Get-Credential root."), Name);
        }
    }

    private protected override object? Run()
    {
        Refuse([.. Survey(), .. MachineChecks.UnfinishedRecovery(Machines)]);
        var changed = Machines.Where(static m => !m.IsRunning).ToList();
        var isNew = !Machines.Any(static m => m.HasData);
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
            var members = Members(ready).Select(HostOf).ToList();
            Refuse(changed.Where(m => m.HasData && !members.Contains(m.Host.ToString())).Select(static machine =>
                $"{machine}: it has data, but is not a member. Set that data aside with Remove-KvMachine, and run the command again."));
        }

        Warn(isNew);
        var action = isNew ? $"Create cluster '{Name}'" : changed.Count > 0 ? $"Install or start members of cluster '{Name}'" : $"Wait for cluster '{Name}'";
        if (!InstallMissing(Names(isNew || changed.Count == 0 ? Machines : changed), action))
        {
            return null;
        }

        OnAll(changed, static machine => machine.RunAsync("Start"));
        if (isNew)
        {
            Begin("Creating the cluster");
            Init(Machines[0], Credential.GetNetworkCredential().Password + "\n");
        }

        WaitUntilReady(Machines);
        var cluster = Complete(changed);
        if (ready is null)
        {
            CheckPassword(Machines[0]);
        }

        if (Missing.Count == Machines.Count)
        {
            ConfirmNewBackup(cluster);
        }

        cluster.RootCredential = Credential;
        return cluster;
    }

    /// <summary>No machine has data. A new cluster would hide a loss, or compete with members that have no session.</summary>
    private IEnumerable<string> SignsOfEarlierCluster()
    {
        var members = Machines.SelectMany(static m => m.Members).Concat(Record.Members).Distinct().ToList();
        var listed = Machines.SelectMany(static m => m.Settings?["join"]?.Split(',') ?? []).Except(OwnHosts).ToList();
        if (members.Count > 0)
        {
            yield return $"{Names(Machines)}: no data was found, but cluster '{Name}' has run on {Names(members)}. Add a session to a member that has its data, "
                + $"or run Restore-KvCluster. To start again without data, run Uninstall-KvCluster -RemoveData and delete {Record.MembersFile}.";
        }
        else if (!File.Exists(Record.AuthorityFile) && ClusterProfile.Find(Name) is { } imported)
        {
            yield return $"{Names(Machines)}: no data was found, but the profile '{Name}' has {Names(imported.Endpoints)}. Add a session to one of these members, "
                + $"choose another name, or delete {Record.ProfileFile}.";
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
            yield return $"{Names(wiped)}: the data is lost, so cluster '{Name}' has no quorum. Recover it from {Names(survivors)} with Repair-KvCluster, or run Restore-KvCluster.";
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

    private void Warn(bool isNew)
    {
        if (isNew && Missing.Count > 0 && Machines.Count < 3)
        {
            WriteWarning($"This creates a new, empty cluster '{Name}' on {Names(Machines)}. To add machines to an existing one, also pass a session to one of its members.");
        }

        var different = Machines.Except(Missing).Where(m => LacksChanges(m) || !Programs.For(m).IsOn(m)).ToList();
        if (different.Count > 0)
        {
            WriteWarning($"{Names(different)}: other programs or settings are installed. Update-KvCluster replaces them.");
        }

        var count = Machines.SelectMany(static m => m.Members).Union(OwnHosts).Count();
        if (Missing.Count > 0 && count % 2 == 0)
        {
            WriteWarning(FormattableString.Invariant($"A cluster of {count} tolerates no more failures than one of {count - 1}; use an odd number."));
        }
    }
}
