using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Kv.Node.Platform;

namespace Kv.Node.Options;

/// <summary>The defaults and requirements that come with --join.</summary>
internal static class JoinSettings
{
    /// <summary>A member that adopts --join may keep these settings. After a loss of data, they could create a second cluster.</summary>
    private static readonly string[] Ignored =
    [
        "initial-cluster", "initial-cluster-state", "initial-cluster-token", "discovery", "discovery-endpoints", "discovery-token", "discovery-srv",
    ];

    /// <summary>Derives the settings that were not given.</summary>
    /// <exception cref="OptionsException">The host is invalid.</exception>
    public static NodeOptions Complete(NodeOptions options, IReadOnlySet<string> given, List<string> warnings)
    {
        if (!options.Joins)
        {
            // Applications often set ETCD_HOST for their own use. It must not change the name, and with it the data directory.
            warnings.AddRange(options.Host.Length > 0 ? ["--host has no effect without --join"] : []);
            return options;
        }

        warnings.AddRange(Ignored.Where(given.Contains).Select(flag => $"--{flag} is ignored because of --join"));
        var isDerived = options.Host.Length == 0 && !given.Contains("initial-advertise-peer-urls");
        var stored = isDerived ? FindStored(options, given) : null;
        var host = stored?.Host ?? OwnHost(options, given);
        var name = given.Contains("name") ? options.Name : stored?.Name ?? HostList.NameOf(host);
        var data = options.DataDir.Length > 0 ? options.DataDir : name + ".kv";
        var movedTo = stored is null ? [] : CompareStored(options.Join, host, data, warnings);
        var clientScheme = options.ClusterKeyFile.Length > 0 || options.ClientTls.IsAvailable ? "https" : "http";
        var peers = UrlsOf(
            host, "https", host.Port, Given("listen-peer-urls", options.ListenPeerUrls), Given("initial-advertise-peer-urls", options.InitialAdvertisePeerUrls));
        var clients = UrlsOf(
            host, clientScheme, host.Port - 1, Given("listen-client-urls", options.ListenClientUrls), Given("advertise-client-urls", options.AdvertiseClientUrls));
        return options with
        {
            Name = name,
            DerivedHost = isDerived ? host : null,
            ClusterKeyHosts = options.ClusterKeyFile.Length > 0 ? [.. options.ClusterKeyHosts, .. movedTo.Select(listed => listed.IdnHost)] : options.ClusterKeyHosts,
            ListenPeerUrls = peers.Listen,
            InitialAdvertisePeerUrls = peers.Advertise,
            ListenClientUrls = clients.Listen,
            AdvertiseClientUrls = clients.Advertise,
            InitialCluster = [],
            JoinsExistingCluster = false,
            Discovery = new(),
            // A cluster that forms by joining needs no registry.
            DiscoveryService = options.DiscoveryService && given.Contains("discovery-service"),
            QuotaAutoClear = options.QuotaAutoClear || !given.Contains("quota-auto-clear"),
            AutoCompaction = given.Contains("auto-compaction-retention") || options.AutoCompaction.Mode != AutoCompactionOptions.Periodic
                ? options.AutoCompaction
                : options.AutoCompaction with { Retention = AutoCompactionOptions.Auto },
        };

        IReadOnlyList<Uri>? Given(string flag, IReadOnlyList<Uri> urls) => given.Contains(flag) ? urls : null;
    }

    /// <summary>Whoever may use the peer port can join and read all data, so the system's authorities are not enough.</summary>
    /// <exception cref="OptionsException">The peer port does not authenticate its callers.</exception>
    public static void RequirePeerCertificates(NodeOptions options)
    {
        if (!options.Joins)
        {
            return;
        }

        if (options.PeerTls is not ({ UsesClusterKey: true } or { HasCertificate: true, TrustedCaFile.Length: > 0 }))
        {
            throw new OptionsException(
                "--join needs peer certificates: use --cluster-key-file, or --peer-cert-file, --peer-key-file and --peer-trusted-ca-file");
        }

        if (options.ListenPeerUrls.Concat(options.InitialAdvertisePeerUrls).FirstOrDefault(url => !url.IsSecure()) is { } plain)
        {
            throw new OptionsException($"--join needs TLS on all peer URLs, but one is {plain.OriginalString}");
        }
    }

    /// <summary>Reports a list that contradicts the stored host. A member need not be listed
    /// itself.</summary>
    /// <returns>The other hosts under which the list has this machine.</returns>
    /// <exception cref="OptionsException">None of the hosts could reach the stored one.</exception>
    private static Uri[] CompareStored(
        IReadOnlyList<Uri> listed, Uri stored, string data, List<string> warnings)
    {
        var shown = HostList.Show(stored);
        if (stored.IsLoopback && !listed.Any(host => host.IsLoopback))
        {
            throw new OptionsException(
                $"{data} has a cluster on {shown}, which other machines cannot reach: to start without its "
                + $"data, move it away or set another --data-dir; to continue with it, use --join {shown}");
        }

        Uri[] others = listed.Contains(stored) ? [] : [.. listed.Where(IsThisMachine)];
        foreach (var other in others)
        {
            warnings.Add(
                $"this member keeps its stored host {shown}, although --join lists this machine as "
                + $"{HostList.Show(other)}: if it has moved, set --host and run \"kvctl member update\"; to "
                + $"start without its data, move {data} away; otherwise list it as {shown}");
        }

        return others;
    }

    private static StoredHost? FindStored(NodeOptions options, IReadOnlySet<string> given)
    {
        var disk = new PhysicalDisk();
        if (options.DataDir.Length > 0 || given.Contains("name"))
        {
            return StoredHost.Read(disk, options.DataDir.Length > 0 ? options.DataDir : options.Name + ".kv");
        }

        var derived = OwnHost(options, given);
        return StoredHost.Read(disk, HostList.NameOf(derived) + ".kv")
            ?? StoredHost.Find(disk, derived, options.Join);
    }

    private static Uri OwnHost(NodeOptions options, IReadOnlySet<string> given)
    {
        try
        {
            return options.Host.Length > 0 ? HostList.ParseOne(options.Host)
                : given.Contains("initial-advertise-peer-urls") && options.InitialAdvertisePeerUrls.FirstOrDefault(url => url.Port > 1 && !url.IsSocket()) is { } own ? own
                : options.Join.Where(IsThisMachine).ToArray() switch
                {
                    [] => HostList.ParseOne(Dns.GetHostName()),
                    [var listed] => listed,
                    _ => throw new OptionsException("several hosts in --join are this machine: choose one with --host"),
                };
        }
        catch (FormatException problem)
        {
            throw new OptionsException($"invalid value for --host: {problem.Message}");
        }
        catch (NetworkInformationException problem)
        {
            throw new OptionsException($"--host is required, because the addresses of this machine cannot be read: {problem.Message}");
        }
    }

    /// <summary>Uses no DNS, whose failures would change the member's name.</summary>
    private static bool IsThisMachine(Uri host) => host.IsLoopback || (IPAddress.TryParse(host.DnsSafeHost, out var address)
        ? IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Any(own => own.Address.Equals(address))
        : host.Host.Split('.')[0].Equals(Dns.GetHostName().Split('.')[0], StringComparison.OrdinalIgnoreCase));

    /// <summary>If only one list is given, the other gets its scheme and port.</summary>
    private static (IReadOnlyList<Uri> Listen, IReadOnlyList<Uri> Advertise) UrlsOf(
        Uri host, string scheme, int port, IReadOnlyList<Uri>? listen, IReadOnlyList<Uri>? advertise)
    {
        if ((listen ?? advertise)?.FirstOrDefault(url => !url.IsSocket()) is { } model)
        {
            (scheme, port) = (model.Scheme, model.Port);
        }

        var address = host.IsLoopback ? host.Host : Socket.OSSupportsIPv6 ? "[::]" : "0.0.0.0";
        return (listen ?? [new($"{scheme}://{address}:{port}")], advertise ?? [new($"{scheme}://{host.Host}:{port}")]);
    }
}
