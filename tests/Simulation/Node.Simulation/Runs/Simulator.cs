using Kv.Simulation.Checkers;
using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;

namespace Kv.Simulation.Runs;

/// <summary>Runs a seed, first with faults. Then all faults end, and the cluster must recover within a limit.</summary>
internal static class Simulator
{
    /// <summary>Number of trace lines shown for a failure.</summary>
    public const int LinesShown = 120;

    /// <inheritdoc cref="Run(SwarmOptions, int, string)"/>
    public static RunResult Run(ulong seed, int lines = 0, string? recording = null) => Run(SwarmOptions.Of(seed), lines, recording);

    /// <summary>Runs a seed.</summary>
    /// <param name="swarm">The seed's options, which determine the run.</param>
    /// <param name="lines">Number of trace lines to keep.</param>
    /// <param name="recording">A directory for the members' recordings; null for none.</param>
    public static RunResult Run(SwarmOptions swarm, int lines = 0, string? recording = null)
    {
        var world = new World(swarm, lines, recording);
        if (swarm.LastsMonths)
        {
            world.Observers.Guard(new BackupMonths(world).Run);
            return ResultOf(world);
        }

        if (swarm.DiskSizes.Length > 0)
        {
            world.Observers.Guard(new SpaceRun(world).FillAndEmpty);
            return ResultOf(world);
        }

        var faults = new FaultInjector(world);
        var clients = new ClientGroup(world);
        var operators = new Operator(world);
        faults.Begin();
        operators.Begin();
        clients.Begin();
        if (swarm.WrongClockMember > 0)
        {
            new WrongClock(world).Begin();
        }

        var joins = swarm.Joins ? new JoinRun(world, faults) : null;
        if (joins is not null)
        {
            joins.Run();
        }
        else if (swarm.Hardship == Hardship.None)
        {
            RunFor(world, swarm.SafetyTime);
        }
        else
        {
            new HardshipRun(world, clients).Run();
        }

        if (world.Observers.Broken is null)
        {
            faults.End();
            operators.End();
            new LivenessCheck(world, clients, operators).Run();
        }

        if (world.Observers.Broken is null && swarm.Priorities.Length > 0)
        {
            new PriorityCheck(world).Run();
        }

        if (world.Observers.Broken is null)
        {
            clients.Check();
        }

        if (world.Observers.Broken is null && world.Observers.Retention is { } retention)
        {
            world.Observers.Guard(retention.AwaitExpiry);
        }

        if (world.Observers.Broken is null && swarm.LosesMajority)
        {
            joins!.LoseMajority();
        }

        if (world.Observers.Broken is null && world.Bucket is { } bucket)
        {
            world.Observers.Guard(() => BackupCheck.Run(world, bucket));
        }

        if (world.Observers.Broken is null && swarm.ForwardingFault != ForwardingFault.None)
        {
            world.Observers.Guard(new ForwardingCheck(world).Run);
        }

        return ResultOf(world);
    }

    private static RunResult ResultOf(World world)
    {
        foreach (var member in world.Running)
        {
            member.Process!.Recorder?.RunOnce();
        }

        var statistics = world.Observers.Statistics;
        (statistics.Runs, statistics.Events, statistics.Time) = (1, world.Events.Count, world.Events.Now + world.Events.Skipped);
        statistics.UploadKills = world.Bucket?.Kills ?? 0;
        return new RunResult(world.Swarm, world.Trace.Hash, statistics, world.Observers.Broken, world.Trace.Lines);
    }

    /// <summary>Describes a failure: how to reproduce it, and the end of the trace.</summary>
    public static string Explain(SwarmOptions swarm, int lines = LinesShown)
    {
        var (seed, result) = (swarm.Seed, Run(swarm, lines));
        var mode = swarm.SecretUsers > 0 ? "--secrets "
            : swarm.EtcdMembers > 0 ? "--etcd " : swarm.HasBackup ? "--backup " : swarm.Joins ? "--join "
            : swarm.DiskSizes.Length > 0 ? "--space " : "";
        return result.Broken is null
            ? $"seed {seed} passes"
            : $"seed {seed}: {result.Broken.Message}\n{swarm}\nto reproduce: scripts/simulate.sh {mode}--from {seed} --seeds 1"
                + " (with --record DIR, then kvnode replay DIR explains each member's actions)\n"
                + string.Join('\n', result.Lines);
    }

    /// <summary>Runs for some virtual time, or until a violation.</summary>
    public static void RunFor(World world, long time)
    {
        var end = world.Events.Now + time;
        while (world.Observers.Broken is null && world.Events.Now < end)
        {
            world.Events.RunUntil(Math.Min(end, world.Events.Now + (VirtualTime.Second / 100)));
        }
    }
}

/// <summary>The result of a seed.</summary>
/// <param name="Swarm">The seed's options.</param>
/// <param name="Hash">Hash of all events.</param>
/// <param name="Broken">The violation; null if there is none.</param>
/// <param name="Lines">The last lines of the trace, if they were kept.</param>
internal sealed record RunResult(
    SwarmOptions Swarm, ulong Hash, Statistics Statistics, Violation? Broken, IReadOnlyCollection<string> Lines);
