using Kv.Node.Options;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Runs;
using Xunit;

namespace Kv.Simulation;

/// <summary>A year of light load on unequal disks, with the retention of --join. The clocks skip the hours
/// between the writes. Without compaction, the smallest disk would be full within a month.</summary>
[Trait("Tier", "long")]
public sealed class UnattendedYearTests
{
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 200_000)]
    [InlineData(false, 200_000)]
    public void Writes_never_stay_refused_and_nothing_keeps_growing(bool isOffAtNight, long quota)
    {
        var swarm = new SwarmOptions
        {
            Seed = 1,
            DiskSizes = [16 << 20, 2 << 20, 4 << 20],
            QuotaBytes = quota,
            AutoCompaction = new(AutoCompactionOptions.Periodic, "24h"),
            HeartbeatMs = 250,
            ValueBytes = 5_000,
        };
        var world = new World(swarm, linesMax: 0);
        var run = new SpaceRun(world);
        var days = new List<(long Files, long Rows)>();
        for (var day = 0; day < 365; day++)
        {
            // A runaway job fills the store in each quarter. Its history expires two mornings later.
            var sinceFlood = (day + 45) % 90;
            for (var shift = 0; shift < 3; shift++)
            {
                world.Events.Skip(TimeSpan.FromHours(4).Ticks);
                run.Pass(seconds: 1.5);
                if (sinceFlood is not 1)
                {
                    run.AllAcceptWrites();
                }
            }

            if (sinceFlood == 0)
            {
                var answers = Enumerable.Range(0, 1_000).Select(_ => run.Put(world.Members[0]));
                var refusal = answers.First(answer => answer.Kind != AnswerKind.Value);
                Assert.Equal("etcdserver: mvcc: database space exceeded", refusal.Error?.Message);
            }

            run.Pass(seconds: 1.5);
            if (sinceFlood > 10)
            {
                var rows = world.Members[0].Engine!.Store.State.RowCount;
                days.Add((world.Members.Sum(member => member.Disk.UsedBytes), rows));
            }

            var stopped = world.Members.Where(_ => isOffAtNight).ToList();
            stopped.ForEach(member => member.Kill(cutsPower: false));
            world.Events.Skip(TimeSpan.FromHours(12).Ticks);
            stopped.ForEach(member => member.Start());
            run.Pass(seconds: 3);
        }

        Assert.All(days, day => Assert.InRange(day.Rows, 9, 30));
        var firstHalf = days[..(days.Count / 2)].Max(day => day.Files);
        Assert.InRange(days.Max(day => day.Files), firstHalf, firstHalf * 1.2);
    }
}
