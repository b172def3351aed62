using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

internal abstract class LeaseClient(World world, History history, int number) : Client(world, history, number)
{
    private int _leases;

    /// <summary>0 if the client has no lease.</summary>
    protected long Lease { get; private set; }

    /// <summary>Until when the lease is certain to live: counted from the client's request, and assuming the fastest
    /// possible clock.</summary>
    protected long AliveUntil { get; private set; }

    /// <summary>The granted time to live, in virtual time.</summary>
    protected long TimeToLive { get; private set; }

    protected async Task<bool> GrantAsync()
    {
        var request = new LeaseGrantRequest { ID = (Number * 1_000_000) + ++_leases, TTL = Chance.Between(1, 8) };
        var called = World.Events.Now;
        var answer = await AskAsync(AnyMember(), services => services.Leases.GrantAsync(request, Caller.Nobody, default).AsTask());
        if (answer.Value is not { } granted)
        {
            return false;
        }

        Lease = granted.ID;
        TimeToLive = granted.TTL * VirtualTime.Second;
        AliveUntil = called + ForSure(TimeToLive);
        return true;
    }

    /// <summary>Renews the lease. Returns false if it has expired.</summary>
    protected async Task<bool> RenewAsync()
    {
        var (called, id) = (World.Events.Now, Lease);
        var answer = await AskAsync(AnyMember(), services => services.Engine.Leases.RenewAsync(id, CancellationToken.None));
        if (answer.Kind != AnswerKind.Value)
        {
            return true;
        }

        if (answer.Value > 0)
        {
            AliveUntil = Math.Max(AliveUntil, called + ForSure(answer.Value * VirtualTime.Second));
            World.Observers.Statistics.Count("renewals");
            return true;
        }

        if (World.Events.Now < AliveUntil)
        {
            throw new Violation("lease-early", $"lease {id} was gone at {World.Events.Now}, but should have lived until {AliveUntil}");
        }

        return false;
    }

    private long ForSure(long time) => time / (1000 + World.Swarm.ClockDriftPermilleMax) * 1000;
}
