using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Turns on the backup, or changes its destination, key or credentials.</summary>
internal static class BackupPlan
{
    /// <param name="facts">The cluster.</param>
    /// <param name="request">The programs and other settings.</param>
    /// <param name="backup">Without credentials, the machines' are used.</param>
    /// <param name="keyFile">Where this computer keeps the key.</param>
    /// <param name="hasKeyFile">Whether that file has all keys of the backup.</param>
    public static Plan For(
        ClusterFacts facts, UpdateRequest request, BackupTarget backup, string keyFile, bool hasKeyFile)
    {
        Require.Manageable(facts);
        Require.None(
            from machine in facts.Machines.Except(facts.Ready)
            select $"{machine}: its member is not ready. Start it with Install-KvCluster.",
            KvErrorId.NodeNotReady);
        Require.MemberList(facts);
        Require.None(
            from host in facts.Voters.Except(facts.Hosts)
            select $"{host}: all members need the same backup. Add its session.");
        var current = facts.Machines.Where(m => m.Backup.Destination == backup.Destination).ToList();
        Require.None(
            from machine in current.Where(m => backup.Key is null && m.Backup.Key is not null).Take(1)
            select $"{machine}: that backup is encrypted. Choose another -Destination.");
        var withOtherKeys = facts.Machines
            .Where(m => backup.Key is not null && m.Backup.Key is not null)
            .Where(m => !BackupTarget.KeysIn(m.Backup.Key).SequenceEqual(BackupTarget.KeysIn(backup.Key)))
            .ToList();
        Require.None(
            from machine in withOtherKeys
            where BackupTarget.KeysIn(machine.Backup.Key).Except(BackupTarget.KeysIn(backup.Key)).Any()
            select $"{machine}: {machine.BackupKeyFile} differs from {keyFile}. Specify a copy of the "
                + "cluster's key, or a new file, with -BackupKeyFile.");

        // A service sees a new folder, key or credentials only after a restart.
        var restartsAll = request.RestartsAll
            || withOtherKeys.Count > 0
            || backup.Credentials is not null
            || current.Any(m => m.CanBackUp == Answer.No);
        Installation[] all =
        [
            .. from machine in facts.Machines
               let next = UpdatePlan.InstallationOf(machine, request, keepsPrograms: !request.HasNodePath)
               let moved = backup.In(next.Settings, machine)
               select next with { Settings = EarlierBackups.AfterChange(next.Settings, moved) },
        ];
        var restarts = UpdatePlan.Restarts(facts, all, restartsAll);
        List<Step> steps = [];
        if (backup.Key is { } key && !hasKeyFile)
        {
            steps.Add(new Step.SaveBackupKey(keyFile, key));
        }

        var action = $"Back up cluster '{facts.Name}' to {backup}";
        if (restarts.Length > 0)
        {
            var shared = backup with { Credentials = backup.Credentials ?? CredentialsIn(facts) };
            var mayExist = current.Count > 0 || facts.Machines.All(m => m.Backup.Destination is null);
            MachineFacts[] creatorFirst = [.. facts.Machines.OrderBy(m => m.CanBackUp != Answer.Yes)];
            steps.Add(new Step.PrepareBackup(creatorFirst, shared, mayExist, IsRequired: true));
            steps.Add(new Step.AllowBackup(facts.Machines, shared));
            steps.Add(new Step.Restart(restarts));
            action += $", after restarting {restarts.Names()} one at a time";
        }

        steps.Add(new Step.Complete(facts.Machines, []));
        steps.Add(new Step.AwaitRestorePoint(IsRequired: true));
        return new(facts.Machines.Names(), action, [.. steps])
        {
            Staged = restarts,
            Warnings = UpdatePlan.OutageWarning(facts, restarts),
        };
    }

    public static byte[]? CredentialsIn(ClusterFacts facts) =>
        facts.Current.Select(m => m.Backup.Credentials).FirstOrDefault(file => file is not null);

    /// <summary>Returns the warnings about machines that would not continue the backup.</summary>
    public static IEnumerable<string> Warnings(IEnumerable<MachineFacts> machines) =>
        from machine in machines
        where machine.Backup.Destination is not null && machine.CanBackUp != Answer.Yes
        group machine by machine.CanBackUp into same
        let backup = same.First().Backup
        select same.Key == Answer.No
            ? $"{same.Names()}: the service cannot use the backup in {backup}. {Remedy(backup)}"
            : $"{same.Names()}: it is unknown whether the service can use the backup in {backup}. Check "
                + "Get-KvBackup.";

    public static string Remedy(BackupTarget backup) => backup.Folder is null
        ? "Let all machines reach the bucket, and pass its credentials to Enable-KvBackup -BackupCredential."
        : "Mount the same share on all machines, outside of /tmp and /home, and give the user kvnode the "
            + "same id. Or use a bucket. Then run Enable-KvBackup.";
}
