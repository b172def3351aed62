using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;

namespace Kv.Simulation.Runs;

/// <summary>Subjects a running cluster to its <see cref="Hardship"/>, while a <see cref="SteadyClient"/> uses each healthy voter.</summary>
internal sealed class HardshipRun(World world, ClientGroup clients)
{
    private const int BulkPuts = 10;

    private readonly SwarmOptions _swarm = world.Swarm;
    private readonly Chance _chance = world.Chance.Fork();
    private readonly long _election = world.Swarm.ElectionMs * VirtualTime.Millisecond;

    private long HangTime => _swarm.SafetyTime / 2;

    public void Run()
    {
        Simulator.RunFor(world, 10 * _election);
        var voters = world.Members.Take(_swarm.Members).ToArray();
        if (world.Serving.Count() < _swarm.Members + _swarm.Learners)
        {
            world.Observers.Break(new Violation("liveness", "the cluster does not start"));
            return;
        }

        var sparesLeader = _chance.Permille(200);
        SimMember[] victims = _swarm.Hardship is Hardship.HungLog or Hardship.HungApplier
            ? [.. voters.OrderBy(member => member.Engine!.Leadership.IsHere == sparesLeader).Take(voters.Length / 2)]
            : [];
        var (readLimit, writeLimit) = Limits();
        foreach (var member in voters.Except(victims))
        {
            clients.Start((history, number) => new SteadyClient(world, history, number, member, readLimit * _election, writeLimit * _election));
        }

        Simulator.RunFor(world, _chance.Between(2 * _election, 4 * _election));
        var elections = world.Observers.Statistics.Elections;
        Inflict(voters, victims);
        Simulator.RunFor(world, _swarm.SafetyTime);
        if (world.Observers.Statistics.Elections - elections is var changes && changes > victims.Length + 1)
        {
            world.Observers.Break(new Violation("stability", $"the leader changed {changes} times under {_swarm.Hardship}"));
        }

        foreach (var member in world.Running)
        {
            member.Process!.SlowSync = 0;
        }

        world.Observers.Statistics.Count($"{_swarm.Hardship}");
    }

    /// <summary>The election timeouts within which reads and renewals, and writes, must succeed. A request that a leader change
    /// has lost costs the client's timeout.</summary>
    private (long Read, long Write) Limits() => _swarm.Hardship switch
    {
        Hardship.HungLog => (3, 4),
        Hardship.HungApplier => (6, 6),
        Hardship.HungSoleVoter => ((HangTime / _election) + 2, (HangTime / _election) + 2),
        Hardship.SlowDisks => (8, 16),
        Hardship.ThinLinks => (3, 3 * BulkPuts),
        _ => (1, 1),
    };

    private void Inflict(SimMember[] voters, SimMember[] victims)
    {
        foreach (var victim in victims)
        {
            world.Log(victim, "has a hung disk");
            victim.Process!.Hang(_swarm.Hardship == Hardship.HungLog ? SimProcess.LogThread : SimProcess.ApplierThread, HangTime);
        }

        if (_swarm.Hardship == Hardship.HungSoleVoter)
        {
            voters[0].Process!.Hang(_chance.Pick([SimProcess.LogThread, SimProcess.ApplierThread]), _chance.Between(_election, HangTime));
        }
        else if (_swarm.Hardship == Hardship.SlowDisks)
        {
            var sync = _chance.Between(_election, 2 * _election);
            Array.ForEach(voters, member => member.Process!.SlowSync = sync);
        }
        else if (_swarm.Hardship == Hardship.ThinLinks)
        {
            var member = _chance.Pick(voters);
            for (var i = 0; i < BulkPuts; i++)
            {
                clients.Start((history, number) => new BulkWriter(world, history, number, member));
            }
        }
    }

    /// <summary>Writes one value that fills a link for 0.8 s, like 1 MB at 10 Mbit/s.</summary>
    private sealed class BulkWriter(World world, History history, int number, SimMember member) : Client(world, history, number)
    {
        protected override long NextPatience() => 30 * VirtualTime.Second;

        protected override Task WorkAsync() =>
            PutAsync(member, Requests.Put("bulk", $"{Number}".PadRight((int)World.Swarm.PeerBytesPerSecond * 8 / 10, '.')));
    }
}
