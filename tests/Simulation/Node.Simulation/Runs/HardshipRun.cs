using Kv.Node.Api.Responses;
using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Network;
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
        var leader = voters.MaxBy(member => member.Engine!.Leadership.IsHere)!;
        SimMember[] victims = _swarm.Hardship switch
        {
            Hardship.HungLog or Hardship.HungApplier => [.. voters.OrderBy(member => member.Engine!.Leadership.IsHere == sparesLeader).Take(voters.Length / 2)],
            Hardship.LargeMessagesLost or Hardship.HungReads => [leader],
            Hardship.FullDisk => [_chance.Pick(voters)],
            Hardship.NoCommits => voters,
            _ => [],
        };
        SimMember[] down = _swarm.Hardship is Hardship.HungReads or Hardship.NoCommits ? [.. voters.Except([leader]).Take(voters.Length / 2)] : [];
        Array.ForEach(down, member => member.Kill(cutsPower: false));
        var (readLimit, writeLimit) = Limits();
        foreach (var member in voters)
        {
            clients.Start((history, number) => new HealthProbe(world, history, number, member));
            if (!victims.Contains(member) && !down.Contains(member))
            {
                clients.Start((history, number) => new SteadyClient(world, history, number, member, readLimit * _election, writeLimit * _election));
            }
        }

        Simulator.RunFor(world, _chance.Between(2 * _election, 4 * _election));
        var elections = world.Observers.Statistics.Elections;
        Inflict(voters, victims, leader);
        Simulator.RunFor(world, _swarm.Hardship == Hardship.FullBudget ? ResponseBudget.WaitMax.Ticks : _swarm.SafetyTime);
        if (_swarm.Hardship == Hardship.FullDisk && victims[0].Engine is { Health.FullDisk: not null } full)
        {
            world.Observers.Statistics.Count("members with a full log");
            if (full.Leadership.IsHere || HealthProbe.ChecksOf(full).Disk() is null)
            {
                world.Observers.Break(
                    new Violation(
                        "health", $"{victims[0].Name} cannot write its log, but leads or is ready"));
            }
        }

        Array.ForEach(down, member => member.Start());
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
        Hardship.HungLog or Hardship.FullDisk => (3, 4),
        Hardship.LargeMessagesLost or Hardship.HungReads => (5, 6),
        Hardship.HungApplier => (6, 6),
        Hardship.HungSoleVoter => ((HangTime / _election) + 2, (HangTime / _election) + 2),
        Hardship.SlowDisks => (8, 16),
        Hardship.ThinLinks => (3, 3 * BulkPuts),
        _ => (1, 1),
    };

    private void Inflict(SimMember[] voters, SimMember[] victims, SimMember leader)
    {
        switch (_swarm.Hardship)
        {
            case Hardship.HungLog or Hardship.HungApplier:
                foreach (var victim in victims)
                {
                    world.Log(victim, "has a hung disk");
                    victim.Process!.Hang(_swarm.Hardship == Hardship.HungLog ? SimProcess.LogThread : SimProcess.ApplierThread, HangTime);
                }

                break;
            case Hardship.HungSoleVoter:
                leader.Process!.Hang(_chance.Pick([SimProcess.LogThread, SimProcess.ApplierThread]), _chance.Between(_election, HangTime));
                break;
            case Hardship.HungReads:
                leader.Process!.Hang(SimProcess.LogThread, HangTime);
                leader.Process.HangReads(HangTime);
                Array.ForEach(voters, member => member.Start());
                break;
            case Hardship.SlowDisks:
                var sync = _chance.Between(_election, 2 * _election);
                Array.ForEach(voters, member => member.Process!.SlowSync = sync);
                break;
            case Hardship.ThinLinks:
                // Together, the puts fill a link for 8 s, like 10 MB at 10 Mbit/s.
                var puts = _chance.Pick([2, BulkPuts]);
                Put(_chance.Pick(voters), puts, (int)_swarm.PeerBytesPerSecond * 8 / puts);
                break;
            case Hardship.LargeMessagesLost or Hardship.NoCommits:
                world.Links.LosesLargeFrom = leader.Number;
                Put(leader, count: 1, 2 * Links.PacketBytes);
                break;
            case Hardship.FullDisk:
                victims[0].Disk.IsFull = true;
                break;
            case Hardship.FullBudget:
                Array.ForEach(voters, member => clients.Start((history, number) => new SlowDownloads(world, history, number, member)));
                break;
        }
    }

    private void Put(SimMember member, int count, int bytes)
    {
        for (var i = 0; i < count; i++)
        {
            clients.Start((history, number) => new BulkWriter(world, history, number, member, bytes));
        }
    }

    /// <summary>Writes one large value.</summary>
    private sealed class BulkWriter(World world, History history, int number, SimMember member, int bytes) : Workload.Client(world, history, number)
    {
        protected override long NextTimeout() => 30 * VirtualTime.Second;

        protected override Task WorkAsync() =>
            PutAsync(member, Requests.Put("bulk", $"{Number}".PadRight(bytes, '.')));
    }
}
