using System.Linq;
using System.Threading.Tasks;

namespace Kv.PowerShell.Remote;

/// <summary>Adds the inventories of running members to the facts of a recovery. Those of stopped members and
/// of the source come with their other facts.</summary>
internal static class RunningInventories
{
    public static ClusterFacts WithInventories(this ClusterFacts facts, Fleet fleet)
    {
        // A member that has not responded so far would only delay the plan.
        var access = facts.Current
            .Where(m => m.IsRunning)
            .Where(m => m.IsReady == Answer.Yes || m.Data.Revision is not null)
            .ToDictionary(m => m.Index, fleet.AccessTo);
        return facts with
        {
            Machines = fleet.OnAll(facts.Machines, machine =>
                access.TryGetValue(machine.Index, out var client)
                    ? client.WithInventoryAsync(machine)
                    : Task.FromResult(machine)),
        };
    }
}
