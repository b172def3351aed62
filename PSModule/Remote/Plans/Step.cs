using System;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>One change of a plan. <see cref="Rollout"/> applies it.</summary>
internal closed record Step
{
    /// <summary>Installs services, and leaves them stopped.</summary>
    internal sealed record Install(Installation[] Installations) : Step;

    internal sealed record Start(MachineFacts[] Machines) : Step;

    internal sealed record Stop(MachineFacts[] Machines) : Step;

    internal sealed record AwaitReady(MachineFacts[] Machines) : Step;

    /// <summary>Restarts members in the order and under the conditions of <see cref="UpdatePlan"/>.</summary>
    internal sealed record Restart(Installation[] Installations) : Step;

    /// <summary>Changes settings without a restart.</summary>
    internal sealed record Edit(
        MachineFacts[] Machines, Func<MachineFacts, SettingsText, SettingsText> Change) : Step;

    /// <summary>Moves data to a subfolder.</summary>
    internal sealed record SetAside(MachineFacts[] Machines, string Folder) : Step;

    /// <summary>Creates an empty cluster on running nodes without data.</summary>
    internal sealed record Create(MachineFacts[] Machines, string Password) : Step;

    /// <summary>Creates a cluster from the source that the founder has read.</summary>
    internal sealed record Restore(MachineFacts Founder, string Source, string[] Flags, long Bump) : Step
    {
        public RecoveryKeys Keys { get; init; } = RecoveryKeys.None;
    }

    /// <summary>Turns a stopped member into a cluster with a new id, and keeps its old files.</summary>
    internal sealed record Salvage(MachineFacts Survivor, string Folder, long Bump) : Step
    {
        public RecoveryKeys Keys { get; init; } = RecoveryKeys.None;
    }

    /// <summary>Downloads a snapshot to this computer.</summary>
    internal sealed record SaveSnapshot(MachineFacts Machine, string Path) : Step;

    /// <summary>Saves a snapshot on the member's own machine, and deletes the oldest ones there.</summary>
    internal sealed record KeepSnapshot(MachineFacts Machine, string Name) : Step;

    internal sealed record SaveBackupKey(string Path, byte[] Key) : Step;

    /// <summary>Lets the first machine create a destination, and checks that all can use it. If it is not
    /// required, a failure is only a warning.</summary>
    internal sealed record PrepareBackup(
        MachineFacts[] Machines, BackupTarget Backup, bool MayExist, bool IsRequired) : Step;

    /// <summary>Gives services the secrets of a backup, and its folder if it has one.</summary>
    internal sealed record AllowBackup(MachineFacts[] Machines, BackupTarget Backup) : Step;

    internal sealed record AwaitRestorePoint(bool IsRequired) : Step;

    /// <summary>Gives running members their staged certificates, without a restart.</summary>
    internal sealed record RenewCertificates(MachineFacts[] Machines) : Step;

    internal sealed record InstallIdentity(MachineFacts[] Machines) : Step;

    internal sealed record AwaitIdentity(IdentityFiles Files) : Step;

    /// <summary>Gives all machines a key, and then the result of each command of a rotation.</summary>
    internal sealed record Rotate(KeyStage From, bool IsResumed, string[] Commands, bool Ends) : Step;

    internal sealed record RemoveMember(MachineFacts Through, MemberFacts Member) : Step;

    internal sealed record Uninstall(MachineFacts[] Machines) : Step;

    internal sealed record DeleteSettings(MachineFacts Machine, bool WithBackupKey) : Step;

    internal sealed record DeleteData(MachineFacts[] Machines) : Step;

    /// <summary>Shows the data and secrets that stay on machines without a service. If they keep the cluster,
    /// they can be installed again.</summary>
    internal sealed record ShowLeftovers(MachineFacts[] Machines, bool KeepsCluster) : Step;

    /// <summary>Checks that these machines form one cluster, and records it there and here.</summary>
    internal sealed record Complete(MachineFacts[] Machines, string[] Changed) : Step;
}
