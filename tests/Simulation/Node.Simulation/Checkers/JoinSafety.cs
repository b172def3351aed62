using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Simulation.Cluster;
using Kv.Simulation.Disk;
using Kv.Simulation.Time;

namespace Kv.Simulation.Checkers;

/// <summary>The rules of a cluster in which only joins remove and promote members.</summary>
internal sealed class JoinSafety(World world)
{
    private readonly Dictionary<ulong, (VirtualDisk Disk, long At)> _firstStarts = [];
    private ulong? _clusterId;

    /// <summary>The latest state that any member has applied.</summary>
    public StoreState? Newest { get; private set; }

    public void OnStarted(SimMember member, ulong clusterId)
    {
        _clusterId ??= clusterId;
        _firstStarts.TryAdd(member.Id, (member.Disk, world.Events.Now));
        Require(clusterId == _clusterId, "second-cluster", member, "has created or joined another cluster");
        Require(_firstStarts[member.Id].Disk == member.Disk, "comeback", member, "has its old id, but another disk");
        Require(!member.IsCopy, "copy", member, "has joined with the address of another machine");
    }

    public void OnPublished(StoreState state)
    {
        if (state.AppliedIndex <= (Newest?.AppliedIndex ?? 0))
        {
            return;
        }

        var before = Newest ?? state;
        Newest = state;
        foreach (var member in world.Members)
        {
            Require(!state.RemovedMembers.Contains(member.Id), "eviction", member, "was removed, although it has its data");
        }

        foreach (var known in state.Members.Where(known => !before.Configuration.Voters.Contains(known.Id)))
        {
            var member = world.Find(new Uri(known.PeerUrls[0]))!;
            if (JoinRules.IsJoining(known))
            {
                Require(state.Members.Count(JoinRules.IsJoining) == 1, "one-join", member, "joins together with another learner");
            }
            else if (!known.IsLearner)
            {
                world.Observers.Statistics.Count("promotions");
                Require(!member.StaysLearner, "learner-role", member, "was added by hand as a learner, but has become a voter");
                Require(
                    _firstStarts.TryGetValue(known.Id, out var start) && world.Events.Now - start.At >= 10 * VirtualTime.Second,
                    "promotion", member, "has become a voter less than 10 s after its first start");
            }
        }
    }

    private static void Require(bool holds, string rule, SimMember member, string otherwise)
    {
        if (!holds)
        {
            throw new Violation(rule, $"{member.Name} {otherwise}");
        }
    }
}
