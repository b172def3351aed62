using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

/// <summary>Reads, writes and renews two leases through one healthy member, and repeats failed requests. Checks that each succeeds
/// within its limit, and that the leases do not expire.</summary>
/// <param name="readLimit">The limit for reads and renewals.</param>
internal sealed class SteadyClient(World world, History history, int number, SimMember member, long readLimit, long writeLimit)
    : Client(world, history, number)
{
    private readonly long _election = world.Swarm.ElectionMs * VirtualTime.Millisecond;
    private int _writes;

    protected override long NextTimeout() => Math.Max(_election, writeLimit / 3);

    protected override async Task WorkAsync()
    {
        Task[] loops =
        [
            RepeatAsync("read", readLimit, async () => (await RangeAsync(member, Requests.Get("steady"))).Kind),
            RepeatAsync("write", writeLimit, async () => (await PutAsync(member, Requests.Put("steady", $"{Number}.{++_writes}"))).Kind),
            HoldAsync(3 * _election),
            HoldAsync(5 * _election),
        ];
        // Task.WhenAll may continue on the thread pool.
        foreach (var loop in loops)
        {
            await loop;
        }
    }

    private async Task HoldAsync(long timeToLive)
    {
        var request = new LeaseGrantRequest { TTL = timeToLive / VirtualTime.Second };
        var granted = await AskAsync(member, services => services.Leases.GrantAsync(request, Caller.Nobody, default).AsTask(), writeLimit);
        var id = granted.Value?.ID ?? throw new Violation("availability", $"{member.Name} granted no lease");
        await RepeatAsync("renewal", readLimit, async () =>
        {
            var answer = await AskAsync(member, services => services.Engine.Leases.RenewAsync(id, CancellationToken.None), readLimit);
            if (answer is { Kind: AnswerKind.Value, Value: 0 })
            {
                World.Observers.Break(
                    new Violation("lease-lost", $"{World.Swarm.Hardship}: lease {id} expired although it was renewed through {member.Name}"));
            }

            return answer.Kind;
        });
    }

    private async Task RepeatAsync(string what, long limit, Func<Task<AnswerKind>> request)
    {
        while (!IsStopping)
        {
            var deadline = World.Events.Now + limit;
            while (await request() != AnswerKind.Value && World.Events.Now <= deadline)
            {
                await PauseAsync(_election / 10);
            }

            if (World.Events.Now > deadline)
            {
                World.Observers.Break(new Violation(
                    "availability", $"{World.Swarm.Hardship}: no {what} through {member.Name} succeeded within {TimeSpan.FromTicks(limit)}"));
            }

            await PauseAsync(Chance.Between(0, _election));
        }
    }
}
