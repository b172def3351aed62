namespace Kv.Node.Options;

/// <summary>Checks the TLS settings for conflicts with each other and with the URLs. The files are checked when they
/// are read (<c>TlsFiles</c>).</summary>
internal static class TlsValidator
{
    /// <exception cref="OptionsException">The settings cannot be combined, or would be less secure than they appear.</exception>
    public static void Check(NodeOptions options, List<string> warnings)
    {
        RequirePairs("", options.ClientTls);
        RequirePairs("peer-", options.PeerTls);
        CheckOwnCertificate(options);
        CheckClusterKey(options, warnings);
        CheckPort("", "listen-client-urls", options.ListenClientUrls, options.ClientTls, warnings);
        CheckPort("", "listen-client-http-urls", options.ListenClientHttpUrls, options.ClientTls, null);
        CheckPort("", "listen-metrics-urls", options.ListenMetricsUrls, options.ClientTls, null);
        CheckPort("peer-", "listen-peer-urls", options.ListenPeerUrls, options.PeerTls, warnings);
        if (options.TlsMaxVersion == TlsVersions.Tls12 && options.TlsMinVersion == TlsVersions.Tls13)
        {
            throw new OptionsException("--tls-min-version must not be higher than --tls-max-version");
        }

        if (options.TlsMinVersion == TlsVersions.Tls13 && OperatingSystem.IsMacOS())
        {
            warnings.Add("--tls-min-version=TLS1.3 makes every TLS connection fail on macOS, where .NET servers support only TLS 1.2");
        }

        if (options.CipherSuites.Count == 0)
        {
            return;
        }

        if (options.TlsMinVersion == TlsVersions.Tls13)
        {
            throw new OptionsException("--cipher-suites cannot be used with --tls-min-version=TLS1.3, whose suites are fixed");
        }

        if (OperatingSystem.IsWindows())
        {
            throw new OptionsException("--cipher-suites is not supported on Windows; use a group policy to set the suites of all programs");
        }
    }

    private static void CheckOwnCertificate(NodeOptions options)
    {
        var problem = options.ClientTls switch
        {
            { Store.Length: > 0, CertFile.Length: > 0 } =>
                "--cert-store and --cert-file cannot be used together",
            { Store.Length: 0, StoreIssuer.Length: > 0 } => "--cert-store-issuer needs --cert-store",
            { KeepsClusterKey: true, UsesClusterKey: false } => "--keep-cluster-key needs --cluster-key-file",
            { KeepsClusterKey: true } and ({ AutoTls: true } or { TrustedCaFile.Length: > 0 }) =>
                "--keep-cluster-key cannot be used with --trusted-ca-file or --auto-tls",
            _ => null,
        };
        if (problem is not null)
        {
            throw new OptionsException(problem);
        }
    }

    private static void CheckClusterKey(NodeOptions options, List<string> warnings)
    {
        var (clients, peers) = (options.ClientTls, options.PeerTls);
        if (options.ClusterKeyHosts.Count > 0 && !clients.UsesClusterKey && !peers.UsesClusterKey)
        {
            warnings.Add("--cluster-key-hosts has no effect, because no port uses --cluster-key-file");
        }

        var problem = options.ClusterKeyFile.Length == 0 ? null
            : !clients.IsAvailable ? "does not apply to a client port with certificate flags of its own: also set --cert-file and --key-file"
            : !peers.IsAvailable || !peers.DemandsCertificate
                ? "does not apply to a peer port with certificate flags of its own: set --peer-cert-file, --peer-key-file and --peer-trusted-ca-file"
            : !options.ListenPeerUrls.Any(url => url.IsSecure()) ? "needs https:// in --listen-peer-urls"
            : new[] { clients, peers }.Any(tls => tls is { UsesClusterKey: true, AllowedHostNames.Count: > 0 })
                ? "signs client certificates without hosts, so --client-cert-allowed-hostname or --peer-cert-allowed-hostname would reject them all"
            : null;
        if (problem is not null)
        {
            throw new OptionsException($"--cluster-key-file {problem}");
        }
    }

    private static void CheckPort(
        string prefix, string urlFlag, IReadOnlyList<Uri> urls, TlsOptions tls, List<string>? warnings)
    {
        var secure = urls.FirstOrDefault(url => url.IsSecure());
        if (secure is not null && !tls.IsAvailable)
        {
            throw new OptionsException(
                $"--{urlFlag} has {secure.OriginalString}: TLS needs --{prefix}cert-file and --{prefix}key-file, or --{prefix}auto-tls");
        }

        if (tls is { AutoTls: true, HasCertificate: true })
        {
            warnings?.Add($"--{prefix}auto-tls is ignored, because a certificate is specified");
        }

        var plain = urls.FirstOrDefault(url => !url.IsSecure());
        if (plain is not null && (tls.IsAvailable || tls.DemandsCertificate))
        {
            warnings?.Add($"--{urlFlag} has {plain.OriginalString}: certificates are neither presented nor required there");
        }
    }

    private static void RequirePairs(string prefix, TlsOptions tls)
    {
        RequirePair($"{prefix}cert-file", tls.CertFile, $"{prefix}key-file", tls.KeyFile);
        RequirePair($"{prefix}client-cert-file", tls.ClientCertFile, $"{prefix}client-key-file", tls.ClientKeyFile);
    }

    private static void RequirePair(string certificateFlag, string certificate, string keyFlag, string key)
    {
        // Earlier releases read PEM from a file of any name, so a key file is still allowed.
        if (certificate.Length > 0 != key.Length > 0 && !TlsOptions.IsPfx(certificate))
        {
            var (given, missing) = certificate.Length > 0 ? (certificateFlag, keyFlag) : (keyFlag, certificateFlag);
            var hint = key.Length > 0 ? "" : ", unless it is a PFX file whose name ends with .pfx or .p12";
            throw new OptionsException($"--{given} needs --{missing}{hint}");
        }
    }
}
