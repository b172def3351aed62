using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Text;
using Kv.PowerShell.Local;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that also accept new and reinstalled machines.</summary>
public abstract class SetupCommandBase : RolloutCommandBase
{
    /// <summary>The names or addresses at which members and clients reach new machines, if they differ from the computer names of
    /// the sessions: @{ a = '10.0.0.1' }. With host:port, the port is for peers, and the one below it for clients.</summary>
    [Parameter]
    [ValidateNotNull]
    public IDictionary? HostName { get; set; }

    /// <summary>The full path of a new or empty folder for the data of new machines, such as one on a data disk. By default, that of the
    /// other members, or else /var/lib/kvnode/data or C:\ProgramData\kvnode\data.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? DataDirectory { get; set; }

    /// <summary>The machines without a complete installation.</summary>
    private protected List<Machine> Missing { get; private set; } = [];

    private protected override string[] Hosts(string[] computerNames) =>
        HostName?.Keys.Cast<object>().Select(static key => key.ToString()).Except(computerNames, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown
            ? throw Invalid($"-HostName has an entry for '{unknown}', but the sessions are {Names(computerNames)}.")
            : Array.ConvertAll(computerNames, name => HostName?[name]?.ToString() ?? name);

    private protected override Hashtable IdentityFilesFor(Machine machine) => (ModelFor(machine) ?? machine).IdentityFiles;

    /// <summary>Finds the missing machines, and returns the problems that would make their installation fail.</summary>
    private protected List<string> Survey()
    {
        RequireFullPaths(DataDirectory);
        OnAll(Machines.Where(m => m.Settings is null && DataDirectoryFor(m) is not null), machine => machine.InspectAsync(DataDirectoryFor(machine)!));
        RequireOwnership();
        Missing = [.. Machines.Where(static m => !m.HasService || (!m.IsRunning && (m.Package is null || m.Key is null)))];
        var oldest = Machines.Except(Missing).Min(static m => m.Version);
        return
        [
            .. Conflicts(),
            .. Missing.SelectMany(machine => MachineChecks.Resources(machine, Programs.For(machine))),
            .. Missing.Where(m => oldest is not null && Programs.VersionFor(m) is { } version && version < oldest).Select(machine =>
                $"{machine}: this computer has Kv {Programs.VersionFor(machine)}, but the cluster runs {oldest}. Update the module, or specify -NodePath."),
            .. Await(MachineChecks.ClocksAsync(Machines)),
            .. Await(MachineChecks.NetworkAsync(Machines, Stop)),
        ];
    }

    /// <summary>Brings programs and settings to the temporary folder of the missing machines.</summary>
    private void StageMissing()
    {
        if (Missing.Count > 0)
        {
            CopyPrograms(Missing);
            var key = Machines.Select(static m => m.Key).OfType<byte[]>().FirstOrDefault() ?? Await(Missing[0].RunAsync("NewKey")).Get<byte[]>("Key");
            CopySettings(Missing, machine => (machine.Settings ?? NewSettings(machine)).With(Changes), _ => key);
        }
    }

    /// <summary>Asks for confirmation, and installs the missing machines without starting them.</summary>
    private protected bool InstallMissing(string target, string action)
    {
        // Only the programs can check settings, also for -WhatIf.
        if (Changes.Count > 0)
        {
            StageMissing();
        }

        if (!ShouldProcess(target, action))
        {
            return false;
        }

        if (Changes.Count == 0)
        {
            StageMissing();
        }

        if (Missing.Count > 0)
        {
            Begin($"Installing the service on {Names(Missing)}");
            OnAll(Missing, machine => machine.RunAsync("Install", new(BackupOf(machine).For(machine))
            {
                ["Installer"] = ServiceFiles.Installer(),
                ["HasIdentity"] = IdentityFilesFor(machine).Count > 0,
                ["Package"] = Programs.For(machine).Id,
            }));
        }

        return true;
    }

    private protected bool LacksChanges(Machine machine) => Changes.Any(change => machine.Settings![change.Key] != change.Value);

    private protected void WarnOfUnusedSettings()
    {
        if (Machines.Except(Missing).Where(LacksChanges).ToList() is { Count: > 0 } installed)
        {
            WriteWarning($"{Names(installed)}: -Setting applies only to new machines. Use Update-KvCluster for these.");
        }
    }

    /// <summary>Starts kvnode init. <see cref="RunningClusterCommandBase.WaitUntilReady"/> reports its failure.</summary>
    private protected void Init(Machine machine, string input, params string[] flags) => Await(machine.RunAsync("Init", new()
    {
        ["Hosts"] = JoinHost.List(OwnHosts),
        ["Timeout"] = FormattableString.Invariant($"{2L * TimeoutSec}s"),
        ["Line"] = Encoding.UTF8.GetBytes(input),
        ["Flags"] = flags,
        ["DataDirectory"] = machine.DataDirectory,
    }));

    /// <summary>Members without a session would continue with the old data.</summary>
    private protected void RequireOthersDown()
    {
        var recorded = Machines.SelectMany(static m => m.Members).ToList();
        var others = (recorded.Count > 0 ? recorded.AsEnumerable() : Record.Members).Except(OwnHosts).ToArray();
        Refuse(OnAll(Machines, machine => MachineChecks.ReachedAsync(machine, others)).SelectMany(static hosts => hosts).Distinct().Select(host =>
            $"{host}: this member of '{Name}' is still running. Add its session, or stop its service."));
        if (others.Length > 0)
        {
            WriteWarning($"{Names(others)}: without a session, these members are dropped. Keep them stopped until Remove-KvMachine has set their data aside.");
        }
    }

    /// <summary>A new machine follows a member, preferably one with the same kind of paths.</summary>
    private Machine? ModelFor(Machine machine) =>
        Machines.Where(static m => m.Settings is not null).OrderBy(m => (m.System != machine.System, m.Package is null)).FirstOrDefault();

    private string? DataDirectoryFor(Machine machine) =>
        DataDirectory?.Replace('\\', '/').TrimEnd('/') ?? (ModelFor(machine) is { } model && model.System == machine.System ? model.Settings!["data-dir"] : null);

    private BackupTarget BackupOf(Machine machine) => new(ModelFor(machine)?.Settings!["backup-to"], machine.BackupKey ?? ModelFor(machine)?.BackupKey);

    private SettingsText NewSettings(Machine machine)
    {
        var model = ModelFor(machine);
        var settings = model?.Settings!.Named(Name) ?? SettingsText.OfCluster(Name);
        settings = model?.BackupKey is null ? settings : BackupOf(machine).In(settings, machine);
        return settings.Keys.Where(SettingChanges.IsManaged).Aggregate(settings, static (rest, key) => rest.With(key, null))
            .Joining(machine.Host, OwnHosts.Concat(model?.Members ?? [])).With("data-dir", DataDirectoryFor(machine));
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
                    : $"{machine}: its cluster key differs from that of {holder}. Complete an interrupted rotation with Update-KvClusterKey, or copy the current kv.key to both.";
            }
        }
    }
}
