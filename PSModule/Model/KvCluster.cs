using System.Management.Automation;

namespace Kv.PowerShell.Model;

/// <summary>A cluster that runs as services on other machines. Pipe it to Connect-KvCluster.</summary>
public sealed class KvCluster
{
    internal KvCluster(string name, string[] endpoint, string authorityFile)
    {
        Name = name;
        Endpoint = endpoint;
        CACertificateFile = authorityFile;
    }

    /// <summary>The name of the cluster.</summary>
    public string Name { get; }

    /// <summary>The client URLs of the voters.</summary>
    public string[] Endpoint { get; }

    /// <summary>The file on this computer with the certificate authority that clients must trust.</summary>
    public string CACertificateFile { get; }

    /// <summary>The credential that was passed to Install-KvCluster; null after an update.</summary>
    public PSCredential? RootCredential { get; internal set; }

    /// <summary>The machines that the command changed; after an update, in the order of their restarts.</summary>
    public string[] Changed { get; internal init; } = [];

    /// <summary>The snapshot that Update-KvCluster saved, or null. It is MACHINE:PATH, unless -SnapshotPath
    /// has selected a file on this computer.</summary>
    public string? SnapshotPath { get; internal set; }

    /// <summary>The name.</summary>
    public override string ToString() => Name;
}
