using System.Security.AccessControl;
using System.Security.Cryptography.X509Certificates;
using System.Security.Principal;
using System.Text;
using Kv.Common.Platform;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode cluster-key</c>: creates and rotates a cluster key, and keeps the clients' <c>ca.crt</c> up to date.</summary>
internal static class ClusterKeyCommand
{
    public const string Name = "cluster-key";

    private const string Summary = """
        Creates the key from which nodes sign their certificates (--cluster-key-file), and ca.crt, with
        which clients verify the nodes. Keep the key secret: whoever has it controls the cluster.

          kvnode cluster-key FILE                      Create a key.
          kvnode cluster-key client FILE --user NAME   Issue a client certificate.
          kvnode cluster-key ca FILE                   Write ca.crt again.

        To rotate the key, run these on one copy, and copy it to all machines after each step:

          kvnode cluster-key add FILE                  Add a new pair of authorities.
          kvnode cluster-key swap FILE                 Sign with the new pair.
          kvnode cluster-key drop FILE                 Delete the old pair.
        """;

    /// <exception cref="OptionsException">The arguments or the key are invalid, or a step is out of order.</exception>
    /// <exception cref="IOException">A file already exists, or cannot be written.</exception>
    public static int Run(string[] arguments) => arguments switch
    {
        ["client", .. var rest] => ClientCertificateCommand.Run(rest),
        ["ca", .. var rest] => Run($"{Name} ca", rest, key => key, "give it to the clients"),
        ["add", .. var rest] => Run(
            $"{Name} add", rest, key => key.Add(DateTimeOffset.UtcNow), "give it to the clients and the key to all machines, then run swap"),
        ["swap", .. var rest] => Run(
            $"{Name} swap", rest, key => key.Swap(), "copy the key to all machines and issue new client certificates, then run drop"),
        ["drop", .. var rest] => Run($"{Name} drop", rest, key => key.Drop(), "give it to the clients and the key to all machines"),
        _ => Run(Name, arguments, change: null, "give it to the clients and the key to all machines"),
    };

    /// <param name="change">Null to create a key.</param>
    /// <param name="advice">The operator's next step.</param>
    private static int Run(string command, string[] arguments, Func<ClusterKey, ClusterKey>? change, string advice)
    {
        string? caPath = null;
        var syntax = new CommandSyntax(command, Summary,
        [
            new CommandFlag("ca-file", "PATH", "File for the authorities of the client port.", text => caPath = FlagValue.NonEmpty(text))
            {
                Default = "ca.crt next to the key",
            },
        ]);
        if (syntax.Parse(arguments) is not { } path)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        caPath ??= Path.Combine(Path.GetDirectoryName(path) ?? "", "ca.crt");
        if (path.Length == 0 || Path.GetFullPath(path).Equals(Path.GetFullPath(caPath), StringComparison.OrdinalIgnoreCase))
        {
            throw new OptionsException("the key needs a file of its own, such as kv.key");
        }

        var key = change is null ? Create(path, caPath) : Update(path, caPath, change);
        foreach (var (place, pair) in key.Pairs.Index())
        {
            System.Console.Out.WriteLine(
                $"pair {pair.Name}: {(place == 0 ? "signs" : "trusted")}, valid until {pair.Peer.Certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}");
        }

        System.Console.Out.WriteLine($"wrote {caPath}; {advice}");
        return 0;
    }

    private static ClusterKey Create(string path, string caPath)
    {
        if (Path.Exists(path))
        {
            throw new IOException($"{path} already exists, and a cluster may depend on it; to rotate a key, see kvnode {Name} --help");
        }

        var key = ClusterKey.Create(DateTimeOffset.UtcNow);
        RequireOwn(caPath, key);
        Write(path, key.ExportPem(), PrivateFiles.FilePermissions, replaces: false);
        WriteAuthorities(caPath, key);
        return key;
    }

    private static ClusterKey Update(string path, string caPath, Func<ClusterKey, ClusterKey> change)
    {
        var before = ClusterKey.Read(path);
        var key = change(before);
        RequireOwn(caPath, before);
        if (key.Pairs.Count < before.Pairs.Count)
        {
            // An interrupted step can be repeated only if the key has all the authorities in this file.
            WriteAuthorities(caPath, key);
        }

        if (key != before)
        {
            Write(path, key.ExportPem(), PrivateFiles.FilePermissions, replaces: true);
        }

        WriteAuthorities(caPath, key);
        return key;
    }

    /// <summary>ca.crt is a common name, so an existing file may belong to something else.</summary>
    private static void RequireOwn(string caPath, ClusterKey key)
    {
        if (File.Exists(PrivateFiles.Replaceable(caPath)) && !HasOnly(File.ReadAllText(caPath), key.ClientAuthorities))
        {
            throw new IOException($"{caPath} already exists and does not match this key: delete it, or name another file with --ca-file");
        }
    }

    private static bool HasOnly(string text, X509Certificate2Collection authorities)
    {
        try
        {
            var found = new X509Certificate2Collection();
            found.ImportFromPem(text);
            return text.Length == 0 || (found.Count > 0 && found.All(authorities.Contains));
        }
        catch (Exception problem) when (problem.IsKeyError())
        {
            return false;
        }
    }

    private static void WriteAuthorities(string path, ClusterKey key) => Write(
        path, key.ClientAuthorities.ExportCertificatePems() + "\n",
        PrivateFiles.FilePermissions | UnixFileMode.GroupRead | UnixFileMode.OtherRead, replaces: File.Exists(path));

    private static FileStream CreateFile(string path, UnixFileMode permissions)
    {
        if (!OperatingSystem.IsWindows() || permissions != PrivateFiles.FilePermissions)
        {
            return PrivateFiles.Open(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, permissions);
        }

        // Most folders outside a profile are open to all users. Admit only this user, the system and administrators.
        using var identity = WindowsIdentity.GetCurrent();
        var security = new FileSecurity();
        security.SetSecurityDescriptorSddlForm($"D:P(A;;FA;;;{identity.User})(A;;FA;;;SY)(A;;FA;;;BA)", AccessControlSections.Access);
        return new FileInfo(path).Create(FileMode.CreateNew, FileSystemRights.Modify, FileShare.None, bufferSize: 1, FileOptions.None, security);
    }

    /// <summary>Writes a file atomically. A replaced file keeps its owner and permissions, because a running node reads it.</summary>
    private static void Write(string path, string text, UnixFileMode permissions, bool replaces)
    {
        var target = PrivateFiles.Replaceable(path);
        var part = $"{target}.{Path.GetRandomFileName()}";
        try
        {
            using (var file = CreateFile(part, permissions))
            {
                if (replaces && !OperatingSystem.IsWindows())
                {
                    if (!NativeFiles.TryTakeOwner(part, like: target))
                    {
                        throw new IOException($"cannot keep the owner and group of {path}: run the command as root");
                    }

                    File.SetUnixFileMode(part, File.GetUnixFileMode(target));
                }

                file.Write(Encoding.ASCII.GetBytes(text));
                DiskSync.File(file);
            }

            FileInUse.Retry(replaces ? () => File.Replace(part, target, null) : () => File.Move(part, target));
            DiskSync.Name(target);
        }
        // On Windows, a failed replacement can leave the new file as the only copy.
        catch when (File.Exists(part) && (!replaces || File.Exists(target)))
        {
            File.Delete(part);
            throw;
        }
    }
}
