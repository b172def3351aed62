using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Engine;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Faults;

/// <summary>Wipes disks, and crashes the joining node, the leader or all machines at chosen steps of a join.</summary>
internal sealed class JoinFaults(World world)
{
    private static readonly JoinPoint[] Points = Enum.GetValues<JoinPoint>();

    private readonly Chance _chance = world.Chance.Fork();
    private readonly HashSet<JoinPoint> _armed = [];
    private readonly HashSet<(JoinPoint, ulong Id)> _passed = [];

    /// <summary>The latest state that each member id has applied.</summary>
    private readonly Dictionary<ulong, StoreState> _states = [];

    private readonly Dictionary<ulong, SimMember> _machines = [];

    /// <summary>Chooses the steps for the next crashes. Consecutive seeds cover all steps.</summary>
    public void Arm()
    {
        Disarm();
        _armed.UnionWith([Points[world.Swarm.Seed % (ulong)Points.Length], _chance.Pick(Points), _chance.Pick(Points)]);
    }

    public void Disarm() => _armed.Clear();

    /// <summary>Wipes a disk, unless that could cost the quorum. Members that lag still use an earlier configuration, and the
    /// promotion of a learner may be in the log already.</summary>
    public bool TryWipe(SimMember victim)
    {
        var kept = world.Members.Where(member => member != victim && member.Id != 0).Select(member => member.Id).ToArray();
        bool HasQuorum(ulong[] voters) => 2 * voters.Count(kept.Contains) > voters.Length;
        bool Survives(StoreState state) => HasQuorum(state.Configuration.Voters)
            && HasQuorum([.. state.Configuration.Voters, .. state.Members.Where(JoinRules.IsJoining).Select(learner => learner.Id)]);

        // Only listed hosts reveal the cluster, and only its own disk has the role of a learner that is being replaced.
        var isSafe = world.Members.Take(world.Swarm.Members).Any(host => kept.Contains(host.Id))
            && !(victim.StaysLearner && victim.Id == 0)
            && world.Observers.Joins!.Newest is { } newest
            && kept.Where(_states.ContainsKey).Select(id => _states[id]).Append(newest).All(Survives);
        if (isSafe)
        {
            world.Observers.Statistics.Count(victim.StaysLearner ? "wiped learners" : victim.Engine is { Leadership.IsHere: true } ? "wiped leaders" : "other wipes");
            victim.Wipe();
        }

        return isSafe;
    }

    public void OnStarted(SimMember member, NodeEngine engine)
    {
        var id = member.Id;
        _machines[id] = member;
        ReachedOnce(JoinPoint.FirstStart, id);
        engine.Applier.Published += batch => OnPublished(id, batch.After);
    }

    /// <summary>Notices the changes that a leader has appended, but not applied.</summary>
    public void OnRan(SimMember member)
    {
        if (member.Engine is not { Leadership.IsHere: true } leader)
        {
            return;
        }

        foreach (var entry in leader.Raft.State.ChangesAfter(leader.Store.State.AppliedIndex))
        {
            if (ConfigurationCodec.TryDecode(entry.Data, out var change))
            {
                var point = change.Operation switch
                {
                    ConfigurationOperation.Remove => JoinPoint.RemovalAppended,
                    ConfigurationOperation.AddLearner => JoinPoint.AdditionAppended,
                    _ => JoinPoint.PromotionAppended,
                };
                ReachedOnce(point, change.Node);
            }
        }
    }

    public void OnRequest(SimMember node, ulong id)
    {
        _machines[id] = node;
        Reached(JoinPoint.Request, node);
    }

    public void Reached(JoinPoint point, SimMember node)
    {
        if (!_armed.Contains(point) || _chance.Permille(200))
        {
            return;
        }

        _armed.Remove(point);
        world.Log(node, $"reaches a crash at {point}");
        world.Observers.Statistics.Count($"crashes at {point}");
        if (point == JoinPoint.Directory)
        {
            node.Disk.CutPowerAfter(_chance.Below(40), () => Crash(node));
        }
        else
        {
            // The process that reports the step is still running.
            world.Events.After(_chance.Permille(700) ? 0 : _chance.Between(0, world.Swarm.NetworkDelayMax), () => Strike(node));
        }
    }

    private void OnPublished(ulong id, StoreState state)
    {
        var before = _states.GetValueOrDefault(id);
        if (state.AppliedIndex <= (before?.AppliedIndex ?? 0))
        {
            return;
        }

        _states[id] = state;
        if (before is null)
        {
            ReachedOnce(JoinPoint.FirstState, id);
        }
        else if (before.Configuration != state.Configuration)
        {
            Note(JoinPoint.RemovalApplied, known => known.RemovedMembers);
            Note(JoinPoint.AdditionApplied, known => known.Configuration.Learners);
            Note(JoinPoint.PromotionApplied, known => known.Configuration.Voters);
        }

        void Note(JoinPoint point, Func<StoreState, IEnumerable<ulong>> ids)
        {
            foreach (var changed in ids(state).Except(ids(before)))
            {
                ReachedOnce(point, changed);
            }
        }
    }

    private void ReachedOnce(JoinPoint point, ulong id)
    {
        if (_machines.TryGetValue(id, out var node) && _passed.Add((point, id)))
        {
            Reached(point, node);
        }
    }

    private void Strike(SimMember node)
    {
        var leaders = world.Running.Where(member => member.Engine is { Leadership.IsHere: true }).ToArray();
        (string What, SimMember[] Victims) blow = _chance.Below(6) switch
        {
            0 => ("crashes of all", [.. world.Running]),
            1 or 2 when leaders.Length > 0 => ("crashes of the leader", leaders),
            3 when TryWipe(node) => ("wipes during a join", []),
            _ => ("crashes of the node", [node]),
        };
        world.Observers.Statistics.Count(blow.What);
        Array.ForEach(blow.Victims, Crash);
    }

    private void Crash(SimMember member)
    {
        member.Kill(cutsPower: _chance.Permille(700));
        world.RestartLater(member);
    }
}
