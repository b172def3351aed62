using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Rotates the cluster key without a restart.</summary>
[Cmdlet(VerbsData.Update, "KvClusterKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(KvCluster))]
public sealed class UpdateKvClusterKeyCommand : RunningClusterCommandBase
{
    /// <summary>The commands of kvnode that lead to each step.</summary>
    private static readonly string[] Commands = ["drop", "add", "swap"];

    /// <summary>The last step to run. After Add, give the clients the new authority. After Swap, issue new client certificates. Drop, the
    /// default, ends the trust in the old key.</summary>
    [Parameter]
    [ValidateSet("Add", "Swap", "Drop")]
    public string Until { get; set; } = "Drop";

    private protected override object? Run()
    {
        RequireInstalled();
        Refuse(
            Machines.Except(SettledReady()).Select(static machine => $"{machine}: its member is not ready. Start it with Update-KvCluster, or remove it with Remove-KvMachine."),
            KvErrorId.NodeNotReady);
        RequireOneCluster(Machines);
        Refuse(Members(Machines[0]).Select(HostOf).Except(OwnHosts).Select(static host =>
            $"{host}: without the new key, this member would be locked out. Add its session, or remove it with Remove-KvMachine."));
        var stages = Machines.ToDictionary(static m => m, static m => new KeyStage(m.Key!));
        var ahead = Machines.OrderByDescending(m => stages[m].Rank).First();
        var stage = stages[ahead];
        Refuse(Machines.Where(m => !stage.Follows(stages[m])).Select(machine => $"{machine}: its cluster key is not from the same rotation as that of {ahead}. Copy the current kv.key to it."));

        var done = stage.Step == KeyStage.Complete && Machines.Any(m => m.IsRotating || stages[m].Rank != stage.Rank) ? KeyStage.Count : stage.Step;
        var last = Array.IndexOf(Commands, Until.ToLowerInvariant()) is > 0 and var step ? step : KeyStage.Count;
        var effect = last == KeyStage.Added ? null : last == KeyStage.Swapped ? ". Other clients then need the new authority" : ". Other clients then need the new authority and new certificates";
        if (!ShouldProcess(Names(Machines), $"{(done == 0 ? "Rotate" : "Continue to rotate")} the key of cluster '{Name}' up to the step {Until}{effect}"))
        {
            return null;
        }

        var cluster = done > 0 ? Distribute(stage) : null;
        for (; done < last; done++)
        {
            var next = Await(Machines[0].RunAsync("NextKey", new() { ["Key"] = stage.Key, ["Command"] = Commands[(done + 1) % KeyStage.Count] }));
            cluster = Distribute(stage = new(next.Get<byte[]>("Key")));
        }

        if (done == KeyStage.Count)
        {
            OnAll(Machines, static machine => machine.RunAsync("EndRotation"));
        }

        Tell($"Give the clients {Record.AuthorityFile}, or a new profile from Export-KvProfile.");
        return cluster;
    }

    /// <summary>Returns when all members have loaded the key, because members that are two steps apart cannot connect.</summary>
    private KvCluster Distribute(KeyStage stage)
    {
        foreach (var machine in Machines)
        {
            Begin($"Step {Commands[stage.Step]}: copying the key to {machine}");
            Await(machine.RunAsync("SetKey", new() { ["Key"] = stage.Key }));
        }

        Begin($"Step {Commands[stage.Step]}: waiting for the members");
        Reconnect();
        if (Settle(() => Machines.Where(m => !HasLoaded(m)).ToList(), static found => found.Count == 0) is { Count: > 0 } late)
        {
            throw new KvNodeException(
                KvErrorId.NodeNotReady, ErrorCategory.ResourceUnavailable, $"{Names(late)}: the member has not loaded the key. Check Get-KvLog, and run the command again.");
        }

        WaitUntilReady(Machines);
        return Complete(Machines);

        bool HasLoaded(Machine machine)
        {
            try
            {
                return stage.IsIn(Await(Access.MetricsAsync(machine)));
            }
            catch (KvConnectionException failure)
            {
                // The last step closes connections.
                WriteDebug(failure.Message);
                return false;
            }
        }
    }
}
