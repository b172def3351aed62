// cluster.json in a cluster's folder. It contains what later sessions need to find and start the nodes.

using System;
using System.Collections.Generic;
using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;

namespace Kv.PowerShell.Local;

internal sealed class ClusterFile
{
    public const string FileName = "cluster.json";
    private const int CurrentVersion = 1;

    [JsonProperty("version")]
    public int Version { get; set; } = CurrentVersion;

    [JsonProperty("name")]
    public string Name { get; set; } = string.Empty;

    [JsonProperty("token")]
    public string Token { get; set; } = string.Empty;

    /// <summary>The URL of the discovery token; empty for none.</summary>
    [JsonProperty("discovery", DefaultValueHandling = DefaultValueHandling.Ignore)]
    [System.ComponentModel.DefaultValue("")]
    public string Discovery { get; set; } = string.Empty;

    /// <summary>The destination of the cluster's backups; empty for none.</summary>
    [JsonProperty("backupTo", DefaultValueHandling = DefaultValueHandling.Ignore)]
    [System.ComponentModel.DefaultValue("")]
    public string BackupTo { get; set; } = string.Empty;

    /// <summary>Whether the client and peer ports use TLS, with the certificates of <see cref="LocalCertificates"/>.</summary>
    [JsonProperty("tls", DefaultValueHandling = DefaultValueHandling.Ignore)]
    public bool Tls { get; set; }

    /// <summary>The initial nodes as name=peer-url, once a node has been deleted. The cluster's id depends on them.</summary>
    [JsonProperty("initialCluster", DefaultValueHandling = DefaultValueHandling.Ignore)]
    public string? InitialCluster { get; set; }

    /// <summary>The history to keep. Clusters from before 0.5.0 have no value, and keep all.</summary>
    [JsonProperty("autoCompactionRetention", DefaultValueHandling = DefaultValueHandling.Ignore)]
    public string? Retention { get; set; }

    /// <summary>The ids that the cluster had before restores, oldest first; null for none.</summary>
    [JsonProperty("replacesClusters", DefaultValueHandling = DefaultValueHandling.Ignore)]
    public string[]? ReplacesClusters { get; set; }

    [JsonProperty("nodes")]
    public List<ClusterFileNode> Nodes { get; set; } = [];

    /// <exception cref="KvNodeException">The file is damaged or has an unknown version.</exception>
    public static ClusterFile Read(string folder)
    {
        var path = Path.Combine(folder, FileName);
        try
        {
            var file = JsonConvert.DeserializeObject<ClusterFile>(File.ReadAllText(path));
            return file is { Version: CurrentVersion, Name.Length: > 0 }
                ? file
                : throw Invalid(path, "this module does not support its version", null);
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            throw Invalid(path, exception.Message, exception);
        }
    }

    /// <summary>Writes the file atomically.</summary>
    public void Write(string folder) =>
        AtomicFile.Write(Path.Combine(folder, FileName), JsonConvert.SerializeObject(this, Formatting.Indented) + "\n");

    private static KvNodeException Invalid(string path, string reason, Exception? inner) =>
        new(KvErrorId.ClusterFileInvalid, ErrorCategory.InvalidData, $"'{path}' cannot be used: {reason}", inner);
}

/// <summary>One node in cluster.json.</summary>
internal sealed class ClusterFileNode
{
    [JsonProperty("name")]
    public string Name { get; set; } = string.Empty;

    [JsonProperty("clientUrl")]
    public string ClientUrl { get; set; } = string.Empty;

    [JsonProperty("peerUrl")]
    public string PeerUrl { get; set; } = string.Empty;

    /// <summary>For a node that was added later: the members at that time, including itself, as name=peer-url. Null for the
    /// initial nodes.</summary>
    [JsonProperty("joins", DefaultValueHandling = DefaultValueHandling.Ignore)]
    public string? Joins { get; set; }
}
