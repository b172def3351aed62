// cluster.json in a cluster's folder. It contains what later sessions need to find and start the nodes.

using System;
using System.Collections.Generic;
using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Kv.PowerShell.Local;

internal sealed class ClusterFile
{
    public const string FileName = "cluster.json";
    private const int CurrentVersion = 1;

    private static readonly JsonSerializerSettings Format = new()
    {
        ContractResolver = new DefaultContractResolver { NamingStrategy = new CamelCaseNamingStrategy() },
        DefaultValueHandling = DefaultValueHandling.Ignore,
        Formatting = Formatting.Indented,
    };

    public int Version { get; set; } = CurrentVersion;

    public string Name { get; set; } = string.Empty;

    public string Token { get; set; } = string.Empty;

    /// <summary>The URL of the discovery token; null for none.</summary>
    public string? Discovery { get; set; }

    /// <summary>The destination of the cluster's backups; null for none.</summary>
    public string? BackupTo { get; set; }

    /// <summary>Whether the client and peer ports use TLS, with the certificates of <see cref="LocalCertificates"/>.</summary>
    public bool Tls { get; set; }

    /// <summary>The initial nodes as name=peer-url, once a node has been deleted. The cluster's id depends on them.</summary>
    public string? InitialCluster { get; set; }

    /// <summary>The history to keep. Clusters from before 0.5.0 have no value, and keep all.</summary>
    [JsonProperty("autoCompactionRetention")]
    public string? Retention { get; set; }

    /// <summary>The ids that the cluster had before restores, oldest first; null for none.</summary>
    public string[]? ReplacesClusters { get; set; }

    /// <summary>The destinations of the backups before restores, oldest first; null for none.</summary>
    public string[]? EarlierBackups { get; set; }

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
        AtomicFile.Write(Path.Combine(folder, FileName), JsonConvert.SerializeObject(this, Format) + "\n");

    private static KvNodeException Invalid(string path, string reason, Exception? inner) =>
        new(KvErrorId.ClusterFileInvalid, ErrorCategory.InvalidData, $"'{path}' cannot be used: {reason}", inner);
}

/// <summary>One node in cluster.json.</summary>
internal sealed class ClusterFileNode
{
    public string Name { get; set; } = string.Empty;

    public string ClientUrl { get; set; } = string.Empty;

    public string PeerUrl { get; set; } = string.Empty;

    /// <summary>For a node that was added later: the members at that time, including itself, as name=peer-url. Null for the
    /// initial nodes.</summary>
    public string? Joins { get; set; }
}
