using Kv.Core.Auth;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode reset-password</c>: replaces a forgotten root password. The node sets the new one in the whole cluster at
/// its next start, so the other members can keep running.</summary>
internal static class ResetPasswordCommand
{
    public const string Name = "reset-password";

    private const string Summary = """
        Sets a new password for the user root if the old one is lost. DIR is the data directory of a
        stopped node; in a cluster, of any one member. The password is read from the terminal, or as one
        line from standard input. The cluster sets it when that node starts again; the other members can
        keep running. Nothing else is changed.
        """;

    /// <exception cref="OptionsException">The arguments or the password are invalid.</exception>
    /// <exception cref="DataDirectoryException">The directory is not the data directory of a node, or the node is
    /// running.</exception>
    /// <exception cref="StorageException">The disk failed.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        var options = new NodeOptions();
        var syntax = new CommandSyntax(Name, Summary,
        [
            MemberDirectory.WalDirFlag(path => options = options with { WalDir = path }),
            new CommandFlag("bcrypt-cost", "N", "Cost of hashing the password, like the node's flag.",
                text => options = options with { BcryptCost = (int)FlagValue.Integer(text, 4, 31) })
            {
                Default = $"{options.BcryptCost}",
            },
        ])
        {
            Operand = "dir",
        };
        if (syntax.Parse(arguments) is not { } directory)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        options = options with { DataDir = Path.GetFullPath(directory) };
        var disk = new PhysicalDisk();
        using var directoryLock = MemberDirectory.Lock(disk, options);
        var password = SecretInput.ReadNewPassword(Names.RootUser);
        var pending = new Markers(disk, options).RootPassword;
        pending.Write(SecretInput.Hash(password, options.BcryptCost));
        MemberDirectory.GiveToOwner([pending.Path]);
        System.Console.Out.WriteLine(
            $"Saved a hash of the new password in {options.DataDir}.\n"
            + "Start the node: the cluster sets the password before this node serves clients, and the log confirms it.");
        return 0;
    }
}
