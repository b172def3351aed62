// Snapshots, pruning, checks and keys of a running backup.
using Kv.Node.Storage.Backups;
using Kv.Simulation.Runs;
using Xunit;
using static Kv.Simulation.Runs.BackupScenario;

namespace Kv.Simulation;

public sealed class BackupUpkeepTests
{
    private const ulong Seed = 7_100_000;

    [Fact]
    public async Task A_member_withdraws_its_point_if_the_log_before_the_snapshot_of_another_is_lost()
    {
        var cluster = new BackupScenario(3, Seed);
        var (member, count) = (cluster.Uploader, cluster.NamesIn(BackupNames.Snapshots).Length);
        cluster.RunUntil(() => cluster.NamesIn(BackupNames.Snapshots).Length == count + 1);
        cluster.Run(7);
        member.Process!.Pause();
        var second = KeeperOf(member).Report.Latest / 1_000;
        cluster.RunUntil(() => cluster.NamesIn(BackupNames.Snapshots).Length == count + 2);
        cluster.Bucket.Refuses = _ => true;
        cluster.Bucket.Objects.Remove((await BackupTimeline.OfAsync(await cluster.OpenAsync(), default)).PieceAt(second)!.Path);
        cluster.Run(10);

        member.Process.Resume();
        cluster.Run(20);

        Assert.Equal(0, KeeperOf(member).Report.Latest);
    }

    [Fact]
    public async Task Failing_snapshots_stay_visible_on_all_members_and_leave_no_parts()
    {
        var cluster = new BackupScenario(3, Seed);
        cluster.Bucket.Refuses = name => name.StartsWith(BackupNames.Snapshots, StringComparison.Ordinal);
        cluster.Run(40);
        cluster.RunUntil(() => cluster.NamesIn(BackupNames.Uploads).Length == 0);
        cluster.Run(1);
        var parts = cluster.NamesIn(BackupNames.Parts);

        for (var i = 0; i < 60; i++)
        {
            cluster.Run(1);
            Assert.All(cluster.Members, member => Assert.Equal(("no space left", false), (KeeperOf(member).Report.Problem, KeeperOf(member).IsLate)));
        }

        cluster.RunUntil(() => cluster.NamesIn(BackupNames.Parts).SequenceEqual(parts));
        cluster.Bucket.Refuses = _ => false;
        await cluster.AssertCompleteAsync();
        Assert.All(cluster.Members, member => Assert.Empty(KeeperOf(member).Report.Problem));
    }

    [Fact]
    public void A_full_destination_is_pruned()
    {
        var cluster = new BackupScenario(1, Seed);
        var (keeper, oldest) = (KeeperOf(cluster.Uploader), cluster.NamesIn(BackupNames.Snapshots)[0]);
        cluster.Bucket.Refuses = _ => cluster.Bucket.Objects.ContainsKey(oldest);
        cluster.Run(70);
        Assert.True(keeper.IsLate);

        cluster.Skip(TimeSpan.FromDays(8));

        cluster.RunUntil(() => !keeper.IsLate && keeper.Report.Problem.Length == 0);
    }

    [Fact]
    public async Task Lost_parts_are_reported_until_they_are_uploaded_again()
    {
        var cluster = new BackupScenario(1, Seed);
        var keeper = KeeperOf(cluster.Uploader);
        cluster.StopWrites();
        cluster.Run(30);
        Array.ForEach([.. BackupNames.WithCopy(BackupNames.Parts).SelectMany(cluster.NamesIn)], name => cluster.Bucket.Objects.Remove(name));

        cluster.RunUntil(() => keeper.Report.Problem.Contains("is missing or damaged", StringComparison.Ordinal));

        Assert.Equal(0, keeper.Report.Latest);
        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public async Task The_daily_check_repairs_an_old_part()
    {
        var cluster = new BackupScenario(3, Seed);
        var part = cluster.NamesIn(BackupNames.Parts)[0];
        var (content, before) = (cluster.Bucket.Objects[part], KeeperOf(cluster.Uploader).Report.Checked);
        cluster.Bucket.Objects[part] = content[1..];

        cluster.Skip(TimeSpan.FromDays(1));
        cluster.RunUntil(() => cluster.Members.All(member => KeeperOf(member).Report.Checked > before));

        Assert.Equal(content, cluster.Bucket.Objects[part]);
        Assert.Empty(await BackupVerification.RunAsync(await cluster.OpenAsync(), null, default).ToListAsync());
    }

    [Fact]
    public async Task A_clock_that_was_ahead_neither_stops_snapshots_nor_prunes()
    {
        var cluster = new BackupScenario(1, Seed);
        var (member, before) = (cluster.Uploader, cluster.NamesIn(BackupNames.Snapshots));
        member.Clock.Offset = TimeSpan.FromDays(400);
        cluster.Run(60);
        member.Clock.Offset = TimeSpan.Zero;
        var back = member.Clock.GetUtcNow().ToUnixTimeSeconds();
        cluster.Run(40);

        var timeline = await BackupTimeline.OfAsync(await cluster.OpenAsync(), default);
        Assert.Empty(before.Except(cluster.NamesIn(BackupNames.Snapshots)));
        Assert.InRange(timeline.Intact[^1].Second, back + 15, back + 40);
        Assert.Null(timeline.PieceAt(back - 30));
        Assert.NotNull(timeline.PieceAt(back + 10));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_without_the_key_adds_nothing(bool isOwnerLost)
    {
        var cluster = new BackupScenario(1, Seed);
        var member = cluster.Uploader;
        cluster.Bucket.Keys = [new byte[32]];
        Restart(member);
        cluster.Run(8);
        member.Kill(cutsPower: false);
        cluster.Run(1);
        cluster.Bucket.Objects.Remove(isOwnerLost ? BackupNames.Owner : "");
        var before = cluster.NamesIn("");

        cluster.Bucket.Keys = [];
        member.Start();
        cluster.Run(30);

        Assert.Contains("--backup-key-file is required", KeeperOf(member).Report.Problem, StringComparison.Ordinal);
        Assert.Equal(before, cluster.NamesIn(""));
    }

    [Fact]
    public async Task An_old_key_can_be_removed_even_in_a_quiet_cluster()
    {
        var cluster = new BackupScenario(1, Seed);
        var member = cluster.Uploader;
        byte[] old = new byte[32], current = [1, .. new byte[31]];
        cluster.StopWrites();
        foreach (var keys in new byte[][][] { [old], [current, old] })
        {
            cluster.Bucket.Keys = keys;
            Restart(member);
            cluster.Run(30);
        }

        Assert.Equal(2, (await (await cluster.OpenAsync()).ListKeysAsync(default)).Count);
        foreach (var days in new[] { 31, 2 })
        {
            cluster.Skip(TimeSpan.FromDays(days));
            cluster.Run(20);
        }

        Assert.Single(await (await cluster.OpenAsync()).ListKeysAsync(default));
        cluster.Bucket.Keys = [current];
        Restart(member);
        await cluster.AssertCompleteAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_object_gets_older_than_the_retention(bool isQuiet)
    {
        var cluster = new BackupScenario(1, Seed);
        if (isQuiet)
        {
            cluster.StopWrites();
        }

        for (var day = 0; day < 70; day += 2)
        {
            cluster.Skip(TimeSpan.FromDays(2));
            Assert.Empty(cluster.Bucket.OlderThan(TimeSpan.FromDays(30)));
            var (keeper, before) = (KeeperOf(cluster.Members[0]), KeeperOf(cluster.Members[0]).Report.Checked);
            cluster.RunUntil(() => keeper.Report.Checked > before);
        }

        Assert.Empty(await BackupVerification.RunAsync(await cluster.OpenAsync(), null, default).ToListAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_snapshots_do_not_depend_on_an_unreadable_part(bool canBeReplaced)
    {
        var cluster = new BackupScenario(1, Seed);
        cluster.StopWrites();
        cluster.Run(30);
        var newest = await (await cluster.OpenAsync()).NewestAsync(default);
        cluster.Bucket.Archived.UnionWith(BackupNames.WithCopy(newest!.Manifest!.Rows[0].Part.Path));
        cluster.Bucket.Refuses = name => !canBeReplaced && cluster.Bucket.Archived.Contains(name);

        cluster.Skip(TimeSpan.FromDays(1));
        cluster.Run(30);

        var archive = await cluster.OpenAsync();
        Assert.Equal(newest.Name.Index, (await new BackupRestore(archive, null, Assert.Fail, default).RunAsync(default)).State.AppliedIndex);
        Assert.Equal(canBeReplaced, (await BackupTimeline.OfAsync(archive, default)).Intact.Contains(newest.Name));
    }

    [Fact]
    public async Task An_unreadable_old_manifest_stops_neither_snapshots_nor_restores()
    {
        var cluster = new BackupScenario(1, Seed);
        var (member, before) = (cluster.Uploader, cluster.NamesIn(BackupNames.Snapshots));
        cluster.Bucket.Archived.UnionWith([.. BackupNames.WithCopy(before[0]), BackupNames.Owner]);

        Restart(member);
        cluster.Run(50);

        var archive = await cluster.OpenAsync();
        Assert.True(archive.Snapshots.Count > before.Length);
        Assert.Equal(("", 1), (KeeperOf(member).Report.Problem, KeeperOf(member).Report.Damaged));
        Assert.True((await new BackupRestore(archive, null, Assert.Fail, default).RunAsync(default)).State.AppliedIndex >= KeeperOf(member).Report.Index);
    }

    [Fact]
    public async Task A_damaged_log_withdraws_the_latest_point_until_the_backup_has_it_again()
    {
        var cluster = new BackupScenario(1, Seed);
        var keeper = KeeperOf(cluster.Uploader);
        cluster.Bucket.Refuses = name => name.StartsWith(BackupNames.Uploads, StringComparison.Ordinal);
        cluster.Run(30);
        cluster.Bucket.Objects[(await cluster.OpenAsync()).Pieces[^3].Path][^1] ^= 1;

        cluster.Skip(TimeSpan.FromDays(1));
        cluster.RunUntil(() => keeper.Report is { Latest: 0, Damaged: 1 });
        cluster.Bucket.Refuses = _ => false;
        cluster.RunUntil(() => keeper.Report.Latest > 0);

        Assert.Null((await new BackupRestore(await cluster.OpenAsync(), null, Assert.Fail, default).RunAsync(new(keeper.Report.Latest / 1_000, null))).Note);
    }
}
