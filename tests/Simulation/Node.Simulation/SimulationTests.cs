// The simulator's tests: some seeds (scripts/simulate.sh tries others), seeds that failed before, and the same seed twice.
using Kv.Node.Platform;
using Kv.Node.Recording;
using Kv.Simulation.Checkers;
using Kv.Simulation.Faults;
using Kv.Simulation.Runs;
using Kv.Simulation.Time;
using Xunit;

namespace Kv.Simulation;

public sealed class SimulationTests(ITestOutputHelper output)
{
    private const ulong FirstSeed = 7_000_000;

    private const int SeedCount = 100;

    private const int EtcdSeeds = 40;

    private const int BackupSeeds = 30;

    private const int JoinSeeds = 24;

    [Fact]
    public void A_short_simulation_keeps_all_rules() =>
        MustPass(Enumerable.Range(SeedCount, 20).Select(i => SwarmOptions.Of(FirstSeed + (ulong)i)));

    [Fact]
    public void A_short_simulation_with_a_backup_keeps_all_rules() =>
        MustPass(
            Enumerable.Range(BackupSeeds, 6).Select(i => SwarmOptions.OfBackup(10 * (FirstSeed + (ulong)i))));

    [Fact]
    public void Seeds_keep_all_rules()
    {
        var total = MustPass(Enumerable.Range(0, SeedCount).Select(i => SwarmOptions.Of(FirstSeed + (ulong)i)));

        // A simulation with few events finds few errors.
        Assert.True(
            total.Elections > 80 && total.Starts > 300 && total.Ends > 150 && total.Operations > 5_000 && total.Snapshots > 20
            && total.WatchEvents > 1_000 && total.CountOf("handovers by priority") > 0
            && total.CountOf("compactions with a wrong clock") > 10
            && total.CountOf("large changes") > 0 && total.CountOf("repeated changes") > 20
            && total.CountOf("lists of changes") > 100,
            total.ToString());
    }

    [Fact]
    [Trait("Tier", "long")]
    public void Members_with_small_disks_recover_after_a_compaction()
    {
        // The last four send a burst of appends or forwarded writes to a member that is almost full.
        int[] seeds = [.. Enumerable.Range(0, 12), 22, 68, 130, 146];
        var total = MustPass(seeds.Select(seed => SwarmOptions.OfSpace((ulong)seed)));
        string[] kinds = ["Dedicated", "Shared", "Down"];
        Assert.All(kinds, kind => Assert.NotEqual(0, total.CountOf($"small disks {kind}")));
        Assert.Equal(0, total.CountOf("dedicated disks overrun"));
    }

    [Theory]
    [InlineData(nameof(ForwardingFault.Loss))]
    [InlineData(nameof(ForwardingFault.LossWithoutId))]
    [InlineData(nameof(ForwardingFault.ThinLink))]
    public void A_forwarded_change_ends_soon_and_is_repeated_only_if_it_was_lost(string fault)
    {
        var swarm = new SwarmOptions
        {
            Seed = 1,
            Members = 3,
            Changers = 1,
            SafetyTime = 3 * VirtualTime.Second,
            ForwardingFault = Enum.Parse<ForwardingFault>(fault),
        };
        Assert.Equal(1, MustPass([swarm]).CountOf($"forwarding with {fault}"));
    }

    [Fact]
    public void No_member_loses_a_secret_while_data_keys_are_created_and_replaced()
    {
        var total = MustPass(Enumerable.Range(1, 24).Select(seed => SwarmOptions.OfSecrets((ulong)seed)));
        string[] events = ["secrets written", "secrets read", "versions destroyed", "data keys replaced"];
        Assert.All(events, what => Assert.InRange(total.CountOf(what), 50, int.MaxValue));
        Assert.InRange(total.CountOf("members purged"), 10, int.MaxValue);
    }

    public static TheoryData<string> Hardships => [.. Enum.GetNames<Hardship>()[1..]];

    [Theory]
    [MemberData(nameof(Hardships))]
    public void A_healthy_majority_stays_available_and_keeps_its_leases(string hardship) =>
        MustPass(Enumerable.Range(0, int.MaxValue).Select(seed => SwarmOptions.Of((ulong)seed))
            .Where(swarm => swarm.Hardship == Enum.Parse<Hardship>(hardship)).Take(4));

    [Fact]
    public void Seeds_that_once_failed_pass()
    {
        var seeds = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "corpus.txt"))
            .Select(line => line.Split('#')[0].Trim()).Where(word => word.Length > 0).Select(ulong.Parse).ToArray();
        Assert.NotEmpty(seeds);
        MustPass(seeds.Select(SwarmOptions.Of));
    }

    [Fact]
    public void Ours_replace_members_of_etcd_and_keep_all_rules()
    {
        MustPass(Enumerable.Range(0, EtcdSeeds).Select(i => SwarmOptions.OfEtcd(FirstSeed + (ulong)i)));
    }

    [Fact]
    public void Machines_join_after_wipes_and_after_a_crash_at_every_step()
    {
        var total = MustPass(Enumerable.Range(0, JoinSeeds).Select(i => SwarmOptions.OfJoin(FirstSeed + (ulong)i)));
        string[] events =
        [
            .. Enum.GetNames<JoinPoint>().Select(point => $"crashes at {point}"), "crashes of the node", "crashes of the leader", "crashes of all",
            "wiped leaders", "wiped learners", "other wipes", "wipes during a join", "lost majorities", "new machines", "copied configurations",
            "adoptions", "repeated requests", "promotions",
        ];
        Assert.All(events, what => Assert.NotEqual(0, total.CountOf(what)));
        Assert.Equal(Simulator.Run(SwarmOptions.OfJoin(1)).Hash, Simulator.Run(SwarmOptions.OfJoin(1)).Hash);
    }

    /// <summary>The store is slow, fails at times or for ten minutes, clocks jump across midnight, and members are killed while they
    /// upload.</summary>
    [Fact]
    [Trait("Tier", "long")]
    public void Backups_are_complete_and_exact()
    {
        var total = MustPass(Enumerable.Range(0, BackupSeeds).Select(i => SwarmOptions.OfBackup(10 * (FirstSeed + (ulong)i))));
        Assert.True(total.UploadKills > 0, total.ToString());
    }

    [Fact]
    [Trait("Tier", "long")]
    public void Backups_stay_exact_for_months()
    {
        // These have found errors after pruning, with wrong clocks and with damaged objects.
        ulong[] known = [5, 31, 39, 118, 409, 433, 825, 8612310784, 8612320489, 72550421651031, 72550421651133, 72550421651308, 72550421651359];
        var total = MustPass(Enumerable.Range(0, BackupSeeds).Select(i => (10 * (FirstSeed + (ulong)i)) + 1).Concat(known).Select(SwarmOptions.OfBackup));
        Assert.True(TimeSpan.FromTicks(total.Time).TotalDays > 60 * BackupSeeds, total.ToString());
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(77UL)]
    [InlineData(4711UL)]
    public void A_seed_is_a_run(ulong seed)
    {
        var (first, second) = (Simulator.Run(seed), Simulator.Run(seed));
        Assert.True(first.Statistics.Events > 1_000);
        Assert.Equal((first.Hash, first.Statistics.Events), (second.Hash, second.Statistics.Events));
        Assert.NotEqual(first.Hash, Simulator.Run(seed + 1).Hash);
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(77UL)]
    [InlineData(4711UL)]
    public void A_seed_is_the_same_run_when_it_is_recorded_and_every_member_replays_it(ulong seed)
    {
        var directory = Directory.CreateTempSubdirectory("kv-recorded-seed-").FullName;
        try
        {
            Assert.Equal(Simulator.Run(seed).Hash, Simulator.Run(seed, recording: directory).Hash);
            var members = RecordingDirectories.Find(directory)
                .Select(path => new MemberReplay(new RecordingReader(new PhysicalDisk(), path))).ToArray();
            Assert.NotEmpty(members);
            var lines = MemberReplay.Together(members).Select(told => told.Line).ToArray();
            Assert.DoesNotContain(lines, line => line.Kind is "divergence" or "damage");
            Assert.Contains(lines, line => line.Text.StartsWith("leads term ", StringComparison.Ordinal));
            Assert.All(members, member => Assert.InRange(member.Steps, 100UL, ulong.MaxValue));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private Statistics MustPass(IEnumerable<SwarmOptions> seeds)
    {
        var (total, failed) = Seeds.RunAll(seeds, Environment.ProcessorCount);
        output.WriteLine(total.ToString());
        Assert.True(failed.Count == 0, failed.Count == 0 ? "" : Simulator.Explain(failed[0].Swarm));
        return total;
    }
}
