// Starts the processes of all nodes before waiting for any. The nodes of a new cluster become ready only when a majority runs, so
// starting them one by one would wait forever.

using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

internal sealed class NodeStarter(KvCommandBase command, string program, IReadOnlyList<string> extraArguments, int timeoutSeconds)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Skips nodes that are no longer members. A node that is selected alone may have been added again.</summary>
    public bool SkipsRemoved { get; init; }

    /// <summary>Discards the flags of earlier starts.</summary>
    public bool ResetsArguments { get; init; }

    /// <summary>Starts the stopped nodes and reports failures. Returns the nodes to wait for.</summary>
    public List<StartedNode> Start(IEnumerable<KvNode> nodes)
    {
        var selected = nodes.ToList();
        var started = selected.Select(Launch).OfType<StartedNode>().ToList();
        // The rest of the pipeline means this cluster, even if it was already running.
        if ((started.LastOrDefault()?.Node ?? selected.LastOrDefault()) is { } last && KvSession.Current is { } session)
        {
            var cluster = LocalCluster.Open(last.ClusterPath);
            session.RememberFolder(cluster.Folder);
            session.LastStarted = cluster.Access;
        }

        foreach (var folder in started.Select(static n => n.Node.ClusterPath).Distinct())
        {
            if (LocalCluster.Open(folder).Certificates is { HasPeerAuthority: false } certificates)
            {
                command.WriteWarning(
                    $"Every certificate signed by {certificates.AuthorityFile} can act as a member. Before you issue client certificates, stop "
                    + "all nodes and create peer-ca.crt and peer.crt (for 127.0.0.1) next to it with New-KvCertificate.");
            }
        }

        return started;
    }

    /// <summary>Waits until each node is ready or has failed, and reports failures. Returns false if any failed.</summary>
    public bool WaitUntilReady(List<StartedNode> started)
    {
        using var progress = new ProgressBar(command, "Starting nodes", started.Count);
        var elapsed = Stopwatch.StartNew();
        var waiting = started;
        while (waiting.Count > 0)
        {
            var left = waiting.Where(node => !IsDone(node, elapsed.Elapsed)).ToList();
            progress.Add(waiting.Count - left.Count);
            waiting = left;
            if (waiting.Count > 0)
            {
                command.Pause(PollInterval);
            }
        }

        return started.TrueForAll(static n => !n.HasFailed);
    }

    /// <summary>Starts one process. Returns null if there is nothing to wait for.</summary>
    private StartedNode? Launch(KvNode node)
    {
        if (Skip(node))
        {
            return null;
        }

        try
        {
            var kept = ResetsArguments ? new([]) : NodeArguments.Read(node);
            var flags = kept.With(new(extraArguments));
            if (node.State == KvNodeState.Running)
            {
                RequireSame(node, flags);
                return null;
            }

            LocalCluster.ClearState(node);
            var log = new NodeLog(node.LogPath);
            var arguments = NodeSettings.Combine(node.Arguments, flags.Words);
            var record = NodeProcess.Start(program, arguments, node.LogPath, node.ClusterPath);
            try
            {
                record.Write(LocalCluster.RecordPath(node));
                flags.Save(node);
            }
            catch
            {
                // Without these files, no cmdlet could find this process, or restart it with its flags.
                NodeProcess.Kill(record);
                throw;
            }

            command.WriteVerbose(FormattableString.Invariant($"{node.Name} started as process {record.Pid}, log {node.LogPath}."));
            return new StartedNode(node, record, log, kept);
        }
        catch (KvException failure)
        {
            command.Report(failure, node);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            command.Report(
                new KvNodeException(KvErrorId.NodeStartFailed, ErrorCategory.OpenError, exception.Message, exception), node);
        }

        return null;
    }

    /// <exception cref="KvNodeException">The running node has other flags.</exception>
    private void RequireSame(KvNode node, NodeArguments wanted)
    {
        if (!wanted.IsSameAs(NodeArguments.Read(node)))
        {
            throw new KvNodeException(
                KvErrorId.NodeRunning,
                ErrorCategory.ResourceBusy,
                $"The node {node.Name} is already running with other flags. To apply the new ones, use "
                + "Restart-KvNode.")
            {
                EndsCommand = true,
            };
        }

        command.WriteVerbose(
            FormattableString.Invariant($"{node.Name} is already running as process {node.Pid}."));
    }

    /// <summary>True if the node is ready, or has failed and this was reported.</summary>
    private bool IsDone(StartedNode started, TimeSpan elapsed)
    {
        // Check the process before reading the log, so that the log is complete if the process has exited.
        var isAlive = NodeProcess.IsAlive(started.Record);
        started.Log.Read();
        if (started.Log.IsReady && isAlive)
        {
            command.WriteVerbose(FormattableString.Invariant(
                $"{started.Node.Name} is ready after {elapsed.TotalMilliseconds:0} ms."));
            return true;
        }

        if (!isAlive)
        {
            // A mistyped flag must not also fail the next start.
            started.Kept.Save(started.Node);
            if (!Skip(ClusterStore.Refresh(started.Node)))
            {
                Fail(started, KvErrorId.NodeExited, ErrorCategory.InvalidResult, "exited before it was ready");
            }

            return true;
        }

        if (elapsed.TotalSeconds >= timeoutSeconds)
        {
            Fail(started, KvErrorId.NodeNotReady, ErrorCategory.OperationTimeout, FormattableString.Invariant(
                $"runs but was not ready within {timeoutSeconds} s"));
            return true;
        }

        return false;
    }

    private bool Skip(KvNode node)
    {
        var isSkipped = SkipsRemoved && node.State == KvNodeState.Removed;
        if (isSkipped)
        {
            command.WriteWarning($"Skipping {node.Name}, which is no longer a member of its cluster. Delete it with Remove-KvNode.");
        }

        return isSkipped;
    }

    private void Fail(StartedNode started, string errorId, ErrorCategory category, string what)
    {
        started.HasFailed = true;
        var tail = started.Log.Tail;
        var names = string.Join(", ", started.Kept.Names);
        var kept = names.Length == 0
            ? string.Empty
            : $" It has kept {names} from an earlier start; -ResetArgumentList discards these flags.";
        var message = $"The node {started.Node.Name} {what}.{kept} "
            + $"Its log ({started.Node.LogPath}) ends with:"
            + Environment.NewLine + (tail.Length > 0 ? tail : "(nothing)");
        command.Report(new KvNodeException(errorId, category, message) { LogTail = tail }, started.Node);
    }

    internal sealed record StartedNode(KvNode Node, NodeRecord Record, NodeLog Log, NodeArguments Kept)
    {
        public bool HasFailed { get; set; }
    }
}
