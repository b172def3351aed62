using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode check-certificate</c>: reads a certificate as the node would, and checks it as its
/// clients would. The deployment cmdlets use it, because Windows PowerShell cannot read PEM keys.</summary>
internal sealed class CheckCertificateCommand
{
    public const string Name = "check-certificate";

    private const string Summary = """
        Checks the names, dates, chain and private key of a certificate for the client port. FILE is a PEM
        or PFX file, as for --cert-file. The exit code is 0 if clients that trust the root of the chain
        would accept the certificate, otherwise 1. Revocation is not checked.
        """;

    private TlsOptions _tls = new();
    private IReadOnlyList<string> _hosts = [];
    private string _issuers = "";
    private string _output = "";
    private bool _isJson;

    private CheckCertificateCommand()
    {
    }

    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="IOException">The output cannot be written.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        var command = new CheckCertificateCommand();
        if (command.Check(arguments) is not { } report)
        {
            System.Console.Out.Write(command.Syntax().Render());
            return 0;
        }

        System.Console.Out.WriteLine(command._isJson
            ? JsonSerializer.Serialize(report, CheckJson.Default.CertificateReport)
            : Describe(report));
        return report.Problems.Length == 0 ? 0 : 1;
    }

    /// <summary>Returns the report without printing it; null if help was requested.</summary>
    public static CertificateReport? Report(IReadOnlyList<string> arguments) =>
        new CheckCertificateCommand().Check(arguments);

    private static string Describe(CertificateReport report)
    {
        var links =
            from bytes in report.Chain
            let one = X509CertificateLoader.LoadCertificate(bytes)
            select $"chain    {one.Subject}, valid until {CertificateTerm.Of("", one).ShownEnd}";
        var verdict = report.Problems.Select(problem => $"failed   {problem}")
            .DefaultIfEmpty("ok       the names, dates, chain and key are valid");
        return string.Join(Environment.NewLine, links.Concat(verdict).Select(l => l.ReplaceLineEndings(" ")));
    }

    private CommandSyntax Syntax() => new(Name, Summary,
    [
        new("host", "NAME,...", "Names and addresses that clients use. Required.",
            text => _hosts = FlagValue.Hosts(text)),
        new("key-file", "PATH", "Private key of a PEM certificate.",
            text => _tls = _tls with { KeyFile = text }),
        new("cert-password-file", "PATH", "File with the password of a PFX file or an encrypted key.",
            text => _tls = _tls with { PasswordFile = text }),
        new("cert-store", "LOCATION/NAME", "Store with the certificate for the first host, instead of FILE.",
            text => _tls = _tls with { Store = StoreAddress.Parse(text).ToString() }),
        new("cert-store-issuer", "NAME", "Common name of the authority of the certificate in the store.",
            text => _tls = _tls with { StoreIssuer = text }),
        new("issuers", "PATH", "Authorities in PEM that complete the chain, besides those of the system.",
            text => _issuers = FlagValue.NonEmpty(text)),
        new("out", "PATH", "Write the certificate, its key and its chain to a PFX file without a password.",
            text => _output = FlagValue.NonEmpty(text)),
        CommandFlag.WriteOut(isJson => _isJson = isJson),
    ])
    {
        IsOperandOptional = true,
    };

    private CertificateReport? Check(IReadOnlyList<string> arguments)
    {
        if (Syntax().Parse(arguments) is not { } path)
        {
            return null;
        }

        var hasStore = _tls.Store.Length > 0;
        var misuse = _hosts.Count == 0 ? "requires --host"
            : path.Length > 0 == hasStore ? "requires either a file or --cert-store"
            : hasStore && _output.Length > 0 ? "cannot export a certificate from a store"
            : File.Exists(_output) ? $"does not replace the existing file {_output}"
            : null;
        if (misuse is not null)
        {
            throw new OptionsException($"kvnode {Name} {misuse}");
        }

        var key = _tls.KeyFile.Length > 0 || TlsOptions.IsPfx(path) ? _tls.KeyFile : path;
        try
        {
            return Check(_tls with { CertFile = path, KeyFile = key });
        }
        catch (Exception problem) when (problem is OptionsException || problem.IsKeyError())
        {
            return new([], [problem.Message]);
        }
    }

    private CertificateReport Check(TlsOptions tls)
    {
        var store = tls.Store.Length > 0 ? new CertificateStore(tls, _hosts[0], TimeProvider.System) : null;
        var (server, ownIssuers) = new TlsFiles(tls, "", store).ReadServer();
        X509Certificate2Collection issuers = [.. ownIssuers];
        issuers.ImportFromPem(_issuers.Length > 0 ? TextFile.Read(_issuers, "issuers") : "");
        var (chain, problems) = ServerCertificateCheck.Run(server, issuers, _hosts, DateTimeOffset.UtcNow);
        if (_output.Length == 0)
        {
            var sent = ServerCertificateCheck.Run(server, ownIssuers, _hosts, DateTimeOffset.UtcNow).Chain;
            problems.AddRange(
                from authority in chain.Skip(1).Except(sent)
                where authority.Subject != authority.Issuer
                select $"the node would not send the intermediate authority {authority.Subject}: add it to "
                    + (store is null ? tls.CertFile : "the system's store of intermediate authorities"));
        }
        else if (problems.Count == 0)
        {
            var content = new X509Certificate2Collection(chain).Export(X509ContentType.Pfx)!;
            CertificateFactory.WriteSecret(_output, content);
        }

        return new([.. chain.Select(one => one.RawData)], [.. problems]);
    }
}
