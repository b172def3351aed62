using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode certificate</c>: creates a certificate authority, and certificates for nodes and clients signed by it. The
/// PEM files work with the TLS flags of kvnode and etcdctl, so that setting up TLS needs no other tool.</summary>
internal sealed class CertificateCommand
{
    public const string Name = "certificate";

    private const string Summary = """
        Creates a TLS certificate and its private key in PEM. The certificate is written to FILE, and the
        key to a file with the same name and the extension .key. With --authority, the certificate can
        sign others. With --signed-by, it is signed by an existing authority, and valid for servers and
        clients. Without either, it is self-signed. The --common-name of a client certificate is its user
        name. Create a separate authority for the peer port: every certificate that it signs can act as a
        member.
        """;

    private const int AuthorityDays = 3650;

    // Some systems reject server certificates that are valid for longer.
    private const int SignedDays = 825;

    private readonly CertificateOutput _output = new();
    private bool _isAuthority;
    private string _commonName = "";
    private IReadOnlyList<string> _hosts = [];
    private string _signer = "";
    private string _signerKey = "";
    private int _days;

    private CertificateCommand()
    {
    }

    /// <exception cref="OptionsException">The arguments are invalid, or the authority cannot be used.</exception>
    /// <exception cref="IOException">A file already exists, or cannot be read or written.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        var command = new CertificateCommand();
        var syntax = command.Syntax();
        if (syntax.Parse(arguments) is not { } path)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        command.Make(path, DateTimeOffset.UtcNow);
        return 0;
    }

    private CommandSyntax Syntax() => new(Name, Summary,
    [
        new CommandFlag("authority", "", "Create an authority, which can sign other certificates.", text => _isAuthority = FlagValue.Boolean(text)),
        new CommandFlag("signed-by", "CERTIFICATE", "Authority that signs the certificate. Its key must be in the same directory.",
            text => _signer = FlagValue.NonEmpty(text)),
        new CommandFlag("signed-by-key", "KEY", "Private key of the authority, if it is in another directory.",
            text => _signerKey = FlagValue.NonEmpty(text)),
        new CommandFlag("host", "NAME,...", "Host names and IP addresses the certificate is valid for.",
            text => _hosts = FlagValue.Hosts(text)),
        new CommandFlag("common-name", "TEXT", "Common name of the certificate.", text => _commonName = FlagValue.NonEmpty(text))
        {
            Default = "the file name without its extension",
        },
        new CommandFlag("days", "N", "Validity in days.",
            text => _days = (int)FlagValue.Integer(text, 1, 36500))
        {
            Default = $"{AuthorityDays} for an authority, otherwise {SignedDays}; never longer than its authority",
        },
        .. _output.Flags,
    ]);

    private void Make(string path, DateTimeOffset now)
    {
        Check(path);
        var name = CertificateFactory.Subject(_commonName.Length > 0 ? _commonName : Path.GetFileNameWithoutExtension(path));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = _isAuthority
            ? CertificateFactory.ForAuthority(name, key)
            : CertificateFactory.ForNode(name, key, _hosts);
        var end = now.AddDays(_days > 0 ? _days : _isAuthority ? AuthorityDays : SignedDays);

        // Start in the past, for hosts whose clocks are slow.
        using var certificate = Sign(request, key, now.AddMinutes(-5), end);
        _output.Write(path, certificate, key);
    }

    private void Check(string path)
    {
        if (_isAuthority && (_signer.Length > 0 || _hosts.Count > 0))
        {
            throw new OptionsException("--authority cannot be used with --signed-by or --host");
        }

        if (_signerKey.Length > 0 && _signer.Length == 0)
        {
            throw new OptionsException("--signed-by-key requires --signed-by");
        }

        _output.Check(path);
    }

    /// <summary>Creates the certificate, self-signed or signed by the authority.</summary>
    private X509Certificate2 Sign(CertificateRequest request, ECDsa key, DateTimeOffset start, DateTimeOffset end)
    {
        if (_signer.Length == 0)
        {
            return request.CreateSelfSigned(start, end);
        }

        using var authority = LoadAuthority();
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        var (first, last) = (new DateTimeOffset(authority.NotBefore), new DateTimeOffset(authority.NotAfter));
        if (last <= start)
        {
            throw new OptionsException($"the CA certificate {_signer} expired on {last:yyyy-MM-dd}");
        }

        using var rsa = authority.GetRSAPrivateKey();
        using var curve = authority.GetECDsaPrivateKey();
        var generator = curve is not null ? X509SignatureGenerator.CreateForECDsa(curve)
            : rsa is not null ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : throw new OptionsException($"{_signer} cannot sign: its key is neither RSA nor ECDSA");
        using var bare = request.Create(
            authority.SubjectName,
            generator,
            start > first ? start : first,
            end < last ? end : last,
            CertificateFactory.NewSerial());
        return bare.CopyWithPrivateKey(key);
    }

    private X509Certificate2 LoadAuthority()
    {
        var keyPath = _signerKey.Length > 0 ? _signerKey : Path.ChangeExtension(_signer, ".key");
        try
        {
            var authority = X509Certificate2.CreateFromPemFile(_signer, keyPath);
            return authority.Extensions.OfType<X509BasicConstraintsExtension>().Any(static e => e.CertificateAuthority)
                ? authority
                : throw new OptionsException($"{_signer} is not an authority: it was created without --authority");
        }
        catch (Exception problem) when (problem.IsKeyError())
        {
            throw new OptionsException($"{_signer} with the key {keyPath} cannot sign: {problem.Message}");
        }
    }
}
