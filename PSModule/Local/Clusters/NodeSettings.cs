// The settings of one node as flags and as environment variables, generated from the same table.

using System;
using System.Collections.Generic;
using System.Linq;
using Kv.Common.Options;

namespace Kv.PowerShell.Local;

internal sealed record NodeSettings(string Name, string DataDirectory, string ClientUrl, string PeerUrl)
{
    /// <summary>The history that a new cluster keeps, as with --join.</summary>
    public const string NewRetention = "auto";

    /// <summary>The URLs to listen at, if they differ from the advertised ones.</summary>
    public (string Client, string Peer)? ListenUrls { get; init; }

    /// <summary>name=peer-url of every node, comma-separated.</summary>
    public string InitialCluster { get; init; } = string.Empty;

    /// <summary>Whether the node joins an existing cluster, which already has it as a member.</summary>
    public bool Joins { get; init; }

    public string Token { get; init; } = string.Empty;

    /// <summary>The URL of a discovery token, which replaces the initial cluster; null for none.</summary>
    public string? Discovery { get; init; }

    /// <summary>The destination of the cluster's backups; null for none.</summary>
    public string? BackupTo { get; init; }

    public string[]? EarlierBackups { get; init; }

    /// <summary>The ids that the cluster had before restores, oldest first; null for none.</summary>
    public string[]? ReplacesClusters { get; init; }

    public bool HasAuditLog { get; init; }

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

    public FlagList Flags() => new(
    [
        ("name", Name),
        ("data-dir", DataDirectory),
        ("listen-client-urls", ListenUrls?.Client ?? ClientUrl),
        ("advertise-client-urls", ClientUrl),
        ("listen-peer-urls", ListenUrls?.Peer ?? PeerUrl),
        ("initial-advertise-peer-urls", PeerUrl),
        .. Cluster(),
        ("replaces-clusters", ReplacesClusters),
        ("backup-to", BackupTo),
        (BackupList.Setting, EarlierBackups is null ? null : BackupList.Format(EarlierBackups)),
        .. AuditSettings.For().Select(one => (one.Name, HasAuditLog ? (object?)one.Value : null)),
        ("cert-file", Certificates?.NodeFile),
        ("key-file", Certificates?.NodeKeyFile),
        ("peer-cert-file", Certificates?.PeerFile),
        ("peer-key-file", Certificates?.PeerKeyFile),
        ("peer-trusted-ca-file", Certificates?.PeerAuthorityFile),
        // Only peers need a certificate. Clients such as etcdctl need only the certificate authority.
        ("peer-client-cert-auth", Certificates is not null),
        ("auto-compaction-retention", Retention),
        ("quota-auto-clear", Retention is not null),
    ]);

    private (string, object?)[] Cluster() => !string.IsNullOrEmpty(Discovery) && !Joins
        ? [("discovery", Discovery)]
        : [
            ("initial-cluster", InitialCluster),
            ("initial-cluster-state", Joins ? "existing" : "new"),
            ("initial-cluster-token", Token),
        ];
}
