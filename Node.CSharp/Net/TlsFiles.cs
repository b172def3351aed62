using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;
using Kv.Common.Platform;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Net;

/// <summary>Reads the PEM and PFX files of one port. Every error message contains the flag and the
/// file.</summary>
/// <param name="prefix">The prefix of the port's flags: empty or <c>peer-</c>.</param>
/// <param name="store">Replaces the files of the server certificate; null if there is no store.</param>
internal sealed class TlsFiles(TlsOptions options, string prefix, CertificateStore? store = null)
{
    /// <param name="stamp">The <see cref="Stamp"/> of the files before they were read.</param>
    /// <exception cref="OptionsException">A file cannot be read, or has invalid content.</exception>
    public TlsMaterial Read(out string stamp) => Open(out stamp).Parse(store);

    /// <summary>Reads the server certificate without preparing it for TLS. On Windows, that preparation
    /// stores the key where it cannot be exported, and adds the issuers to the system's store.</summary>
    /// <exception cref="OptionsException">A file cannot be read, or has invalid content.</exception>
    public OwnCertificate ReadServer() => store?.Select() ?? Open(out _).ReadServer(null, static own => own);

    private Parser Open(out string stamp)
    {
        // Read all files together, and again if one was replaced in the meantime: a certificate must not be used with the key or
        // the authorities of its successor.
        Dictionary<string, FileContent> contents;
        do
        {
            stamp = Stamp();
            contents = Paths().Distinct().ToDictionary(static path => path, FileContent.Read);
        }
        while (Stamp() != stamp);
        return new Parser(options, prefix, contents);
    }

    /// <summary>Returns text that changes whenever a file is modified or replaced. It follows symbolic links, because Kubernetes
    /// updates a secret by replacing the directory that its files link to.</summary>
    public string Stamp() => string.Join(';', Paths().Select(NativeFiles.ReadVersion)) + store?.Stamp();

    private IEnumerable<string> Paths() =>
        new[]
        {
            options.CertFile, options.KeyFile, options.ClientCertFile, options.ClientKeyFile, options.TrustedCaFile,
            options.CrlFile, options.ClusterKeyFile, options.PasswordFile,
        }.Where(path => path.Length > 0);

    /// <summary>Parses the contents of the files.</summary>
    private sealed class Parser(TlsOptions options, string prefix, IReadOnlyDictionary<string, FileContent> contents)
    {
        /// <summary>Key algorithms that OpenSSL and Go support, but .NET does not.</summary>
        private static readonly Dictionary<string, string> UnknownAlgorithms = new(StringComparer.Ordinal)
        {
            ["1.3.101.112"] = "Ed25519",
            ["1.3.101.113"] = "Ed448",
            ["1.2.840.113549.1.1.10"] = "RSA-PSS",
        };

        private readonly List<X509Certificate2> _issuers = [];

        public TlsMaterial Parse(CertificateStore? store)
        {
            var authorities = ReadAuthorities();
            var server = options.CertFile.Length > 0 ? ReadServer(authorities, ContextOf) : store?.Read();
            var client = options.ClientCertFile.Length > 0
                ? ReadPair(
                    "client-cert-file", options.ClientCertFile, "client-key-file", options.ClientKeyFile,
                    authorities, ContextOf)
                : server;
            return new TlsMaterial(server, client, authorities, ReadRevocations())
            {
                Issuers = store is null ? _issuers : [.. _issuers, .. server!.IntermediateCertificates],
                HasOwnServer = server is not null,
                Key = ReadClusterKey(),
            };
        }

        public T ReadServer<T>(X509Certificate2Collection? authorities, Func<OwnCertificate, T> use) =>
            ReadPair("cert-file", options.CertFile, "key-file", options.KeyFile, authorities, use);

        private static SslStreamCertificateContext ContextOf(OwnCertificate own)
        {
            using var certificate = own.Certificate;
            return SslStreamCertificateContext.Create(
                TlsIdentity.Of(certificate), own.Issuers, offline: true);
        }

        private ClusterKey? ReadClusterKey()
        {
            if (!options.UsesClusterKey)
            {
                return null;
            }

            var (source, content) = ($"--cluster-key-file {options.ClusterKeyFile}", contents[options.ClusterKeyFile]);
            return content.Problem is null
                ? ClusterKey.Parse(TextFile.Decode(content.Bytes, source), source)
                : throw new OptionsException($"{source}: {content.Problem.Message}");
        }

        private T ReadPair<T>(
            string certificateFlag, string certificatePath, string keyFlag, string keyPath,
            X509Certificate2Collection? authorities, Func<OwnCertificate, T> use)
        {
            if (keyPath.Length == 0)
            {
                return ReadPfx(certificateFlag, certificatePath, authorities, use);
            }

            var chain = ReadCertificates(certificateFlag, certificatePath);
            var key = ReadText(keyFlag, keyPath);
            var isEncrypted = key.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal);
            try
            {
                var own = FindOwn(chain, key, isEncrypted ? ReadPassword() : null);
                return use(WithIssuers(own, chain, authorities));
            }
            catch (Exception problem) when (problem.IsKeyError())
            {
                var reason = UnknownAlgorithms.TryGetValue(chain[0].GetKeyAlgorithm(), out var algorithm)
                        ? $"a key of {algorithm}, which TLS in .NET does not support: create the key and certificate with ECDSA or RSA"
                    : isEncrypted && options.PasswordFile.Length == 0
                        ? $"the key is encrypted: specify its password with --{prefix}cert-password-file"
                    : isEncrypted
                        ? $"the password is wrong, or the key does not belong to {certificatePath}"
                    : key.Contains("ENCRYPTED", StringComparison.Ordinal)
                        ? "the key is encrypted in an old format; run openssl pkey -in KEY -out NEW"
                    : $"not the private key (unencrypted, in PEM format) of the certificate in {certificatePath}: {problem.Message}";
                throw new OptionsException($"--{prefix}{keyFlag} {keyPath}: {reason}");
            }
        }

        private T ReadPfx<T>(
            string flag, string path, X509Certificate2Collection? authorities, Func<OwnCertificate, T> use)
        {
            try
            {
                var all = PfxFile.Read(BytesOf(flag, path), ReadPassword(), $"--{prefix}cert-password-file");
                return use(WithIssuers(PfxFile.FindOwn(all), all, authorities));
            }
            catch (Exception problem) when (problem is FormatException || problem.IsKeyError())
            {
                throw new OptionsException($"--{prefix}{flag} {path}: {problem.Message}");
            }
        }

        private OwnCertificate WithIssuers(
            X509Certificate2 own, X509Certificate2Collection chain, X509Certificate2Collection? authorities)
        {
            X509Certificate2Collection issuers = [.. chain.Where(other => !other.Equals(own))];
            _issuers.AddRange(issuers);
            issuers.AddRange(HiddenAuthorities.FindIssuers(chain, authorities));
            return new(own, issuers);
        }

        /// <summary>Spaces can be part of a password, so only the line end is removed.</summary>
        private string? ReadPassword() => options.PasswordFile.Length == 0
            ? null
            : TextFile.Decode(BytesOf("cert-password-file", options.PasswordFile), options.PasswordFile)
                .TrimEnd('\r', '\n');

        /// <summary>Returns the certificate that belongs to the key, together with the key. It should be the first one, but in
        /// some files authorities come first.</summary>
        private static X509Certificate2 FindOwn(
            X509Certificate2Collection chain, string key, string? password)
        {
            Exception? reason = null;
            foreach (var certificate in chain)
            {
                try
                {
                    var pem = certificate.ExportCertificatePem();
                    return password is null
                        ? X509Certificate2.CreateFromPem(pem, key)
                        : X509Certificate2.CreateFromEncryptedPem(pem, key, password);
                }
                catch (Exception problem) when (problem.IsKeyError())
                {
                    reason ??= problem;
                }
            }

            throw new CryptographicException(reason!.Message, reason);
        }

        private X509Certificate2Collection? ReadAuthorities() =>
            options.TrustedCaFile.Length == 0 ? null : ReadCertificates("trusted-ca-file", options.TrustedCaFile);

        private RevocationList? ReadRevocations()
        {
            if (options.CrlFile.Length == 0)
            {
                return null;
            }

            var flag = prefix.Length == 0 ? "client-crl-file" : "peer-crl-file";
            try
            {
                return RevocationList.Parse(BytesOf(flag, options.CrlFile));
            }
            catch (Exception problem) when (problem is FormatException)
            {
                throw new OptionsException($"--{flag} {options.CrlFile}: {problem.Message}");
            }
        }

        private X509Certificate2Collection ReadCertificates(string flag, string path)
        {
            var certificates = new X509Certificate2Collection();
            try
            {
                certificates.ImportFromPem(ReadText(flag, path));
            }
            catch (Exception problem) when (problem.IsKeyError())
            {
                throw new OptionsException($"--{prefix}{flag} {path}: the file contains a damaged certificate: {problem.Message}");
            }

            var hint = TlsOptions.IsPfx(path) ? "; a PFX file is used without a key file" : "";
            return certificates.Count > 0
                ? certificates
                : throw new OptionsException(
                    $"--{prefix}{flag} {path}: the file contains no certificate in PEM format{hint}");
        }

        private string ReadText(string flag, string path)
        {
            using var reader = new StreamReader(new MemoryStream(BytesOf(flag, path)));
            return reader.ReadToEnd();
        }

        private byte[] BytesOf(string flag, string path)
        {
            // Reading a path that is not set fails with the correct error.
            var content = contents.GetValueOrDefault(path) ?? FileContent.Read(path);
            return content.Problem is null ? content.Bytes : throw new OptionsException($"--{prefix}{flag} {path}: {content.Problem.Message}");
        }
    }

    /// <summary>The content of a file, or the error from reading it.</summary>
    private sealed record FileContent(byte[] Bytes, Exception? Problem)
    {
        public static FileContent Read(string path)
        {
            try
            {
                return new FileContent(File.ReadAllBytes(path), Problem: null);
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
            {
                return new FileContent([], problem);
            }
        }
    }
}

/// <summary>The certificates and lists from the files of one port. Immutable: when files change, new connections use a new
/// object.</summary>
/// <param name="Server">The server certificate; null if the port has no TLS.</param>
/// <param name="Client">The certificate for outgoing connections; null if there is none.</param>
/// <param name="Authorities">The authorities for remote certificates; null to use those of the system.</param>
internal sealed record TlsMaterial(
    SslStreamCertificateContext? Server,
    SslStreamCertificateContext? Client,
    X509Certificate2Collection? Authorities,
    RevocationList? Revoked)
{
    /// <summary>The other certificates in the files of <see cref="Server"/> and <see cref="Client"/>.</summary>
    public IReadOnlyList<X509Certificate2> Issuers { get; init; } = [];

    /// <summary>The key from which <see cref="NodeCertificates"/> creates the certificates; null if they come from files.</summary>
    public ClusterKey? Key { get; init; }

    /// <summary>Whether <see cref="Server"/> comes from a file or a store instead of the key.</summary>
    public bool HasOwnServer { get; init; }

    /// <summary>The key's server certificate; null without a key.</summary>
    public SslStreamCertificateContext? KeyServer { get; init; }

    public DateTimeOffset SignedAt { get; init; }

    public AcceptedChains Accepted { get; } = new();

    /// <summary>Returns the port's own certificate, unless only the key's certificate has the name that the
    /// client uses. So tools on the machine can still use localhost.</summary>
    /// <param name="name">The server name in the handshake. Clients send none for an IP address.</param>
    /// <param name="local">The address that has accepted the connection.</param>
    public SslStreamCertificateContext? ServerFor(string? name, EndPoint? local)
    {
        if (!HasOwnServer || KeyServer is null)
        {
            return Server;
        }

        var address = (local as IPEndPoint)?.Address;
        var host = name is { Length: > 0 }
            ? name
            : (address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)?.ToString() ?? "";
        return !Server!.TargetCertificate.IsFor(host) && KeyServer.TargetCertificate.IsFor(host)
            ? KeyServer
            : Server;
    }
}
