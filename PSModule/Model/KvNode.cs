using System;

namespace Kv.PowerShell.Model;

/// <summary>A node of a local cluster, in its state when the object was created.</summary>
public sealed class KvNode : IEquatable<KvNode>
{
    internal KvNode(string name, string clusterName, string clusterPath)
    {
        Name = name;
        ClusterName = clusterName;
        ClusterPath = clusterPath;
    }

    /// <summary>The name of the node; unique in its cluster.</summary>
    public string Name { get; }

    /// <summary>The name of the cluster.</summary>
    public string ClusterName { get; }

    /// <summary>The folder of the cluster.</summary>
    public string ClusterPath { get; }

    /// <summary>The state of the process.</summary>
    public KvNodeState State { get; internal init; }

    /// <summary>The pid; null unless the node is running.</summary>
    public int? Pid { get; internal init; }

    /// <summary>The URL at which clients reach it.</summary>
    public string ClientUrl { get; internal init; } = string.Empty;

    /// <summary>The URL at which the other nodes reach it.</summary>
    public string PeerUrl { get; internal init; } = string.Empty;

    /// <summary>The folder with the node's Raft log and snapshots.</summary>
    public string DataDirectory { get; internal init; } = string.Empty;

    /// <summary>The file with the node's output.</summary>
    public string LogPath { get; internal init; } = string.Empty;

    /// <summary>The certificate authority of the node's certificate; null without TLS.</summary>
    public string? CACertificateFile { get; internal init; }

    /// <summary>The command-line flags of the node.</summary>
    public string[] Arguments { get; internal init; } = [];

    /// <summary>True if the name and the cluster folder are the same.</summary>
    /// <param name="other">The other node.</param>
    public bool Equals(KvNode? other) => other is not null
        && string.Equals(Name, other.Name, StringComparison.Ordinal)
        && string.Equals(ClusterPath, other.ClusterPath, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as KvNode);

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked((Name.GetHashCode() * 397) ^ ClusterPath.GetHashCode());

    /// <summary>The name.</summary>
    public override string ToString() => Name;
}

/// <summary>The state of a local node.</summary>
public enum KvNodeState
{
    /// <summary>The node has not been started, or was stopped by Stop-KvNode.</summary>
    Stopped,

    /// <summary>The process is running.</summary>
    Running,

    /// <summary>The process has exited without Stop-KvNode.</summary>
    Crashed,

    /// <summary>The node is no longer a member of its cluster. Remove-KvNode deletes it.</summary>
    Removed,
}
