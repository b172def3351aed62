using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Membership;
using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Runs;

/// <summary>A cluster whose machines all start with --join. A promotion needs ten quiet seconds, so random faults come in bursts.</summary>
internal sealed class JoinRun(World world, FaultInjector faults)
{
    private readonly Chance _chance = world.Chance.Fork();
    private readonly JoinFaults _joinFaults = world.JoinFaults!;

    private SimMember[] Machines => [.. world.Members.Where(member => !member.IsCopy)];

    /// <summary>Forms the cluster and disturbs it. In the end, every machine must have its role again without an operator.</summary>
    public void Run()
    {
        faults.IsResting = true;
        if (world.Swarm.AdoptsJoin)
        {
            Adopt();
        }
        else
        {
            _joinFaults.Arm();
            RepeatInit();
            Recover();
        }

        Action[] episodes = [Wipe, Wipe, Grow, Copy, AddLearner];
        foreach (var episode in new[] { _chance.Pick(episodes), Wipe, _chance.Pick(episodes) })
        {
            _joinFaults.Arm();
            episode();
            Recover();
        }

        _joinFaults.Disarm();
        faults.End();
        Require(IsComplete, "machines have not joined");
    }

    /// <summary>The wiped machines must wait, also while the others are down. One listed host keeps its data.</summary>
    public void LoseMajority()
    {
        world.Observers.Statistics.Count("lost majorities");
        var voters = Array.FindAll(Machines, member => !member.StaysLearner);
        var survivor = voters[_chance.Below(world.Swarm.Members)];
        var wiped = voters.Where(member => member != survivor).Take((voters.Length / 2) + 1).ToArray();
        Array.ForEach(wiped, member => member.Wipe());
        RunUpTo(seconds: 10);
        survivor.Kill(cutsPower: true);
        RunUpTo(seconds: 30);
        survivor.Start();
        RunUpTo(seconds: 20);
        Require(() => wiped.All(member => member.Joiner is { IsWaiting: true }) && survivor.Engine is not null, "machines do not wait for a quorum");
    }

    /// <summary>A script keeps running init, at times with too few hosts. Slow runs overlap.</summary>
    private void RepeatInit()
    {
        var hosts = _chance.Permille(700) ? world.Hosts : [_chance.Pick(world.Hosts)];
        var init = new ClusterInit(hosts, new JoinCalls(world, Links.Clients, world.Clients), () => new InitRequest());
        world.Clients.Run(async () => await init.StepAsync(CancellationToken.None));
        world.Events.After(_chance.Between(0, 4 * VirtualTime.Second), RepeatInit);
    }

    /// <summary>A static cluster gets --join in a rolling restart.</summary>
    private void Adopt()
    {
        world.Observers.Statistics.Count("adoptions");
        Require(IsComplete, "the static cluster does not start");
        foreach (var member in Machines)
        {
            member.Kill(cutsPower: false);
            member.UseJoin();
            member.Start();
            RunUpTo(seconds: 2);
        }

        RepeatInit();
    }

    /// <summary>Five voters survive two wipes at once.</summary>
    private void Wipe()
    {
        _joinFaults.TryWipe(_chance.Pick(Machines));
        _joinFaults.TryWipe(_chance.Pick(Machines));
    }

    private void Grow()
    {
        for (var added = _chance.Between(1, 2); added > 0 && Machines.Length < world.Swarm.MembersMax; added--)
        {
            world.Observers.Statistics.Count("new machines");
            NewMachine().Start();
        }
    }

    /// <summary>The original is down for a while, so that only the check of its address protects it.</summary>
    private void Copy()
    {
        world.Observers.Statistics.Count("copied configurations");
        var original = _chance.Pick(Machines);
        var copy = NewMachine();
        copy.CopyConfiguration(original);
        copy.Start();
        original.Kill(cutsPower: false);
        world.Events.After(_chance.Between(0, 15 * VirtualTime.Second), original.Start);
    }

    /// <summary>Adds a learner by hand, if that leaves room for joins, and later wipes it.</summary>
    private void AddLearner()
    {
        if (world.Swarm.LearnersMax < 2 || Machines.Any(member => member.StaysLearner))
        {
            Wipe();
            return;
        }

        var learner = NewMachine();
        learner.StaysLearner = true;
        var request = MembershipRequest.Add([learner.Url.OriginalString], isLearner: true);
        Require(
            () =>
            {
                world.Call(
                    Links.Clients, _chance.Pick(Machines), isClient: true,
                    services => services!.Engine.Membership.ChangeAsync(request, default).AsTask(), _ => { });
                return world.Observers.Joins!.Newest?.Members.Any(known => known.PeerUrls.SequenceEqual(request.PeerUrls)) is true;
            },
            "a learner cannot be added");
        learner.Start();
        Recover();
        _joinFaults.TryWipe(learner);
    }

    private SimMember NewMachine()
    {
        var machine = world.AddMember([], isJoining: false);
        machine.UseJoin();
        return machine;
    }

    /// <summary>Some episodes begin before the cluster has recovered from the previous one.</summary>
    private void Recover()
    {
        RunUpTo(seconds: _chance.Pick([0, 12]));
        faults.IsResting = _chance.Permille(400);
        RunUpTo(seconds: 8);
        faults.IsResting = true;
        RunUntil(IsComplete, seconds: _chance.Pick([5, 90, 90, 90]));
    }

    private bool IsComplete() => world.Observers.Joins!.Newest is { } state
        && state.Members.Count == Machines.Length
        && Machines.All(member => member.Services is not null && state.Members.Any(known => known.Id == member.Id && known.IsLearner == member.StaysLearner));

    private void RunUpTo(int seconds) => Simulator.RunFor(world, _chance.Between(0, seconds * VirtualTime.Second));

    private bool RunUntil(Func<bool> condition, int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            Simulator.RunFor(world, VirtualTime.Second);
            if (condition())
            {
                return true;
            }
        }

        return false;
    }

    private void Require(Func<bool> condition, string otherwise)
    {
        if (!RunUntil(condition, seconds: 240))
        {
            var states = Machines.Select(member =>
                $"{member.Name} {(member.Services is not null ? "serves" : member.Id == 0 ? "is empty" : $"is not ready {member.Engine?.Joins.Status.Obstacle}")}");
            world.Observers.Break(new Violation("liveness", $"{otherwise}: {string.Join("; ", states)}"));
        }
    }
}
