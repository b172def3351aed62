using System.Security.Authentication;

namespace Kv.Node.Options;

/// <summary>TLS settings of the client or peer port. An empty path means not set.</summary>
internal sealed record TlsOptions
{
    /// <summary>This member's certificate, followed by intermediate certificates.</summary>
    public string CertFile { get; init; } = "";

    /// <summary>Empty if the certificate is a PFX file.</summary>
    public string KeyFile { get; init; } = "";

    /// <summary>The file with the password of PFX files and encrypted keys.</summary>
    public string PasswordFile { get; init; } = "";

    /// <summary>The system's store that has the certificate, as LOCATION/NAME.</summary>
    public string Store { get; init; } = "";

    /// <summary>The common name of the authority whose certificates in the store count; empty for
    /// any.</summary>
    public string StoreIssuer { get; init; } = "";

    /// <summary>Whether the cluster key also applies if the port has its own certificate.</summary>
    public bool KeepsClusterKey { get; init; }

    /// <summary>The certificate for outgoing connections; by default the server certificate.</summary>
    public string ClientCertFile { get; init; } = "";

    public string ClientKeyFile { get; init; } = "";

    /// <summary>CA certificates for verifying clients and servers. If set, every client must present a certificate.</summary>
    public string TrustedCaFile { get; init; } = "";

    /// <summary>Whether to require a certificate from every client.</summary>
    public bool ClientCertAuth { get; init; }

    /// <summary>Path of the certificate revocation list.</summary>
    public string CrlFile { get; init; } = "";

    /// <summary>Whether to create a self-signed certificate, which other parties cannot verify.</summary>
    public bool AutoTls { get; init; }

    /// <summary>Allowed common names in certificates; empty for any.</summary>
    public IReadOnlyList<string> AllowedCommonNames { get; init; } = [];

    /// <summary>Allowed host names in certificates; empty for any.</summary>
    public IReadOnlyList<string> AllowedHostNames { get; init; } = [];

    /// <summary>Whether to skip comparing a client's address with the host names in its certificate.</summary>
    public bool SkipClientSanVerification { get; init; }

    /// <summary>The cluster key, if it applies to this port (<see cref="NodeOptions.WithClusterKey"/>).</summary>
    public string ClusterKeyFile { get; init; } = "";

    public bool UsesClusterKey => ClusterKeyFile.Length > 0;

    public bool OverridesClusterKey =>
        !KeepsClusterKey
        && (HasCertificate || AutoTls || TrustedCaFile.Length > 0 || ClientCertFile.Length > 0);

    public bool HasCertificate => CertFile.Length > 0 || KeyFile.Length > 0 || Store.Length > 0;

    /// <summary>Whether the port trusts its own authorities instead of those of the system.</summary>
    public bool HasAuthorities => UsesClusterKey || TrustedCaFile.Length > 0;

    /// <summary>Whether the port can use TLS.</summary>
    public bool IsAvailable => HasCertificate || AutoTls || UsesClusterKey;

    /// <summary>Whether every client must present a certificate.</summary>
    public bool DemandsCertificate => ClientCertAuth || TrustedCaFile.Length > 0;

    /// <summary>Whether clients may present a certificate, which is then verified.</summary>
    public bool RequestsCertificate => DemandsCertificate || UsesClusterKey;

    /// <summary>Whether the common name of a client's certificate is its user name.</summary>
    public bool LogsInByCertificate => ClientCertAuth || UsesClusterKey;

    public static bool IsPfx(string path) => Path.GetExtension(path).ToLowerInvariant() is ".pfx" or ".p12";
}

/// <summary>Names of TLS versions in flags.</summary>
internal static class TlsVersions
{
    public const string Tls12 = "TLS1.2";

    public const string Tls13 = "TLS1.3";

    /// <summary>Returns the TLS versions allowed by the options.</summary>
    public static SslProtocols Allowed(NodeOptions options) =>
        (options.TlsMinVersion == Tls12 ? SslProtocols.Tls12 : SslProtocols.None)
        | (options.TlsMaxVersion == Tls12 ? SslProtocols.None : SslProtocols.Tls13);
}
