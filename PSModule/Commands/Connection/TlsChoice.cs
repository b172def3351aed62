using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>The certificates of a connection. Arguments take precedence over the profile and over
/// variables.</summary>
/// <param name="fullPath">Resolves a path as PowerShell does.</param>
internal sealed class TlsChoice(
    ConnectKvClusterCommand given, ClusterTarget target, Func<string, string> fullPath)
{
    /// <summary>True if a setting has no effect without TLS, so that a host without a scheme must use
    /// TLS.</summary>
    public bool IsRequired =>
        target.RequiresTls
        || given.CACertificate is not null
        || AuthorityFile is not null
        || (given.Certificate, given.CertificateThumbprint, given.CertificateFile) is not (null, null, null)
        || Variable("ETCDCTL_CERT") is not null
        || given.SkipCertificateCheck
        || given.SslProtocol != SslProtocols.None;

    public bool SkipsCheck => given.SkipCertificateCheck
        || "true".Equals(Variable("ETCDCTL_INSECURE_SKIP_TLS_VERIFY"), StringComparison.OrdinalIgnoreCase);

    public string? AuthorityFile
    {
        get
        {
            if (given.CACertificateFile is { Length: > 0 } file)
            {
                return fullPath(file);
            }

            return given.CACertificate is null && target.AuthorityFile is { } known ? fullPath(known) : null;
        }
    }

    public X509Certificate2Collection ReadAuthorities() =>
        new(AuthorityFile is { } file ? CertificateFiles.Authorities(file) : given.CACertificate ?? []);

    public ClientIdentity? ReadIdentity()
    {
        if (given.CertificateThumbprint is not null)
        {
            return new(CertificateFiles.FromStore(given.CertificateThumbprint));
        }

        var file = given.CertificateFile ?? (given.Certificate is null ? Variable("ETCDCTL_CERT") : null);
        var key = given.KeyFile ?? (given.CertificateFile is null ? Variable("ETCDCTL_KEY") : null);
        if (file is null && given.KeyFile is not null)
        {
            throw KvConnectionException.Invalid(
                KvErrorId.CertificateInvalid, "-KeyFile needs -CertificateFile.");
        }

        if (file is null)
        {
            return given.Certificate is null ? null : new(given.Certificate);
        }

        return new(fullPath(file), key is null ? null : fullPath(key));
    }

    private static string? Variable(string name) =>
        Variables.ValueOf(name, Environment.GetEnvironmentVariable);
}
