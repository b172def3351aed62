using Kv.Core.Apply;
using Kv.Simulation.Cluster;
using Kv.Simulation.Runs;
using Kv.Simulation.Time;

namespace Kv.Simulation.Checkers;

/// <summary>Checks automatic compaction in a run with one wrong clock: no revision that is younger than the
/// retention is gone, and older revisions do not stay.</summary>
internal sealed class RetentionCheck(World world)
{
    /// <summary>Members record times in whole milliseconds.</summary>
    private const long Rounding = 2 * VirtualTime.Millisecond;

    private readonly long _retention = world.Swarm.AutoCompaction.Period.Ticks;

    /// <summary>A sole voter is a majority, so nothing is promised once it has the wrong clock.</summary>
    private bool _wasWrongClockAlone;

    /// <summary>The latest revision to which any member has compacted.</summary>
    public long Compacted { get; private set; }

    private SimMember Wrong => world.Members[world.Swarm.WrongClockMember - 1];

    /// <exception cref="Violation">The state lacks history that is younger than the retention.</exception>
    public void OnPublished(StoreState state)
    {
        _wasWrongClockAlone |= state.Configuration.Voters is [var only] && only == Wrong.Id;
        if (state.CompactRevision <= Compacted)
        {
            return;
        }

        Compacted = state.CompactRevision;
        world.Observers.Statistics.Count("compactions with a wrong clock");
        var age = world.Events.Now - world.Observers.Ledger.TimeOf(Compacted);
        if (Compacted > 1 && age + Rounding < _retention && !_wasWrongClockAlone)
        {
            throw new Violation(
                "retention",
                $"the history before revision {Compacted} is gone after {age / VirtualTime.Millisecond} ms, "
                + $"but the retention is {world.Swarm.AutoCompaction.Retention}");
        }
    }

    /// <summary>After the faults, all history must expire if the right clocks are a majority.</summary>
    /// <exception cref="Violation">The history stays.</exception>
    public void AwaitExpiry()
    {
        var voters = world.Serving.Select(member => member.Engine!.Store.State)
            .MaxBy(state => state.AppliedIndex)!.Configuration.Voters;
        var right = world.Serving.Count(member => member != Wrong && voters.Contains(member.Id));
        if (2 * right <= voters.Length || _wasWrongClockAlone)
        {
            return;
        }

        var (last, end) = (world.Observers.Ledger.Last, world.Events.Now + (60 * VirtualTime.Second));
        while (Compacted < last && world.Observers.Broken is null)
        {
            if (world.Events.Now > end)
            {
                throw new Violation("retention", $"revisions {Compacted} to {last} never expire");
            }

            Simulator.RunFor(world, VirtualTime.Second / 10);
        }
    }
}
