// A cluster in a local folder: cluster.json, and for every node a data directory, a log and a process record.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal sealed class LocalCluster(string folder, ClusterFile file)
{
    public string Folder => folder;

    public string Name => file.Name;

    public LocalAccess Access =>
        new([.. Nodes().Where(static n => n.State != KvNodeState.Removed).Select(static n => n.ClientUrl)], Certificates?.AuthorityFile);

    /// <summary>False until a node has been started or restored.</summary>
    public bool HasData => Nodes().Any(static n => n.State == KvNodeState.Running || Directory.Exists(n.DataDirectory));

    /// <summary>Null for a cluster without TLS.</summary>
    public LocalCertificates? Certificates => file.Tls ? new LocalCertificates(Folder) : null;

    public static bool Exists(string folder) => File.Exists(Path.Combine(folder, ClusterFile.FileName));

    public static LocalCluster Open(string folder) => new(folder, ClusterFile.Read(folder));

    /// <summary>Creates the cluster file in an existing folder. The ports are currently free, but not reserved.</summary>
    public static LocalCluster Create(string folder, string name, int count, string? discovery, bool tls, string? backupTo)
    {
        var ports = FreePorts.Source(count * 2);
        var file = new ClusterFile { Name = name, Token = NewToken(name), Tls = tls };
        (file.Discovery, file.BackupTo, file.Retention) = (discovery, backupTo, NodeSettings.NewRetention);
        for (var i = 0; i < count; i++)
        {
            file.Nodes.Add(NewNode(file, ports[2 * i], ports[(2 * i) + 1]));
        }

        file.Write(folder);
        return new LocalCluster(folder, file);
    }

    /// <summary>Returns a unique token, so that nodes of different clusters never connect to each other.</summary>
    public static string NewToken(string name) => $"{name}-{Guid.NewGuid().ToString("N").Substring(0, 8)}";

    public static string RecordPath(KvNode node) => Path.Combine(node.ClusterPath, node.Name + ".pid");

    /// <summary>Records that a node is no longer a member. A node that is not running cannot find that out.</summary>
    public static void MarkRemoved(KvNode node) => File.WriteAllText(RemovedPath(node.ClusterPath, node.Name), string.Empty);

    /// <summary>Resets the state of a node that is not running to Stopped.</summary>
    public static void ClearState(KvNode node)
    {
        File.Delete(RecordPath(node));
        File.Delete(RemovedPath(node.ClusterPath, node.Name));
    }

    public bool IsReachedBy(KvConnection connection) => connection.Client.Options.Endpoints
        .Any(e => e.Uri.IsLoopback && file.Nodes.Exists(n => new Uri(n.ClientUrl).Port == e.Uri.Port));

    /// <summary>Returns the members of a restored cluster as name=peer-url: the restored nodes, and the remaining initial ones,
    /// which may be restored separately.</summary>
    public string MembersAfterRestore(IEnumerable<KvNode> restored) =>
        Peers(n => Describe(n) is var node && (restored.Contains(node) || (n.Joins is null && node.State != KvNodeState.Removed)));

    /// <summary>Adds a node to the cluster file that joins the existing members, given as name=peer-url.</summary>
    public KvNode AddJoining(IEnumerable<string> members)
    {
        var ports = FreePorts.Source(2);
        var node = NewNode(file, ports[0], ports[1]);
        node.Joins = string.Join(",", members.Concat([$"{node.Name}={node.PeerUrl}"]));
        file.Nodes.Add(node);
        file.Write(Folder);
        return Describe(node);
    }

    /// <summary>Removes a node from the cluster file.</summary>
    public void Forget(KvNode node)
    {
        file.Nodes.RemoveAll(n => n.Name == node.Name);
        file.Write(Folder);
    }

    /// <summary>Deletes a stopped node with its files.</summary>
    public void Delete(KvNode node)
    {
        if (HasData)
        {
            file.InitialCluster ??= Peers(static n => n.Joins is null);
        }

        // The files go first, because a new node may get the same name.
        if (Directory.Exists(node.DataDirectory))
        {
            Directory.Delete(node.DataDirectory, true);
        }

        File.Delete(node.LogPath);
        NodeArguments.Delete(node);
        ClearState(node);
        Forget(node);
    }

    /// <summary>Sets the destination of the cluster's backups for the next start of its nodes. The previous
    /// backup stays part of the timeline.</summary>
    public void ChangeBackup(string destination)
    {
        if (file.BackupTo is { } previous && previous != destination)
        {
            file.EarlierBackups = [.. (file.EarlierBackups ?? []).Union([previous]).Except([destination])];
        }

        file.BackupTo = destination;
        file.Write(Folder);
    }

    /// <summary>Records that a restore has changed the cluster's id, so that profiles keep working. An
    /// earlier id can return, because the same settings give a snapshot the same id.</summary>
    public void ChangeId(string previous, string next)
    {
        file.ReplacesClusters = [.. (file.ReplacesClusters ?? []).Union([previous]).Except([next])];
        file.Write(Folder);
    }

    private static string RemovedPath(string folder, string node) => Path.Combine(folder, node + ".removed");

    private string Peers(Func<ClusterFileNode, bool> filter) =>
        string.Join(",", file.Nodes.Where(filter).Select(static n => $"{n.Name}={n.PeerUrl}"));

    private static ClusterFileNode NewNode(ClusterFile file, int clientPort, int peerPort)
    {
        var scheme = file.Tls ? "https" : "http";
        var number = 1;
        while (file.Nodes.Exists(n => n.Name == FormattableString.Invariant($"{file.Name}-n{number}")))
        {
            number++;
        }

        return new ClusterFileNode
        {
            Name = FormattableString.Invariant($"{file.Name}-n{number}"),
            ClientUrl = FormattableString.Invariant($"{scheme}://127.0.0.1:{clientPort}"),
            PeerUrl = FormattableString.Invariant($"{scheme}://127.0.0.1:{peerPort}"),
        };
    }

    public IEnumerable<KvNode> Nodes() => file.Nodes.Select(Describe);

    private KvNode Describe(ClusterFileNode node)
    {
        var record = NodeRecord.Read(Path.Combine(Folder, node.Name + ".pid"));
        var isAlive = record is not null && NodeProcess.IsAlive(record);
        var settings = Settings(node);
        var log = Path.Combine(Folder, node.Name + ".log");
        return new KvNode(node.Name, file.Name, Folder)
        {
            State = isAlive ? KvNodeState.Running
                : File.Exists(RemovedPath(Folder, node.Name)) ? KvNodeState.Removed
                : record is null ? KvNodeState.Stopped
                : NodeLog.EndsWithRemoval(log) ? KvNodeState.Removed
                : KvNodeState.Crashed,
            Pid = isAlive ? record!.Pid : null,
            ClientUrl = node.ClientUrl,
            PeerUrl = node.PeerUrl,
            DataDirectory = settings.DataDirectory,
            LogPath = log,
            CACertificateFile = Certificates?.AuthorityFile,
            Arguments = settings.Flags().ToArguments(),
        };
    }

    private NodeSettings Settings(ClusterFileNode node) => new(
        node.Name, Path.Combine(Folder, node.Name + ".kv"), node.ClientUrl, node.PeerUrl)
    {
        InitialCluster = node.Joins ?? file.InitialCluster ?? Peers(static n => n.Joins is null),
        Joins = node.Joins is not null,
        Token = file.Token,
        Certificates = Certificates,
        Discovery = file.Discovery,
        BackupTo = file.BackupTo,
        EarlierBackups = file.EarlierBackups,
        ReplacesClusters = file.ReplacesClusters,
        Retention = file.Retention,
    };
}

/// <summary>The URLs and the certificate authority that clients need to connect to a local cluster.</summary>
/// <param name="AuthorityFile">The file of the certificate authority; null without TLS.</param>
internal sealed record LocalAccess(IReadOnlyList<string> ClientUrls, string? AuthorityFile)
{
    /// <summary>Creates the options for connections to the cluster.</summary>
    /// <exception cref="Errors.KvConnectionException">The file of the certificate authority cannot be read.</exception>
    public KvClientOptions ClientOptions() => new()
    {
        Endpoints = [.. ClientUrls.Select(KvEndpoint.Parse)],
        AuthorityFile = AuthorityFile,
        Authorities = AuthorityFile is null ? [] : new X509Certificate2Collection(CertificateFiles.Authorities(AuthorityFile)),
    };
}
