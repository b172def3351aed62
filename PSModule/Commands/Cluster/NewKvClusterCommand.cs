using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Creates the files of a new cluster, with all nodes on this machine or one node on each of several hosts. Start-KvNode
/// or the generated scripts start the nodes.</summary>
[Cmdlet(VerbsCommon.New, "KvCluster", SupportsShouldProcess = true, DefaultParameterSetName = Local)]
[OutputType(typeof(KvNode), ParameterSetName = [Local])]
[OutputType(typeof(KvNodePlan), ParameterSetName = [Hosts])]
public sealed class NewKvClusterCommand : NodeProgramCommandBase
{
    private const string Local = "Local";
    private const string Hosts = "Hosts";

    private readonly List<string> _hosts = [];

    /// <summary>The number of nodes on this machine.</summary>
    [Parameter(ParameterSetName = Local, ValueFromPipelineByPropertyName = true)]
    [Within(1, 9)]
    public int Count { get; set; } = 3;

    /// <summary>The host names. Each host gets one node.</summary>
    [Parameter(ParameterSetName = Hosts, Mandatory = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    public string[]? HostName { get; set; }

    /// <summary>The name of the cluster. By default, the next free name.</summary>
    [Parameter(Position = 0, ValueFromPipelineByPropertyName = true)]
    [PlainName]
    public string? Name { get; set; }

    /// <summary>The folder of the cluster. By default, a folder with the cluster's name where local clusters are
    /// stored.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    public string? Path { get; set; }

    /// <summary>The URL of a discovery token, such as from New-KvDiscoveryToken. The nodes use it to find each other and nodes on
    /// other machines.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [Alias("Url")]
    [NotEmpty]
    public string? Discovery { get; set; }

    /// <summary>Backs up the cluster continuously to this directory, or to s3://bucket/prefix.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    public string? BackupTo { get; set; }

    /// <summary>Uses TLS on the client and peer ports, with certificates from a new certificate authority for this
    /// cluster. With -HostName, writes one folder for each machine, with a cluster key.</summary>
    [Parameter]
    public SwitchParameter Tls { get; set; }

    /// <summary>The client port on every host.</summary>
    [Parameter(ParameterSetName = Hosts)]
    [Within(1, 65535)]
    public int ClientPort { get; set; } = 2379;

    /// <summary>The peer port on every host.</summary>
    [Parameter(ParameterSetName = Hosts)]
    [Within(1, 65535)]
    public int PeerPort { get; set; } = 2380;

    /// <summary>The data directory on every host.</summary>
    [Parameter(ParameterSetName = Hosts)]
    [NotEmpty]
    public string? DataDirectory { get; set; }

    private protected override void ProcessItem()
    {
        if (ParameterSetName == Hosts)
        {
            // All piped hosts form one cluster.
            _hosts.AddRange(HostName!);
        }
        else
        {
            Create(Count, (folder, name) => CreateLocal(folder, name));
        }
    }

    private protected override void EndCommand()
    {
        var hosts = _hosts.Distinct(StringComparer.OrdinalIgnoreCase).ToList();
        if (hosts.Count > 0 && Tls)
        {
            Try(Name ?? Path, () => CreateMachines([.. hosts.Select(host => JoinHost.Parse(host, PeerPort)).GroupBy(static h => h.Name).Select(static g => g.First())]));
        }
        else if (hosts.Count > 0)
        {
            Create(hosts.Count, (folder, name) =>
                WriteObject(new HostPlan(folder, name, ClientPort, PeerPort, DataDirectory, Discovery, BackupTo).Write(hosts), true));
        }
    }

    private void CreateMachines(List<JoinHost> hosts)
    {
        if (Discovery is not null)
        {
            throw new KvNodeException(
                KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, "With -HostName and -Tls, the nodes join each other directly. Omit -Discovery.");
        }

        Create(hosts.Count, (folder, name) =>
        {
            var machines = new MachineFolders(PrivateFolder.Create(folder), name, ClientPort, DataDirectory, BackupTo);
            RunProgram("Creating the cluster key", KvErrorId.CertificateNotMade, ["cluster-key", machines.KeyFile]);
            WriteObject(machines.Write(hosts), true);
        });
    }

    private void CreateLocal(string folder, string name)
    {
        Directory.CreateDirectory(folder);
        if (Tls)
        {
            Wait(new LocalCertificates(folder).MakeAsync(Program, name, Stop));
        }

        var cluster = LocalCluster.Create(folder, name, Count, Discovery, Tls, BackupTo is null ? null : BackupAddress(BackupTo));
        Session.RememberFolder(folder);
        WriteObject(cluster.Nodes(), true);
    }

    private void Create(int count, Action<string, string> create) => TryFiles(Name ?? Path, KvErrorId.ClusterFileFailed, () =>
    {
        var name = Name ?? (Path is null ? ClusterStore.NewName() : "local");
        var folder = Path is null
            ? System.IO.Path.Combine(ClusterStore.Home(), name)
            : FullPath(Path);
        Check(folder, count);
        if (ShouldProcess(folder, FormattableString.Invariant($"Create cluster '{name}' of {count} nodes")))
        {
            create(folder, name);
        }
    });

    private void Check(string folder, int count)
    {
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
        {
            throw new KvNodeException(KvErrorId.ClusterExists, ErrorCategory.ResourceExists, $"The folder '{folder}' is not empty.")
            {
                RecommendedAction = "Choose another -Name or -Path, or start the existing nodes (Get-KvNode).",
            };
        }

        if (count % 2 == 0)
        {
            WriteWarning(FormattableString.Invariant(
                $"A cluster of {count} tolerates no more failures than one of {count - 1}; use an odd number."));
        }
    }
}
