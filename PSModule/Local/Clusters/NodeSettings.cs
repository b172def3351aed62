// The settings of one node as flags and as environment variables, generated from the same table.

using System;
using System.Collections.Generic;
using System.Linq;

namespace Kv.PowerShell.Local;

internal sealed class NodeSettings
{
    /// <summary>The history that a new cluster keeps, as with --join.</summary>
    public const string NewRetention = "auto";

    private const string True = "true";

    public string Name { get; init; } = string.Empty;

    public string DataDirectory { get; init; } = string.Empty;

    public string ListenClientUrl { get; init; } = string.Empty;

    public string AdvertiseClientUrl { get; init; } = string.Empty;

    public string ListenPeerUrl { get; init; } = string.Empty;

    public string AdvertisePeerUrl { get; init; } = string.Empty;

    /// <summary>name=peer-url of every node, comma-separated.</summary>
    public string InitialCluster { get; init; } = string.Empty;

    /// <summary>Whether the node joins an existing cluster, which already has it as a member.</summary>
    public bool Joins { get; init; }

    public string Token { get; init; } = string.Empty;

    /// <summary>The URL of a discovery token, which replaces the initial cluster; empty for none.</summary>
    public string Discovery { get; init; } = string.Empty;

    /// <summary>The destination of the cluster's backups; empty for none.</summary>
    public string BackupTo { get; init; } = string.Empty;

    /// <summary>The ids that the cluster had before restores, oldest first.</summary>
    public string[] ReplacesClusters { get; init; } = [];

    /// <summary>The history to keep; null for all.</summary>
    public string? Retention { get; init; }

    /// <summary>The certificates for the client and peer ports; null for none.</summary>
    public LocalCertificates? Certificates { get; init; }

    /// <summary>Appends the caller's arguments. If those or the environment configure compaction, the
    /// cluster's defaults for it are left out, because kvnode would refuse the combination.</summary>
    public static IEnumerable<string> Combine(IEnumerable<string> own, IEnumerable<string> extra)
    {
        string[] variables =
            ["ETCD_AUTO_COMPACTION_MODE", "ETCD_AUTO_COMPACTION_RETENTION", "ETCD_QUOTA_AUTO_CLEAR"];
        var isConfigured = extra.Any(static word => word.Contains("-auto-compaction-"))
            || variables.Any(static name => Environment.GetEnvironmentVariable(name) is { Length: > 0 });
        // The defaults come last.
        return own.TakeWhile(word => !(isConfigured && word == "--auto-compaction-retention")).Concat(extra);
    }

    public string[] Arguments() =>
    [
        .. Pairs().SelectMany(static p => p.Value == True ? new[] { "--" + p.Key } : ["--" + p.Key, p.Value]),
    ];

    public IEnumerable<string> EnvironmentLines() => Pairs()
        .Select(static p => $"ETCD_{p.Key.ToUpperInvariant().Replace('-', '_')}={p.Value}");

    private IEnumerable<KeyValuePair<string, string>> Pairs() =>
    [
        new("name", Name),
        new("data-dir", DataDirectory),
        new("listen-client-urls", ListenClientUrl),
        new("advertise-client-urls", AdvertiseClientUrl),
        new("listen-peer-urls", ListenPeerUrl),
        new("initial-advertise-peer-urls", AdvertisePeerUrl),
        .. Cluster(),
        .. Predecessors(),
        .. Backup(),
        .. Tls(),
        .. Compaction(),
    ];

    private IEnumerable<KeyValuePair<string, string>> Cluster() => Discovery.Length > 0 && !Joins
        ? [new("discovery", Discovery)]
        :
        [
            new("initial-cluster", InitialCluster),
            new("initial-cluster-state", Joins ? "existing" : "new"),
            new("initial-cluster-token", Token),
        ];

    private IEnumerable<KeyValuePair<string, string>> Predecessors() =>
        ReplacesClusters.Length > 0 ? [new("replaces-clusters", string.Join(",", ReplacesClusters))] : [];

    private IEnumerable<KeyValuePair<string, string>> Backup() => BackupTo.Length > 0 ? [new("backup-to", BackupTo)] : [];

    private IEnumerable<KeyValuePair<string, string>> Compaction() =>
        Retention is null ? [] : [new("auto-compaction-retention", Retention), new("quota-auto-clear", True)];

    /// <summary>Only peers need a certificate. Clients such as etcdctl need only the certificate authority.</summary>
    private IEnumerable<KeyValuePair<string, string>> Tls() => Certificates is null
        ? []
        :
        [
            new("cert-file", Certificates.NodeFile),
            new("key-file", Certificates.NodeKeyFile),
            new("peer-cert-file", Certificates.PeerFile),
            new("peer-key-file", Certificates.PeerKeyFile),
            new("peer-trusted-ca-file", Certificates.PeerAuthorityFile),
            new("peer-client-cert-auth", True),
        ];
}
