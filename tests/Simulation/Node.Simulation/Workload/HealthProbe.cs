using Kv.Node.Api.Http;
using Kv.Node.Engine;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;
using Microsoft.AspNetCore.Http;

namespace Kv.Simulation.Workload;

/// <summary>Checks that a member does not report healthy for long while entries wait and nothing is committed.</summary>
internal sealed class HealthProbe(World world, History history, int number, SimMember member) : Client(world, history, number)
{
    /// <summary>In election timeouts. Slow disks get ten before they count as hung.</summary>
    private const int WaitMax = 15;

    public static HealthChecks ChecksOf(NodeEngine engine) =>
        new(engine.Store, engine.Context, engine.Leadership, engine.Health, backup: null)
        { IsClientPortOpen = true };

    protected override async Task WorkAsync()
    {
        var election = World.Swarm.ElectionMs * VirtualTime.Millisecond;
        var (commit, since) = (0UL, World.Events.Now);
        while (!IsStopping)
        {
            var answer = await AskAsync(member, services =>
                new HealthEndpoint(ChecksOf(services.Engine))
                    .ReasonAsync(QueryCollection.Empty, CancellationToken.None));
            var all = World.Serving.Select(serving => serving.Engine!.Raft.State.Status).ToList();
            if (all.Exists(raft => raft.Commit > commit) || all.TrueForAll(raft => raft.LastIndex <= commit))
            {
                (commit, since) = (all.Select(raft => raft.Commit).Append(commit).Max(), World.Events.Now);
            }
            else if (World.Events.Now - since > WaitMax * election)
            {
                World.Observers.Statistics.Count("probes without commits");
                if (answer is { Kind: AnswerKind.Value, Value: null })
                {
                    World.Observers.Break(new Violation("health", $"{member.Name} reports healthy, but nothing is committed after index {commit}"));
                }
            }

            await PauseAsync(election);
        }
    }
}
