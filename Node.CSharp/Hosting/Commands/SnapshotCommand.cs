using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode snapshot</c>: runs the commands for snapshots in etcd's file format.</summary>
internal static class SnapshotCommand
{
    public const string Name = "snapshot";

    private const string Help = """
        kvnode snapshot: manages snapshots of kvnode and etcd, in etcd's file format.

        Usage: kvnode snapshot COMMAND FILE [flags]

        Commands:
          save      Download a snapshot from a running node.
          status    Show a summary of a snapshot.
          inventory Print the users, roles, locks and members of a snapshot.
          restore   Create the data directory for a member of a new cluster, from a file or a backup.

        kvnode snapshot COMMAND --help shows the flags of a command.

        """;

    /// <summary>Runs the subcommand in the first argument, and returns the exit code.</summary>
    /// <param name="arguments">The arguments after <see cref="Name"/>.</param>
    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    public static Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var rest = arguments.Skip(1).ToArray();
        switch (arguments.Count > 0 ? arguments[0] : null)
        {
            case "save":
                return SaveCommand.RunAsync(rest);
            case "status":
                return Task.FromResult(StatusCommand.Run(rest));
            case "inventory":
                return Task.FromResult(InventoryCommand.Run(rest));
            case "restore":
                return RestoreCommand.RunAsync(rest);
            case null or "help" or "--help" or "-help" or "-h":
                System.Console.Out.Write(Help);
                return Task.FromResult(0);
            case var other:
                throw new OptionsException(
                    $"unknown command \"{other}\" for kvnode snapshot: "
                    + "expected save, status, inventory or restore");
        }
    }
}
