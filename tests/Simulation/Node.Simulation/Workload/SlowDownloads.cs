using Kv.Node.Api.Responses;
using Kv.Node.Protocol;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

/// <summary>Holds half of a member's memory for responses. Checks that a response that fits passes, and that a larger one gets an error.</summary>
internal sealed class SlowDownloads(World world, History history, int number, SimMember member) : Client(world, history, number)
{
    protected override async Task WorkAsync()
    {
        var half = World.Swarm.ResponseBytes / 2;
        var held = await BeginAsync(half, VirtualTime.Second);
        var waiting = BeginAsync(half, ResponseBudget.WaitMax.Ticks + VirtualTime.Second);
        await PauseAsync(VirtualTime.Second);
        var fitting = await BeginAsync(half / 2, VirtualTime.Second);
        if ((held.Kind, fitting.Kind) != (AnswerKind.Value, AnswerKind.Value) || (await waiting).Error?.Message != EtcdErrors.ResponseMemoryBusy.Message)
        {
            World.Observers.Break(new Violation("availability", $"a response of {member.Name} waits for memory although it fits, or without an end"));
        }
    }

    private Task<Answer<Deliveries.Delivery>> BeginAsync(long bytes, long timeLimit) =>
        AskAsync(member, services => services.Loader.BeginStreamAsync(bytes, recipient: null, CancellationToken.None).AsTask(), timeLimit);
}
