// Retries a write through one member until it succeeds, after all faults have ended.
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

internal sealed class LastWriter(World world, History history, int number, SimMember member) : Client(world, history, number)
{
    protected override async Task WorkAsync()
    {
        while (!member.IsGone && member.Engine?.Leadership.IsLearner != true
            && (await PutAsync(member, Requests.Put("last", $"{Number}.{World.Events.Now}"))).Value is null)
        {
            await PauseAsync(VirtualTime.Second / 10);
        }
    }
}
