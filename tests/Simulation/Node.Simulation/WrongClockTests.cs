using System.Text;
using Kv.Core.V2;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Kv.Node.V2;
using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Network;
using Kv.Simulation.Runs;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;
using Xunit;

namespace Kv.Simulation;

/// <summary>Clusters whose only fault is the clock of m1. All the time, the simulator checks that no revision
/// that is younger than the retention is gone.</summary>
public sealed class WrongClockTests
{
    private const int RetentionSeconds = 30;

    private World _world = null!;

    private SimMember Wrong => _world.Members[0];

    private long Compacted => _world.Observers.Retention!.Compacted;

    [Theory]
    [InlineData(2, 0, 365)]
    [InlineData(3, 0, 365)]
    [InlineData(3, 0, -365)]
    [InlineData(2, 1, 365)]
    [InlineData(3, 2, 365)]
    [InlineData(3, 2, -365)]
    public void A_leader_that_boots_with_a_wrong_clock_compacts_only_old_history(
        int members, int etcd, int days)
    {
        Start(members, etcd);
        var revision = Write();
        RestartAndLead(TimeSpan.FromDays(days));
        RunUntil(() => Compacted >= revision);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Revisions_do_not_look_old_after_a_clock_that_was_behind_is_corrected(int members)
    {
        Start(members, error: TimeSpan.FromDays(-365));
        // Without the third member, no majority corrects the clock.
        _world.Members.ElementAtOrDefault(2)?.Kill(cutsPower: false);
        Run(1);
        var revision = Write();
        RestartAndLead(TimeSpan.Zero);
        RunUntil(() => Compacted >= revision);
    }

    [Theory]
    [InlineData(365)]
    [InlineData(-365)]
    public void Two_voters_compact_although_their_clocks_always_differ(int days)
    {
        Start(2, error: TimeSpan.FromDays(days));
        var revision = Write();
        RunUntil(() => Compacted >= revision);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Revisions_age_while_the_whole_cluster_is_off(int members)
    {
        Start(members);
        var revision = Write();
        _world.Members.ToList().ForEach(member => member.Kill(cutsPower: false));
        Run(RetentionSeconds);
        _world.Members.ToList().ForEach(member => member.Start());
        Run(RetentionSeconds / 3);
        Assert.Equal(revision, Compacted);
    }

    [Theory]
    [InlineData(3, 60, "The clock of member m1 is more than 5 seconds ahead of a majority of the voters.")]
    [InlineData(3, -60, "The clock of member m1 is more than 5 seconds behind a majority of the voters.")]
    [InlineData(2, -60, "The clock of member m2 is more than 5 seconds ahead of member m1.")]
    public void Every_member_names_the_clock_that_differs(int members, int seconds, string warning)
    {
        Start(members, error: TimeSpan.FromSeconds(seconds));
        Assert.All(_world.Members, member => Assert.Equal(
            [$"{warning} Synchronize the clocks."], member.Engine!.Context.Warnings.Current));

        Wrong.Clock.Offset = TimeSpan.FromSeconds(4);
        Assert.All(_world.Members, member => Assert.Empty(member.Engine!.Context.Warnings.Current));
    }

    [Theory]
    [InlineData(2, 365)]
    [InlineData(3, 365)]
    [InlineData(3, -365)]
    public void A_v2_key_expires_on_time_under_a_leader_with_a_wrong_clock(int members, int days)
    {
        Start(members);
        var key = Encoding.ASCII.GetBytes("/key");
        var now = _world.Events.UtcNow.ToUnixTimeMilliseconds() * 1_000_000;
        var request = new V2Request(V2Operation.Set, key, now) { ExpiresNs = now + 20_000_000_000 };
        var end = _world.Events.Now + (20 * VirtualTime.Second);
        Call(services => services!.Engine.Store.WriteV2Async(request, default));

        RestartAndLead(TimeSpan.FromDays(days));
        RunUntil(() => Wrong.Engine!.Store.State.V2.Find(key) is (not null, _));
        Assert.InRange(_world.Events.Now, end - VirtualTime.Millisecond, end + VirtualTime.Second);
    }

    [Theory]
    [InlineData(2, 400)]
    [InlineData(3, 400)]
    [InlineData(3, -400)]
    public void An_uploader_whose_clock_is_wrong_for_days_costs_no_snapshot(int members, int days)
    {
        var cluster = new BackupScenario(members, seed: 1);
        var (uploader, taken) = (cluster.Uploader, cluster.NamesIn(BackupNames.Snapshots).ToHashSet());
        for (var day = 0; day < 6; day++)
        {
            uploader.Clock.Offset = TimeSpan.FromDays(day < 3 ? days : 0);
            cluster.Run(25);
            taken.UnionWith(cluster.NamesIn(BackupNames.Snapshots));
            cluster.Skip(TimeSpan.FromHours(25));
        }

        cluster.Run(25);
        Assert.Empty(taken.Except(cluster.NamesIn(BackupNames.Snapshots)));
    }

    private void Start(int members, int etcd = 0, TimeSpan error = default)
    {
        var swarm = new SwarmOptions
        {
            Seed = 1,
            Members = members,
            EtcdMembers = etcd,
            EtcdRelease = "3.6.14",
            EtcdUpgrade = "3.6.14",
            WrongClockMember = 1,
            AutoCompaction = new(AutoCompactionOptions.Periodic, $"{RetentionSeconds}s"),
        };
        _world = new World(swarm, linesMax: 0);
        Wrong.Clock.Offset = error;
        RunUntil(() => _world.Serving.Count() == members);
        Lead();
    }

    /// <summary>Returns the revision of a write, once the members have recorded its time.</summary>
    private long Write()
    {
        var put = new Common.Protos.PutRequest { Key = Requests.Get("key").Key };
        Call(services => services!.Kv.PutAsync(put, Core.Auth.Caller.Nobody, default).AsTask());
        Run(2);
        return _world.Observers.Ledger.Last;
    }

    private void Call<T>(Func<NodeServices?, Task<T>> request)
    {
        AnswerKind? outcome = null;
        _world.Call(Links.Clients, Wrong, isClient: true, request, answer => outcome = answer.Kind);
        RunUntil(() => outcome is not null);
        Assert.Equal(AnswerKind.Value, outcome);
    }

    private void RestartAndLead(TimeSpan error)
    {
        Wrong.Clock.Offset = error;
        BackupScenario.Restart(Wrong);
        RunUntil(() => Wrong.Services is not null);
        Lead();
    }

    private void Lead() => RunUntil(() =>
    {
        WrongClock.MoveLeaderTo(_world, Wrong);
        Run(1);
        return Wrong.Engine!.Leadership.IsHere;
    });

    private void Run(double seconds)
    {
        Simulator.RunFor(_world, (long)(seconds * VirtualTime.Second));
        Assert.Null(_world.Observers.Broken);
    }

    private void RunUntil(Func<bool> condition)
    {
        var end = _world.Events.Now + (3 * RetentionSeconds * VirtualTime.Second);
        while (!condition())
        {
            Assert.True(_world.Events.Now < end, "the condition does not hold");
            Run(0.1);
        }
    }
}
