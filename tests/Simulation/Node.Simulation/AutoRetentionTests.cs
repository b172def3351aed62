using Kv.Node.Options;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Runs;
using Xunit;

namespace Kv.Simulation;

/// <summary>Forty days with one write through each member per day. The clocks skip ahead.</summary>
[Trait("Tier", "extended")]
public sealed class AutoRetentionTests
{
    [Theory]
    [InlineData(AutoCompactionOptions.Auto, 10_000_000, 30)]
    [InlineData(AutoCompactionOptions.Auto, 100_000, 1)]
    [InlineData("24h", 10_000_000, 1)]
    public void Only_a_small_history_is_kept_for_30_days(string retention, long quota, int days)
    {
        var swarm = new SwarmOptions
        {
            Seed = 1,
            DiskSizes = [64 << 20, 64 << 20, 64 << 20],
            QuotaBytes = quota,
            AutoCompaction = new(AutoCompactionOptions.Periodic, retention),
            HeartbeatMs = 250,
            ValueBytes = 5_000,
            Keys = 1,
        };
        var world = new World(swarm, linesMax: 0);
        var run = new SpaceRun(world);
        List<long> revisions = [];
        for (var day = 0; day < 40; day++)
        {
            run.Pass(seconds: 5);
            Assert.All(world.Members, member => Assert.Equal(AnswerKind.Value, run.Put(member).Kind));
            run.Pass(seconds: 2);
            revisions.Add(world.Observers.Ledger.Last);
            world.Events.Skip(TimeSpan.FromHours(24.5).Ticks);
        }

        run.Pass(seconds: 5);
        Assert.Equal(revisions[^days], world.Members[0].Engine!.Store.State.CompactRevision);
    }
}
