// The second phase, without faults: within a limit, the cluster must have a leader, writes through every member must
// succeed, and all members must reach the same state. Otherwise it is stuck. A cluster with etcd members must do so
// twice: with them, and after their removal.
using Kv.Node.Engine.EtcdInterop;
using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;

namespace Kv.Simulation.Runs;

internal sealed class LivenessCheck(World world, ClientGroup clients, Operator operators)
{
    /// <summary>The limit in virtual time. It is longer than all timeouts of clients and members.</summary>
    private const long Limit = 90 * VirtualTime.Second;

    public void Run()
    {
        clients.Stop();
        Until(() => clients.IsDone, "clients are still waiting");
        Until(AllServe, "members do not serve");
        Converge();
        if (world.Swarm.EtcdMembers > 0)
        {
            Until(FollowsEtcd, "the cluster does not follow the release of its etcd members");
            world.Observers.Statistics.Count("takeovers under faults", HasOwnForm() ? 1 : 0);
            operators.RemoveEtcd();
            Until(HasOwnForm, "the cluster does not switch to Kv's own format");
            Converge();
        }
    }

    private void Converge()
    {
        clients.WriteThroughAll();
        Until(() => clients.IsDone, "writes do not succeed");
        Until(HasConverged, "members do not reach the same state");
        if (world.Observers.Broken is null)
        {
            world.Observers.OnConverged(Members());
        }
    }

    /// <summary>The members in the newest state that can take part.</summary>
    private SimMember[] Members()
    {
        var newest = world.Running.Where(member => member.Engine is not null).MaxBy(member => member.Engine!.Store.State.AppliedIndex);
        var members = newest?.Engine!.Store.State.Members.Select(member => world.Find(new Uri(member.PeerUrls[0]))!) ?? world.Members;
        return [.. members.Where(member => !member.HasLostData)];
    }

    private bool AllServe() => Members().All(member => member.Services is not null);

    private bool HasOwnForm() => Members().All(member => member.Engine is { Store.State.Etcd: null });

    /// <summary>Also true if the release of a member that has lost its data is unknown.</summary>
    private bool FollowsEtcd()
    {
        var members = Members();
        var release = EtcdReleases.MostCommonOf(members.Where(member => member.IsOfEtcd).Select(member => member.EtcdRelease));
        return release.Length == 0 || world.Members.Any(member => member.HasLostData)
            || members.All(member => member.Engine is { } engine && (engine.Store.State.Etcd is null || engine.Store.State.Etcd.Release == release));
    }

    private bool HasConverged()
    {
        var members = Members();
        return members.All(member => member.Engine is not null)
            && members.Select(member => member.Engine!.Store.State.AppliedIndex).Distinct().Count() == 1
            && members.All(member => member.Engine!.Raft.State.Status.LastIndex == member.Engine.Store.State.AppliedIndex);
    }

    private void Until(Func<bool> condition, string otherwise)
    {
        var end = world.Events.Now + Limit;
        while (world.Observers.Broken is null && !condition())
        {
            if (world.Events.Now >= end)
            {
                world.Observers.Break(new Violation("liveness", $"{otherwise}: {Describe()}"));
                return;
            }

            Simulator.RunFor(world, VirtualTime.Second / 10);
        }
    }

    private string Describe() => string.Join("; ", Members().Select(member => member.Engine is not { } engine
        ? $"{member.Name} is down after {member.Starts} starts"
        : $"{member.Name} {engine.Raft.State.Status.Role} of term {engine.Leadership.Term}, leader {engine.Leadership.Leader:x}, applied {engine.Store.State.AppliedIndex}"
            + $" of {engine.Raft.State.Status.LastIndex}{(member.Services is null ? ", not serving" : "")}"));
}
