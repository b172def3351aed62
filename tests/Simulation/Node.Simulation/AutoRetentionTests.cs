using Kv.Core.Auth;
using Kv.Node.Options;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Runs;
using Kv.Simulation.Workload;
using Xunit;

namespace Kv.Simulation;

/// <summary>Forty days of writes. The clocks skip the time between them.</summary>
public sealed class AutoRetentionTests
{
    private const long Budget = 500_000;

    /// <summary>An hourly write that takes about 2,000 bytes fills the budget in ten days. In the quiet
    /// days before, the history takes almost no space.</summary>
    [Theory]
    [InlineData(0, 1_850, 0, 10)]
    [InlineData(0, 0, 850, 10)]
    [InlineData(20, 1_850, 0, 10)]
    [InlineData(30, 40_000, 0, 1)]
    public void A_writer_that_exceeds_the_budget_shortens_the_history_gradually(
        int quietDays, int valueBytes, int commentLength, int daysLeft)
    {
        var swarm = new SwarmOptions
        {
            Seed = 1,
            Members = 1,
            DiskSizes = [256 << 20],
            QuotaBytes = 10 * Budget,
            AutoCompaction = new(AutoCompactionOptions.Periodic, AutoCompactionOptions.Auto),
            HeartbeatMs = 250,
        };
        var world = new World(swarm, linesMax: 0);
        var (run, member) = (new SpaceRun(world), world.Members[0]);
        var writer = Caller.Nobody.WithComment(new string('c', commentLength));
        run.Pass(seconds: 15);

        // The write of hour 0 has revision 2.
        var hoursKept = 0L;
        for (var hour = 0; hour < 40 * 24; hour++)
        {
            var isQuiet = hour < quietDays * 24;
            var put = Requests.Put("k", isQuiet ? "" : new string('v', valueBytes));
            Assert.Equal(AnswerKind.Value, run.Put(member, put, writer).Kind);
            run.Pass(seconds: 2);
            world.Events.Skip(TimeSpan.FromHours(1).Ticks);
            run.Pass(seconds: 2);

            var state = member.Engine!.Store.State;
            var kept = state.Revision + 1 - Math.Max(2, state.CompactRevision);
            Assert.InRange(kept, Math.Max(Math.Min(hour + 1, 24), hoursKept * 9 / 10), (30 * 24) + 1);
            // While the quiet days are removed, the store holds about 36 hours of the writer.
            Assert.InRange(state.SizeBytes, 0, Math.Max(Budget * 1.02, 40.0 * valueBytes));
            hoursKept = kept;
        }

        Assert.InRange(hoursKept, daysLeft * 24, daysLeft * 24 * 1.1);
    }

    [Theory]
    [InlineData(AutoCompactionOptions.Auto, 10_000_000, 30)]
    [InlineData(AutoCompactionOptions.Auto, 100_000, 2)]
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
