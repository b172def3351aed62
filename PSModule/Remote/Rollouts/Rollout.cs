using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Remote;

/// <summary>Applies the steps of a plan, and judges the result by new facts.</summary>
internal sealed class Rollout(Fleet fleet)
{
    private readonly IConsole _console = fleet.Console;
    private readonly MemberChanges _members = new(fleet);
    private readonly CertificateChanges _certificates = new(fleet);
    private readonly Leftovers _leftovers = new(fleet);
    private string? _snapshot;

    /// <summary>The cluster after the plan; null if the plan leaves none.</summary>
    public KvCluster? Cluster { get; private set; }

    public BackupSetup Backup { get; } = new(fleet);

    private MachineFacts[] All => [.. fleet.Machines.Select(m => m.Facts)];

    public void Apply(Plan plan)
    {
        // Clients with this computer's profile must trust a certificate before a member presents it.
        var roots = fleet.Machines.Select(m => m.StagedCertificate?.Root);
        fleet.Record.AddAuthorities([.. roots.OfType<byte[]>()]);
        foreach (var step in plan.Steps)
        {
            ActionOf(step).Invoke();
        }

        if (Cluster is not null)
        {
            // The old data is the way back until the cluster works.
            var moved = plan.Steps.OfType<Step.SetAside>().SelectMany(step => step.Machines)
                .Concat(plan.Steps.OfType<Step.Salvage>().Select(step => step.Survivor));
            _leftovers.ShowOldData([.. All.Where(machine => moved.Any(m => m.Index == machine.Index))]);
            Backup.WarnOfProblems();
        }
    }

    /// <summary>Unlike a switch statement, this expression fails the build if it lacks a step.</summary>
    private Action ActionOf(Step step) => step switch
    {
        Step.Install(var installations) => () => Install(installations),
        Step.Start(var machines) => () => fleet.On(machines, machine => machine.StartAsync()),
        Step.Stop(var machines) => () => Stop(machines),
        Step.AwaitReady(var machines) => () => fleet.WaitUntilReady(machines),
        Step.Restart restart => () => _members.Restart(restart, _snapshot),
        Step.Edit(var machines, var change) =>
            () => fleet.OnAll(machines, m => fleet[m].EditAsync(settings => change(m, settings))),
        Step.SetAside(var machines, var folder) => () => MoveData(machines, m => m.SetAsideAsync(folder)),
        Step.Salvage salvage => () => Salvage(salvage),
        Step.Create(var machines, var password) => () => Create(machines, password),
        Step.Restore restore => () => Restore(restore),
        Step.SaveSnapshot(var machine, var path) => () => SaveSnapshot(machine, path),
        Step.KeepSnapshot(var machine, var name) => () => KeepSnapshot(machine, name),
        Step.SaveBackupKey(var path, var key) => () => Backup.SaveKey(path, key),
        Step.PrepareBackup prepare => () => Backup.Prepare(prepare),
        Step.AllowBackup(var machines, var target) =>
            () => fleet.On(machines, machine => machine.AllowBackupAsync(target)),
        Step.AwaitRestorePoint(var isRequired) => () => Backup.WaitForRestorePoint(isRequired),
        Step.RenewCertificates(var machines) => () => _certificates.Renew(machines),
        Step.InstallIdentity(var machines) => () => fleet.On(machines, m => m.InstallIdentityAsync()),
        Step.AwaitIdentity(var files) => () => WaitForIdentity(files),
        Step.Rotate rotate => () => Rotate(rotate),
        Step.RemoveMember removal => () => _members.Remove(removal),
        Step.Uninstall(var machines) => () => Uninstall(machines),
        Step.DeleteSettings(var machine, var withBackupKey) =>
            () => fleet.On([machine], m => m.RemoveSettingsAsync(withBackupKey)),
        Step.DeleteData(var machines) => () => DeleteData(machines),
        Step.ShowLeftovers(var machines, var keeps) => () => _leftovers.ShowAll(machines, keeps),
        Step.Complete(var machines, var changed) => () => Complete(machines, changed),
    };

    private void Install(Installation[] installations)
    {
        if (installations.Length > 0)
        {
            _console.Begin($"Installing the service on {installations.Names()}");
            fleet.OnAll(installations, next => fleet[next.Machine].InstallAsync(next));
        }
    }

    private void Stop(MachineFacts[] machines)
    {
        _console.Begin("Stopping the members");
        fleet.On(machines, machine => machine.StopAsync());
    }

    private void Salvage(Step.Salvage step)
    {
        _console.Begin($"Recovering on {step.Survivor}");
        MoveData([step.Survivor], machine => machine.SalvageAsync(step.Folder, step.Bump, step.Keys));
    }

    private void Create(MachineFacts[] machines, string password)
    {
        _console.Begin("Creating the cluster");
        string[] hosts = [.. machines.Select(m => m.Address)];
        fleet.On(
            [machines[0]],
            m => m.BeginInitAsync(hosts, fleet.Timeout, password + "\n", [], RecoveryKeys.None));
    }

    private void Uninstall(MachineFacts[] machines)
    {
        _console.Begin($"Uninstalling the service from {machines.Names()}");
        fleet.On(machines, machine => machine.UninstallAsync());
    }

    private void DeleteData(MachineFacts[] machines)
    {
        _console.Begin("Deleting the data");
        fleet.On(machines, machine => machine.RemoveDataAsync());
        fleet.Record.Remove(machines.Select(m => m.Address));
    }

    private void MoveData(MachineFacts[] machines, Func<Machine, Task<string>> move)
    {
        var folders = fleet.OnAll(machines.Select(m => fleet[m]), move);
        foreach (var i in Enumerable.Range(0, folders.Length).Where(i => folders[i].Length > 0))
        {
            _console.Tell($"{machines[i]}: the old data is in {folders[i]}.");
        }
    }

    private void SaveSnapshot(MachineFacts machine, string path)
    {
        _console.Begin($"Saving a snapshot of {machine} to {path}");
        var (access, dataKeys) = (fleet.AccessTo(machine), string.Empty);
        _console.CreateFile(
            _snapshot = path,
            part => dataKeys = _console.Await(access.SaveSnapshotAsync(machine, part, fleet.Timeout)));
        if (dataKeys.Length > 0)
        {
            _console.Warn(DataKeyFile.Notice(path, dataKeys, "Save-KvDataKey"));
        }
    }

    private void KeepSnapshot(MachineFacts machine, string name)
    {
        _console.Begin($"Saving a snapshot on {machine}");
        var authorities = fleet.AccessTo(machine).Authorities;
        var path = _console.Await(fleet[machine].KeepSnapshotAsync(name, authorities));
        _snapshot = $"{machine}:{path}";
        _console.Tell($"{machine}: the snapshot from before the update is {path}.");
    }

    private void Restore(Step.Restore step)
    {
        var founder = step.Founder;
        _console.Begin($"Restoring on {founder}");
        // The plan has already asked before it restores data without authentication.
        List<string> flags = [.. step.Flags, $"--bump-revision={step.Bump}", "--allow-open"];
        fleet.On(
            [founder],
            m => m.BeginInitAsync([founder.Address], fleet.Timeout, string.Empty, [.. flags], step.Keys));
        fleet.WaitUntilReady([founder]);
        var (restored, warnings) = _console.Await(fleet[founder].EndInitAsync());
        foreach (var warning in warnings)
        {
            _console.Warn(
                $"{founder}: {warning.Replace("\"kvctl auth enable\"", "Enable-KvAuthentication")}");
        }

        var summary = restored?.Replace(founder.DataDirectory + "/restore.db", step.Source) ?? step.Source;
        _console.Tell($"{founder}: restored {summary}.");
    }

    private void Complete(MachineFacts[] members, string[] changed)
    {
        fleet.Machines.RemoveAll(machine => !members.Any(m => m.Index == machine.Facts.Index));
        var facts = fleet.Settle(new Inspection(fleet).OfMembers, now => now.Ready.Length == All.Length);
        var ready = facts.Ready;
        Require.OneCluster(facts with { Local = new() }, facts.Machines);
        Require.None(
            facts.Machines.Except(ready).Select(m => $"{m}: its member is no longer ready ({m.Problem})."),
            KvErrorId.NodeNotReady);
        string[] voters = [.. facts.Voters.OrderBy(host => host, StringComparer.Ordinal)];
        var endpoints = voters.Select(host => Array.Find(ready, m => m.Address == host)?.Endpoint
            ?? facts.Members.First(member => member.Address == host).ClientUrl).OfType<string>().ToArray();
        var id = ready.Select(m => m.Data.ClusterId).FirstOrDefault(known => known is not null);
        var ofKey = fleet.AccessTo(ready[0]).Authorities;
        var wasTrusted = fleet.Record.Trusts(ofKey);

        // Java's keytool imports only the first authority of a file.
        byte[] authorities = [.. Authorities.ToPem(_certificates.AuthoritiesOf(facts)), .. ofKey];
        fleet.Record.Save(
            new(endpoints, id is null ? null : Convert.ToUInt64(id, 16), null), voters, authorities);
        fleet.On(ready, machine => machine.RecordAsync(voters, authorities));
        fleet.On(
            ready,
            m => m.EditAsync(settings =>
                settings.Named(fleet.Name).Recovering(false).With("join", JoinHost.List(voters))));
        foreach (var host in voters.Except(facts.Hosts))
        {
            _console.Warn($"{host} is also a member, but was left out. If it is permanently lost, remove it "
                + "with Remove-KvMachine.");
        }

        if (id is not null && facts.Local.ClusterId is { } previous && previous != id)
        {
            _console.Tell(Predecessors.AdviceOnProfiles(ready, facts.Local, wasTrusted));
        }

        Cluster = new(fleet.Name, endpoints, fleet.Record.AuthorityFile)
        {
            Changed = [.. _members.Restarted.Union(_certificates.Renewed).Union(changed)],
            SnapshotPath = _snapshot,
        };
    }

    /// <summary>Only a service shows whether it has the rules, and reaches their issuers.</summary>
    private void WaitForIdentity(IdentityFiles files)
    {
        _console.Begin("Waiting for the identity rules");
        var metrics = fleet.Settle(
            ReadMetrics, found => found.All(files.IsInUse) && !found.Any(IdentityFiles.HasProblem));
        Require.None(All.Where((_, i) => !files.IsInUse(metrics[i]))
            .Select(machine => $"{machine}: its member has not loaded the identity rules. See Get-KvLog."));
        if (All.Where((_, i) => IdentityFiles.HasProblem(metrics[i])).Names() is { Length: > 0 } failing)
        {
            _console.Warn($"{failing}: the rules are in use, but an issuer's keys, the keytab or a "
                + "domain group cannot be read. Get-KvLog shows the reason.");
        }
    }

    private void Rotate(Step.Rotate step)
    {
        var stage = step.From;
        if (step.IsResumed)
        {
            Distribute(stage);
        }

        foreach (var command in step.Commands)
        {
            stage = new(_console.Await(fleet.Machines[0].NextKeyAsync(stage.Key, command)));
            Distribute(stage);
        }

        if (step.Ends)
        {
            fleet.On(All, machine => machine.EndRotationAsync());
        }

        _console.Tell(
            $"Give the clients {fleet.Record.AuthorityFile}, or a new profile from Export-KvProfile.");
    }

    /// <summary>Returns when all members have loaded the key, because members that are two steps apart cannot
    /// connect.</summary>
    private void Distribute(KeyStage stage)
    {
        var name = KeyPlan.Commands[(stage.Step + KeyStage.Count - 1) % KeyStage.Count];
        foreach (var machine in All)
        {
            _console.Begin($"Step {name}: copying the key to {machine}");
            fleet.On([machine], m => m.SetKeyAsync(stage.Key));
        }

        _console.Begin($"Step {name}: waiting for the members");
        var metrics = fleet.Settle(ReadMetrics, found => found.All(stage.IsIn));
        Require.None(
            All.Where((_, i) => !stage.IsIn(metrics[i])).Select(machine =>
                $"{machine}: the member has not loaded the key. Check Get-KvLog, and run the command again."),
            KvErrorId.NodeNotReady);
        fleet.WaitUntilReady(All);
        Complete(All, [.. All.Select(m => m.Name)]);
    }

    private string[] ReadMetrics() => fleet.OnAll(All, m => fleet.AccessTo(m).MetricsAsync(m));
}
