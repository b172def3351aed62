namespace Kv.PowerShell.Model;

/// <summary>The start files for one node of a cluster over several hosts.</summary>
public sealed class KvNodePlan
{
    internal KvNodePlan(string name, string hostName)
    {
        Name = name;
        HostName = hostName;
    }

    /// <summary>The name of the node.</summary>
    public string Name { get; }

    /// <summary>The host that the node runs on.</summary>
    public string HostName { get; }

    /// <summary>The URL at which clients will reach it.</summary>
    public string ClientUrl { get; internal init; } = string.Empty;

    /// <summary>The URL at which the other nodes will reach it.</summary>
    public string PeerUrl { get; internal init; } = string.Empty;

    /// <summary>The folder on the host for the node's Raft log and snapshots.</summary>
    public string DataDirectory { get; internal init; } = string.Empty;

    /// <summary>The command-line flags of the node.</summary>
    public string[] Arguments { get; internal init; } = [];

    /// <summary>The settings for Install-KvService: the machine's folder with TLS, and otherwise the environment file.</summary>
    public string ConfigurationPath { get; internal init; } = string.Empty;

    /// <summary>The certificate authority that clients must trust; empty without TLS.</summary>
    public string CACertificateFile { get; internal init; } = string.Empty;

    /// <summary>The file with the same settings as environment variables, for a service unit; empty with TLS.</summary>
    public string EnvironmentFile { get; internal init; } = string.Empty;

    /// <summary>The start script for sh; empty with TLS.</summary>
    public string ShellScript { get; internal init; } = string.Empty;

    /// <summary>The start script for PowerShell; empty with TLS.</summary>
    public string PowerShellScript { get; internal init; } = string.Empty;

    /// <summary>The name and the host.</summary>
    public override string ToString() => $"{Name} on {HostName}";
}
