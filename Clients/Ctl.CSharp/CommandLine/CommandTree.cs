using System.CommandLine;
using Kv.Ctl.Commands;

namespace Kv.Ctl.CommandLine;

internal static class CommandTree
{
    private static readonly (string Name, Func<Command> Create)[] Commands =
    [
        ("get", () => new GetCommand()),
        ("put", () => new PutCommand()),
        ("del", () => new DeleteCommand()),
        ("txn", () => new TransactionCommand()),
        ("watch", () => new WatchCommand()),
        ("diff", () => new DiffCommand()),
        ("changes", () => new ChangesCommand()),
        ("secret", () => new CommandGroup(
            "secret", "Writes, reads, lists and clears secrets.", new SecretPutCommand(),
            new SecretGetCommand(), new SecretListCommand(), new SecretClearCommand())),
        ("compaction", () => new CompactionCommand()),
        ("lease", () => new CommandGroup(
            "lease", "Manages leases.", new LeaseGrantCommand(), new LeaseRevokeCommand(), new LeaseTimeToLiveCommand(),
            new LeaseListCommand(), new LeaseKeepAliveCommand())),
        ("lock", () => new LockCommand()),
        ("elect", () => new ElectCommand()),
        ("task", () => new CommandGroup(
            "task", "Runs scheduled tasks once across machines.", new TaskRunCommand(), new TaskListCommand(),
            new TaskHistoryCommand(), new TaskRestartCommand(), TaskSuspendCommand.Suspend(),
            TaskSuspendCommand.Resume(), new TaskRemoveCommand())),
        ("exec", () => new ExecCommand()),
        ("member", () => new CommandGroup(
            "member", "Manages the members of the cluster.", new MemberListCommand(), new MemberAddCommand(),
            new MemberRemoveCommand(), new MemberUpdateCommand(), new MemberPromoteCommand())),
        ("endpoint", EndpointCommand.CreateGroup),
        ("alarm", () => new CommandGroup("alarm", "Manages alarms.", new AlarmCommand("list"), new AlarmCommand("disarm"))),
        ("defrag", () => new DefragCommand()),
        ("move-leader", () => new MoveLeaderCommand()),
        ("downgrade", () => new CommandGroup(
            "downgrade", "Prepares the cluster for members of an earlier version.", new DowngradeCommand("validate"),
            new DowngradeCommand("enable"), new DowngradeCommand("cancel"))),
        ("snapshot", () => new CommandGroup(
            "snapshot", "Manages snapshots.", new SnapshotSaveCommand(), new SnapshotStatusCommand(), new SnapshotRestoreCommand())),
        ("data-key", () => new CommandGroup(
            "data-key", "Manages the key that encrypts secrets.", new DataKeySaveCommand(),
            new DataKeyReplaceCommand())),
        ("make-mirror", () => new MirrorCommand()),
        ("check", () => new CommandGroup("check", "Measures the cluster.", new CheckPerfCommand(), new CheckDatascaleCommand())),
        ("auth", () => new CommandGroup("auth", "Enables or disables authentication.", new AuthCommand("enable"), new AuthCommand("disable"), new AuthStatusCommand())),
        ("user", () => new CommandGroup(
            "user", "Manages users.", new UserAddCommand(), new UserDeleteCommand(), new UserGetCommand(), new UserListCommand(),
            new UserPasswordCommand(), new UserRoleCommand("grant-role"), new UserRoleCommand("revoke-role"))),
        ("role", () => new CommandGroup(
            "role", "Manages roles.", new RoleAddCommand(), new RoleDeleteCommand(), new RoleGetCommand(), new RoleListCommand(),
            new RoleGrantCommand(), new RoleRevokeCommand())),
        ("access", () => new AccessCommand()),
        ("audit", () => new AuditCommand()),
        ("settings", () => new SettingsCommand()),
        ("identity", () => new IdentityCommand()),
        ("version", () => new VersionCommand()),
        ("options", () => new OptionsCommand()),
        ("help", () => new HelpCommand()),
        ("completion", () => new CommandGroup(
            "completion", "Prints a script that completes commands and flags in a shell.", new CompletionCommand("bash"),
            new CompletionCommand("zsh"), new CompletionCommand("fish"), new CompletionCommand("powershell"))),
    ];

    public static IEnumerable<string> Names => Commands.Select(command => command.Name);

    /// <summary>Creates the commands that these arguments may mean, or all if there is no such command.</summary>
    public static Command Create(GlobalFlags global, IReadOnlyList<string> arguments)
    {
        // A command can be shortened.
        var possible = Commands.Where(command => arguments.Any(word => word.Length > 0 && command.Name.StartsWith(word, StringComparison.Ordinal))).ToList();
        var commands = (possible.Count > 0 ? possible : [.. Commands]).Select(command => command.Create());
        return new CommandGroup(Application.Name, "A command-line client for Kv and etcd.", commands)
            .With(global.All);
    }
}
