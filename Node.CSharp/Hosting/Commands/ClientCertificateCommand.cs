using System.Security.Cryptography;
using Kv.Node.Net;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode cluster-key client</c>: issues the certificate with which a user logs in.</summary>
internal static class ClientCertificateCommand
{
    private const string Summary = """
        Issues a client certificate from the cluster key in FILE. Its holder logs in as the user without a
        password. The private key is written next to the certificate, with the extension .key.
        """;

    /// <exception cref="OptionsException">The arguments or the key are invalid.</exception>
    /// <exception cref="IOException">A file already exists, or cannot be written.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        var (user, path, days) = ("", "", 365L);
        var output = new CertificateOutput();
        var syntax = new CommandSyntax($"{ClusterKeyCommand.Name} client", Summary,
        [
            new CommandFlag("user", "NAME", "Name of the user. Required.", text => user = text),
            new CommandFlag("out", "PATH", "File for the certificate.", text => path = FlagValue.NonEmpty(text)) { Default = "NAME.crt" },
            new CommandFlag("days", "N", "Validity in days.", text => days = FlagValue.Integer(text, 1, 36500)) { Default = $"{days}" },
            .. output.Flags,
        ]);
        if (syntax.Parse(arguments) is not { } keyFile)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        if (user.Length == 0)
        {
            throw new OptionsException($"kvnode {syntax.Command} requires --user");
        }

        path = path.Length > 0 ? path
            : user.IndexOfAny(Path.GetInvalidFileNameChars()) < 0 ? user + ".crt"
            : throw new OptionsException($"\"{user}\" cannot be a file name: specify --out");
        var authority = ClusterKey.Read(keyFile).Pairs[0].Client;
        output.Check(path);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = authority.Issue(user, key, CertificateValidator.ClientUsage, [], DateTimeOffset.UtcNow, TimeSpan.FromDays(days));
        output.Write(path, certificate, key);
        return 0;
    }
}
