using Kv.Core.Rules;
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;

namespace Kv.Simulation.Runs;

/// <summary>After the faults have ended, a voter with the highest priority must become the leader and stay
/// the leader. The leader must warn if, and only if, it is much farther from a majority than another
/// voter.</summary>
internal sealed class PriorityCheck(World world)
{
    /// <summary>Leaves time for three handovers to the same voter that faults have spoiled.</summary>
    private static readonly long Limit =
        (LeaderPreference.ChoiceMs * VirtualTime.Millisecond) + (180 * VirtualTime.Second);

    /// <summary>Longer than a voter must be stable, and than the interval of the leader's requests.</summary>
    private const long QuietTime = 15 * VirtualTime.Second;

    private SimMember? Leader => world.Serving.FirstOrDefault(member => member.Engine!.Leadership.IsHere);

    public void Run()
    {
        var (end, isAtOnce) = (world.Events.Now + Limit, IsPreferredLeading());
        EndSlowSyncs();
        while (world.Observers.Broken is null && !IsPreferredLeading())
        {
            if (world.Events.Now >= end)
            {
                Break($"{Leader?.Name} still leads, although another voter has a higher priority");
            }

            Simulator.RunFor(world, VirtualTime.Second);
        }

        world.Observers.Statistics.Count("handovers by priority", isAtOnce ? 0 : 1);
        var leader = Leader;
        Simulator.RunFor(world, QuietTime);
        if (world.Observers.Broken is null && !IsPreferredLeading())
        {
            Break($"the leadership moved from {leader?.Name} to {Leader?.Name}, which has a lower priority");
        }
        else if (world.Observers.Broken is null && Leader == leader)
        {
            CheckWarning(leader!);
        }
    }

    /// <summary>A leader whose disk stalls must hand over, even to a voter with a lower priority.</summary>
    private void EndSlowSyncs()
    {
        foreach (var member in world.Running)
        {
            member.Process!.HasSteadyDisk = true;
        }

        Simulator.RunFor(world, world.Swarm.SlowSyncMax);
    }

    private void CheckWarning(SimMember leader)
    {
        var voters = VotersOf(leader).Length;
        if (voters < leader.Engine!.Store.State.Configuration.Voters.Length)
        {
            // A voter that has lost its data keeps restarting, so the distances keep changing.
            return;
        }

        var isDistant = leader.Number == world.Swarm.FarMember && voters > 2;
        var warns = leader.Engine.Context.Warnings.Current
            .Any(warning => warning.Contains("--leader-priority", StringComparison.Ordinal));
        world.Observers.Statistics.Count("distant leaders", warns ? 1 : 0);
        if (warns != isDistant)
        {
            Break($"{leader.Name} {(warns ? "warns" : "does not warn")} about its distance");
        }
    }

    private bool IsPreferredLeading() =>
        Leader is { } leader && VotersOf(leader).All(voter => voter.Priority <= leader.Priority);

    private SimMember[] VotersOf(SimMember leader) =>
    [
        .. world.Serving.Where(member =>
            !member.HasLostData && leader.Engine!.Store.State.Configuration.Voters.Contains(member.Id)),
    ];

    private void Break(string what) => world.Observers.Break(new Violation("priority", what));
}
