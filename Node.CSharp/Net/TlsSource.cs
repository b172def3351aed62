using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Diagnostics;
using Kv.Node.Options;

namespace Kv.Node.Net;

/// <summary>Provides the TLS options of one port for each handshake, based on the current files. After a change, the next
/// handshake uses the new files. If they are invalid, the previous certificates remain in use.</summary>
internal sealed class TlsSource
{
    private const string PeerPort = "peer";

    private readonly TlsOptions _options;
    private readonly NodeOptions _node;
    private readonly TlsFiles _files;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly Lock _reading = new();
    private string _stamp;
    private string _lastProblem = "";
    private string _lastRenewalProblem = "";
    private volatile TlsMaterial _material;

    private TlsSource(string name, TlsOptions options, NodeOptions node, TlsFiles files, ILogger logger, TimeProvider clock)
    {
        (Name, _options, _node, _files, _logger, _clock) = (name, options, node, files, logger, clock);
        Connections = new TlsConnections(clock);
        _material = Sign(files.Read(out _stamp));
    }

    /// <summary><c>client</c> or <c>peer</c>.</summary>
    public string Name { get; }

    public TlsConnections Connections { get; }

    /// <summary>The current certificates and lists. Reads changed files, and renews the certificates of a cluster key.</summary>
    public TlsMaterial Current
    {
        get
        {
            Refresh();
            Renew();
            return _material;
        }
    }

    /// <summary>True if clients must connect from one of the hosts in their certificate.</summary>
    public bool ComparesClientAddress => _options is { DemandsCertificate: true, SkipClientSanVerification: false };

    /// <summary>TLS of the client port; null if no files are configured.</summary>
    /// <exception cref="OptionsException">A file cannot be used.</exception>
    public static TlsSource? OfClients(NodeOptions node, ILogger logger, TimeProvider? clock = null) =>
        Open(node, node.ClientTls, "", "client", node.ListenClientUrls.Concat(node.ListenClientHttpUrls).Concat(node.ListenMetricsUrls), logger, clock);

    /// <summary>TLS of the peer port; null if no files are configured.</summary>
    /// <exception cref="OptionsException">A file cannot be used.</exception>
    public static TlsSource? OfPeers(NodeOptions node, ILogger logger, TimeProvider? clock = null) =>
        Open(node, node.PeerTls, "peer-", PeerPort, node.ListenPeerUrls.Concat(node.InitialAdvertisePeerUrls), logger, clock);

    /// <summary>Returns the options for an incoming handshake.</summary>
    /// <param name="serverName">The name that the client has sent; empty if it sent none.</param>
    public SslServerAuthenticationOptions ForServer(EndPoint? remote, EndPoint? local, string serverName)
    {
        var material = Current;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = material.ServerFor(serverName, local),
            ClientCertificateRequired = _options.RequestsCertificate,
            // Accept verifies the chain. .NET builds one first, and would download issuers from any URL that a stranger's certificate names.
            CertificateChainPolicy = new X509ChainPolicy
            {
                DisableCertificateDownloads = true,
                RevocationMode = X509RevocationMode.NoCheck,
                TrustMode = X509ChainTrustMode.CustomRootTrust,
            },
            // A resumed session keeps its certificate, which locks a client out after a renewal.
            AllowTlsResume = !_options.RequestsCertificate,
            EnabledSslProtocols = TlsVersions.Allowed(_node),
            CipherSuitesPolicy = CipherSuites.PolicyOf(_node.CipherSuites),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) => Accept(
                certificate, chain, CertificateValidator.ClientUsage, material, isNamed: true, remote?.ToString() ?? "?"),
        };
    }

    /// <summary>Returns the options for a handshake with another member.</summary>
    /// <param name="refused">Called with the reason if the member's certificate is rejected.</param>
    public SslClientAuthenticationOptions ForClient(string host, Action<string>? refused = null)
    {
        var material = Current;
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            ClientCertificateContext = material.Client,
            EnabledSslProtocols = TlsVersions.Allowed(_node),
            CipherSuitesPolicy = CipherSuites.PolicyOf(_node.CipherSuites),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) => Accept(
                certificate, chain, CertificateValidator.ServerUsage, material,
                // Every holder of a cluster key can sign any name, so comparing names would only reject aliases.
                isNamed: _options.UsesClusterKey || (errors & SslPolicyErrors.RemoteCertificateNameMismatch) == 0, host, refused),
        };
    }

    /// <summary>Returns whether one of this port's own authorities has issued a server's certificate, and
    /// the port's rules allow it. The caller compares the host name.</summary>
    public bool Trusts(X509Certificate? certificate, X509Chain? chain) =>
        Current is { Authorities: not null } material
        && certificate is X509Certificate2 shown
        && CertificateValidator.FindProblem(
            shown, chain?.ChainPolicy.ExtraStore ?? [], CertificateValidator.ServerUsage, material,
            _options) is null;

    private static TlsSource? Open(
        NodeOptions node, TlsOptions options, string prefix, string name, IEnumerable<Uri> urls, ILogger logger, TimeProvider? clock)
    {
        options = options with { AutoTls = options.AutoTls && !options.HasCertificate };
        if (options.AutoTls)
        {
            var (certificate, key) = SelfSignedCertificate.Ensure(
                Path.Combine(node.DataDir, "fixtures", name), urls.Where(url => !url.IsSocket()).Select(url => url.DnsSafeHost).Append("localhost"),
                node.SelfSignedCertValidity, DateTimeOffset.UtcNow);
            options = options with { CertFile = certificate, KeyFile = key };
        }

        clock ??= TimeProvider.System;
        var store = options.Store.Length > 0 ? new CertificateStore(options, HostOf(node), clock) : null;
        return options.IsAvailable || options.TrustedCaFile.Length > 0 || options.ClientCertFile.Length > 0 || options.CrlFile.Length > 0
            ? new TlsSource(name, options, node, new TlsFiles(options, prefix, store), logger, clock)
            : null;
    }

    private static string HostOf(NodeOptions node) =>
        node.AdvertiseClientUrls.Where(url => !url.IsSocket()).OrderBy(url => !url.IsSecure())
            .Select(url => url.IdnHost).FirstOrDefault("localhost");

    private void Refresh()
    {
        if (_files.Stamp() == Volatile.Read(ref _stamp))
        {
            return;
        }

        lock (_reading)
        {
            if (_files.Stamp() == _stamp)
            {
                return;
            }

            try
            {
                _material = Sign(_files.Read(out var stamp));
                Volatile.Write(ref _stamp, stamp);
                _lastProblem = "";
                _logger.TlsFilesReloaded();
            }
            catch (OptionsException problem)
            {
                // Usually the files are just being replaced. The next handshake tries again.
                if (problem.Message != _lastProblem)
                {
                    _lastProblem = problem.Message;
                    _logger.TlsFilesUnusable(problem.Message);
                }
            }
        }
    }

    /// <summary>Signs with the key in memory, so that it also works while the file is missing or damaged.</summary>
    private void Renew()
    {
        if (!NodeCertificates.AreDue(_material, _clock.GetUtcNow()))
        {
            return;
        }

        lock (_reading)
        {
            try
            {
                _material = NodeCertificates.AreDue(_material, _clock.GetUtcNow()) ? Sign(_material) : _material;
                _lastRenewalProblem = "";
            }
            catch (OptionsException problem)
            {
                if (problem.Message != _lastRenewalProblem)
                {
                    _lastRenewalProblem = problem.Message;
                    _logger.TlsRenewalFailed(Name, problem.Message);
                }
            }
        }
    }

    private TlsMaterial Sign(TlsMaterial material)
    {
        if (material.Key is { } key)
        {
            material = NodeCertificates.Sign(material, _node, Name == PeerPort, _clock.GetUtcNow());
            var term = CertificateTerm.Of("server", material.KeyServer!.TargetCertificate);
            _logger.TlsSigned(Name, string.Join(", ", key.Pairs.Select(pair => pair.Name)), term.ShownEnd);
        }

        return material;
    }

    private bool Accept(
        X509Certificate? certificate, X509Chain? chain, System.Security.Cryptography.Oid usage, TlsMaterial material,
        bool isNamed, string remote, Action<string>? refused = null)
    {
        if (usage == CertificateValidator.ClientUsage && !(certificate is null ? _options.DemandsCertificate : _options.RequestsCertificate))
        {
            return true;
        }

        // Self-signed certificates cannot be verified.
        if (usage == CertificateValidator.ServerUsage && _options.AutoTls && material.Authorities is null)
        {
            return certificate is not null;
        }

        var refusal = certificate is not X509Certificate2 shown ? "it sent no certificate"
            : !isNamed ? $"its certificate is not for {remote}"
            : CertificateValidator.FindProblem(shown, chain?.ChainPolicy.ExtraStore ?? [], usage, material, _options);
        if (refusal is not null)
        {
            _logger.TlsRefused(remote, refusal);
            refused?.Invoke(_options.UsesClusterKey ? $"{refusal} (does it have another cluster key?)" : refusal);
        }

        return refusal is null;
    }
}

/// <summary>TLS of both ports. It is opened first, so that an invalid file is reported before anything else happens.</summary>
/// <param name="Clients">Null if the client port has no TLS.</param>
/// <param name="Peers">Null if the peer port has no TLS.</param>
internal sealed record NodeTls(TlsSource? Clients, TlsSource? Peers)
{
    public static NodeTls None { get; } = new(null, null);

    public TlsSource[] Ports => [.. new[] { Clients, Peers }.OfType<TlsSource>()];

    /// <summary>Reads the configured files, and creates self-signed certificates if required.</summary>
    /// <exception cref="OptionsException">A file cannot be used.</exception>
    public static NodeTls Open(NodeOptions options, ILogger logger) =>
        new(TlsSource.OfClients(options, logger), TlsSource.OfPeers(options, logger));

    /// <summary>True if the node does not need .NET to load the system's authorities, because it has its own
    /// authorities for members and clients, and connects to no other service. Rare cases, such as an etcd
    /// member's client port, use <see cref="HiddenAuthorities"/>.</summary>
    /// <param name="hasData">A node that waits to join may be told to restore from a bucket.</param>
    public static bool CanHideSystemAuthorities(NodeOptions options, bool hasData) =>
        (options.ClientTls.HasAuthorities
            || options.ClientTls is { IsAvailable: true, ClientCertAuth: false })
        && options.PeerTls.HasAuthorities
        && options is { IdentityFile: "", EnableDistributedTracing: false, Discovery.IsConfigured: false }
        && !options.Backup.Earlier.Append(options.Backup.To)
            .Any(destination => destination.Contains("://", StringComparison.Ordinal))
        && (hasData || !options.Joins);

    /// <summary>Returns a warning for each setting that lets others act as members.</summary>
    public IEnumerable<string> FindRisks(NodeOptions options) =>
        new[] { SharedAuthority.AdmitsClients(options, this) ? SharedAuthority.Warning : null, ClusterKey.FindExposure(options.ClusterKeyFile) }
            .OfType<string>();
}
