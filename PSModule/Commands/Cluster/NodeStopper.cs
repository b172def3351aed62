// Requests the shutdown of node processes and waits for all of them. Kills those that exceed the time limit.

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

internal sealed class NodeStopper(KvCommandBase command, bool isForced, int timeoutSeconds)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(5);

    /// <summary>Stops the running nodes, and clears the state of crashed ones. Returns false if a node could not be stopped,
    /// which is reported.</summary>
    public bool Stop(IEnumerable<KvNode> nodes)
    {
        var stopping = new List<(KvNode Node, NodeRecord Record)>();
        foreach (var node in nodes)
        {
            if (node.State == KvNodeState.Crashed)
            {
                File.Delete(LocalCluster.RecordPath(node));
            }
            else if (node.State == KvNodeState.Running && NodeRecord.Read(LocalCluster.RecordPath(node)) is { } record)
            {
                Action<NodeRecord> signal = isForced ? NodeProcess.Kill : NodeProcess.RequestStop;
                signal(record);
                stopping.Add((node, record));
            }
        }

        return WaitForEnd(stopping);
    }

    /// <summary>Waits for all nodes, and kills those that exceed the time limit. Returns false if one could not be
    /// stopped.</summary>
    private bool WaitForEnd(List<(KvNode Node, NodeRecord Record)> stopping)
    {
        var elapsed = Stopwatch.StartNew();
        var late = AwaitEnd(stopping, TimeSpan.FromSeconds(timeoutSeconds));
        foreach (var (node, record) in late)
        {
            command.WriteWarning(FormattableString.Invariant($"{node.Name} did not stop within {timeoutSeconds} s; killing it."));
            NodeProcess.Kill(record);
        }

        var left = AwaitEnd(late, KillLimit);
        foreach (var (node, _) in left)
        {
            command.Report(
                new KvNodeException(
                    KvErrorId.NodeNotStopped, ErrorCategory.CloseError, $"The process of {node.Name} could not be stopped."),
                node);
        }

        command.WriteVerbose(FormattableString.Invariant($"{stopping.Count} node(s) stopped in {elapsed.ElapsedMilliseconds} ms."));
        return left.Count == 0;
    }

    /// <summary>Waits until all nodes have exited or the time limit is reached. Returns the nodes that are still
    /// running.</summary>
    private List<(KvNode Node, NodeRecord Record)> AwaitEnd(List<(KvNode Node, NodeRecord Record)> nodes, TimeSpan limit)
    {
        var elapsed = Stopwatch.StartNew();
        var waiting = nodes;
        while (true)
        {
            // Check each process only once: if one exited between two checks, its record would remain, and the node would look
            // crashed.
            var byAlive = waiting.ToLookup(static n => NodeProcess.IsAlive(n.Record));
            foreach (var (node, _) in byAlive[false])
            {
                File.Delete(LocalCluster.RecordPath(node));
            }

            waiting = [.. byAlive[true]];
            if (waiting.Count == 0 || elapsed.Elapsed >= limit)
            {
                return waiting;
            }

            command.Pause(PollInterval);
        }
    }
}
