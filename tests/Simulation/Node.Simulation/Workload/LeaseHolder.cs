// Keeps a key alive with a lease for a while, and checks that the key exists for at least that time.
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Workload;

internal sealed class LeaseHolder(World world, History history, int number) : LeaseClient(world, history, number)
{
    /// <summary>Each lease has its own key: a put without a response may still be executed, and would attach the key to
    /// the earlier lease.</summary>
    private string Key => $"lease-{Lease}";

    protected override async Task WorkAsync()
    {
        while (!IsStopping)
        {
            if (await GrantAsync() && (await PutAsync(AnyMember(), Requests.Put(Key, $"{Lease}", Lease))).Value is not null)
            {
                await HoldAsync(Chance.Below(6));
            }

            await PauseAsync(Chance.Between(0, World.Swarm.ThinkMax));
        }
    }

    private async Task HoldAsync(int renewals)
    {
        while (!IsStopping)
        {
            await PauseAsync(Chance.Between(0, TimeToLive / 2));
            if (renewals-- > 0 && !await RenewAsync())
            {
                return;
            }

            var answer = await RangeAsync(AnyMember(), Requests.Get(Key));
            if (answer.Value is { Kvs.Count: 0 })
            {
                if (World.Events.Now < AliveUntil)
                {
                    throw new Violation(
                        "lease-early", $"{Key} was gone at {World.Events.Now}, but lease {Lease} should have lived until {AliveUntil}");
                }

                World.Observers.Statistics.Count("leases ended");
                return;
            }
        }
    }
}
