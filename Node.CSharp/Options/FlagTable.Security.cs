// TLS and authentication. Each port has its own TLS flags, whose names do not follow a single pattern.
using static Kv.Node.Options.FlagGroup;

namespace Kv.Node.Options;

internal static partial class FlagTable
{
    public const string ClusterKeyFile = "cluster-key-file";
    public const string IdentityFile = "identity-file";

    private static IEnumerable<OptionFlag> SecurityRows() =>
    [
        Text(ClusterKeyFile, Security, "PATH", "Key from kvnode cluster-key, with which the node signs the certificates of both ports.",
            (o, v) => o with { ClusterKeyFile = v }, o => o.ClusterKeyFile),
        Text("cluster-key-hosts", Security, "HOST,...", "Additional names and addresses in these certificates, such as a load balancer's.",
            (o, v) => o with { ClusterKeyHosts = FlagValue.Hosts(v) }, o => string.Join(',', o.ClusterKeyHosts)),
        Boolean("keep-cluster-key", Security,
            "Also accept the cluster key's client certificates if the client port has its own certificate.",
            (o, v) => o with { ClientTls = o.ClientTls with { KeepsClusterKey = v } },
            o => o.ClientTls.KeepsClusterKey),
        Text("cert-store", Security, "LOCATION/NAME",
            "System store with the certificate for clients, such as LocalMachine/My; instead of --cert-file.",
            (o, v) => o with { ClientTls = o.ClientTls with { Store = StoreAddress.Parse(v).ToString() } },
            o => o.ClientTls.Store),
        Text("cert-store-issuer", Security, "NAME",
            "Common name of the authority whose certificates in --cert-store are used; empty: any.",
            (o, v) => o with { ClientTls = o.ClientTls with { StoreIssuer = v } },
            o => o.ClientTls.StoreIssuer),
        .. TlsRows(
            "", "clients", "client-crl-file", "client-cert-allowed-", "skip-client-san-verification",
            (o, change) => o with { ClientTls = change(o.ClientTls) }, o => o.ClientTls),
        .. TlsRows(
            "peer-", "other members", "peer-crl-file", "peer-cert-allowed-", "peer-skip-client-san-verification",
            (o, change) => o with { PeerTls = change(o.PeerTls) }, o => o.PeerTls),
        Boolean("experimental-peer-skip-client-san-verification", Security, "Alias of the flag without experimental-, as in etcd before 3.6.",
            (o, v) => o with { PeerTls = o.PeerTls with { SkipClientSanVerification = v } },
            o => o.PeerTls.SkipClientSanVerification),
        Text("ca-file", Security, "PATH", "Alias of --trusted-ca-file, as in etcd before 3.",
            (o, v) => o with { ClientTls = o.ClientTls with { TrustedCaFile = v } }, o => o.ClientTls.TrustedCaFile),
        Text("peer-ca-file", Security, "PATH", "Alias of --peer-trusted-ca-file, as in etcd before 3.",
            (o, v) => o with { PeerTls = o.PeerTls with { TrustedCaFile = v } }, o => o.PeerTls.TrustedCaFile),
        Number("self-signed-cert-validity", Security, "Validity of certificates created by auto-tls, in years.", 1, 100,
            (o, v) => o with { SelfSignedCertValidity = (int)v }, o => o.SelfSignedCertValidity),
        Number("bcrypt-cost", Security, "Cost of hashing passwords; each step doubles the work.", 4, 31,
            (o, v) => o with { BcryptCost = (int)v }, o => o.BcryptCost),
        Text("auth-token", Security, "simple|jwt,...",
            "Type of user tokens: simple, or jwt,sign-method=METHOD,priv-key=FILE,pub-key=FILE,ttl=TIME.",
            (o, v) => o with { AuthToken = JwtOptions.Parse(v) is null ? "simple" : v }, o => o.AuthToken),
        Text(IdentityFile, Security, "PATH",
            "Rules for the logins of domain accounts, pipelines and pods; reloaded when the file changes.",
            (o, v) => o with { IdentityFile = v }, o => o.IdentityFile),
        Boolean("open-member-list", Security, "Serve the member list without authentication, as etcd did up to 3.6.8.",
            (o, v) => o with { OpenMemberList = v }, o => o.OpenMemberList),
        Boolean("open-discovery", Security, "Serve the discovery registry without authentication.",
            (o, v) => o with { OpenDiscovery = v }, o => o.OpenDiscovery),
        Boolean("open-v2-keys", Security, "Serve v2 keys without authentication, as etcd does.",
            (o, v) => o with { OpenV2Keys = v }, o => o.OpenV2Keys),
        Number("auth-token-ttl", Security, "Seconds without use after which a simple token expires.", 1, int.MaxValue,
            (o, v) => o with { AuthTokenTtl = TimeSpan.FromSeconds(v) }, o => (long)o.AuthTokenTtl.TotalSeconds),
        Text("cipher-suites", Security, "NAME,...", "Allowed TLS 1.2 cipher suites (IANA names); empty: system default.",
            (o, v) => o with { CipherSuites = CipherSuites.Parse(v) }, o => string.Join(',', o.CipherSuites)),
        Text("tls-min-version", Security, "TLS1.2|TLS1.3", "Minimum TLS version.",
            (o, v) => o with { TlsMinVersion = FlagValue.Choice(v, TlsVersions.Tls12, TlsVersions.Tls13) }, o => o.TlsMinVersion),
        Text("tls-max-version", Security, "TLS1.2|TLS1.3", "Maximum TLS version; empty: no maximum.",
            (o, v) => o with { TlsMaxVersion = v.Length == 0 ? "" : FlagValue.Choice(v, TlsVersions.Tls12, TlsVersions.Tls13) },
            o => o.TlsMaxVersion),
    ];

    private static IEnumerable<OptionFlag> TlsRows(
        string prefix, string whom, string crlFlag, string allowedPrefix, string skipFlag,
        Func<NodeOptions, Func<TlsOptions, TlsOptions>, NodeOptions> change, Func<NodeOptions, TlsOptions> get)
    {
        yield return Path("cert-file", $"Certificate presented to {whom} (PEM, or PFX with its key).",
            (o, v) => o with { CertFile = v }, o => o.CertFile);
        yield return Path("key-file", "Private key of the certificate (PEM).", (o, v) => o with { KeyFile = v }, o => o.KeyFile);
        yield return Path("cert-password-file", "File with the password of a PFX file or an encrypted key.",
            (o, v) => o with { PasswordFile = v }, o => o.PasswordFile);
        yield return Path("client-cert-file",
            "Certificate for outgoing connections, if different (PEM or PFX).",
            (o, v) => o with { ClientCertFile = v }, o => o.ClientCertFile);
        yield return Path("client-key-file", "Private key of the certificate for outgoing connections (PEM).", (o, v) => o with { ClientKeyFile = v }, o => o.ClientKeyFile);
        yield return Flag(prefix + "client-cert-auth", $"Require certificates from {whom}.",
            (o, v) => o with { ClientCertAuth = v }, o => o.ClientCertAuth);
        yield return Path("trusted-ca-file", $"CA certificates for verifying {whom} (PEM).",
            (o, v) => o with { TrustedCaFile = v }, o => o.TrustedCaFile);
        yield return Words(crlFlag, "PATH", $"Certificate revocation list for {whom} (PEM or DER).",
            (o, v) => o with { CrlFile = v }, o => o.CrlFile);
        yield return Flag(prefix + "auto-tls", $"Create a self-signed certificate, which {whom} cannot verify.",
            (o, v) => o with { AutoTls = v }, o => o.AutoTls);
        yield return Words(allowedPrefix + "cn", "NAME,...", $"Allowed common names in certificates of {whom}.",
            (o, v) => o with { AllowedCommonNames = FlagValue.List(v) }, o => string.Join(',', o.AllowedCommonNames));
        yield return Words(allowedPrefix + "hostname", "HOST,...", $"Allowed host names in certificates of {whom}.",
            (o, v) => o with { AllowedHostNames = FlagValue.List(v) }, o => string.Join(',', o.AllowedHostNames));
        yield return Flag(skipFlag, $"Do not compare addresses of {whom} with the host names in their certificates.",
            (o, v) => o with { SkipClientSanVerification = v }, o => o.SkipClientSanVerification);

        OptionFlag Path(string name, string help, Func<TlsOptions, string, TlsOptions> apply, Func<TlsOptions, string> read) =>
            Words(prefix + name, "PATH", help, apply, read);

        OptionFlag Words(
            string name, string placeholder, string help,
            Func<TlsOptions, string, TlsOptions> apply, Func<TlsOptions, string> read) =>
            Text(name, Security, placeholder, help, (o, v) => change(o, tls => apply(tls, v)), o => read(get(o)));

        OptionFlag Flag(string name, string help, Func<TlsOptions, bool, TlsOptions> apply, Func<TlsOptions, bool> read) =>
            Boolean(name, Security, help, (o, v) => change(o, tls => apply(tls, v)), o => read(get(o)));
    }
}
