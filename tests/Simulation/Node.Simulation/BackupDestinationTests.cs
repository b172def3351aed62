// Destinations of backups that disappear or lose data at chosen moments.
using Kv.Node.Storage.Backups;
using Kv.Simulation.Network;
using Kv.Simulation.Runs;
using Xunit;
using static Kv.Simulation.Runs.BackupScenario;

namespace Kv.Simulation;

public sealed class BackupDestinationTests
{
    private const ulong FirstSeed = 7_000_000;

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public async Task A_backup_waits_for_its_share_and_resumes_without_a_gap(int members, bool restarts)
    {
        var cluster = new BackupScenario(members, FirstSeed);
        cluster.Bucket.Unmounted.UnionWith(cluster.Members);
        foreach (var member in cluster.Members.Where(_ => restarts))
        {
            member.Kill(cutsPower: true);
            member.Start();
        }

        cluster.Run(90);
        Assert.All(cluster.Members, cluster.AssertMissing);
        Assert.All(cluster.Members, member => Assert.True(KeeperOf(member).IsLate));

        cluster.Bucket.Unmounted.Clear();
        await cluster.AssertCompleteAsync();
        Assert.All(cluster.Members, member => Assert.Empty(KeeperOf(member).Report.Problem));
    }

    [Fact]
    public async Task A_share_that_returns_between_two_requests_is_not_claimed_again()
    {
        var (cluster, isClaimed) = (new BackupScenario(1, FirstSeed), false);
        cluster.Bucket.Refuses = name => isClaimed |= name == BackupNames.Owner;
        for (var requests = 1; requests <= 6; requests++)
        {
            cluster.Bucket.Unmounted.UnionWith(cluster.Members);
            cluster.Run(12);
            var end = cluster.Bucket.Requests + requests;
            cluster.RunUntil(() => cluster.Bucket.Requests >= end);
            cluster.Bucket.Unmounted.Clear();
            cluster.Run(12);
            Assert.False(isClaimed);
        }

        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public async Task A_member_without_its_share_leaves_the_backup_to_another_and_reports_its_true_age()
    {
        var cluster = new BackupScenario(3, FirstSeed);
        var first = cluster.Uploader;
        cluster.Bucket.Unmounted.Add(first);

        cluster.Run(90);

        cluster.AssertMissing(first);
        Assert.NotSame(first, cluster.Uploader);
        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public async Task Members_without_their_share_do_not_take_over_the_backup()
    {
        var cluster = new BackupScenario(3, FirstSeed);
        var first = cluster.Uploader;
        cluster.Bucket.Unmounted.UnionWith(cluster.Members.Where(member => member != first));
        first.Kill(cutsPower: true);

        cluster.Run(60);

        Assert.All(cluster.Bucket.Unmounted, cluster.AssertMissing);
        first.Start();
        await cluster.AssertCompleteAsync();
    }

    /// <summary>If the others are down, the new member is in the state that it has before their first response.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_member_without_its_share_begins_no_backup(bool areOthersDown)
    {
        var cluster = new BackupScenario(3, FirstSeed);
        var others = cluster.Members.ToList();
        var added = cluster.Add();
        cluster.Bucket.Unmounted.UnionWith(cluster.Members);
        added.Start();
        cluster.Run(20);
        if (areOthersDown)
        {
            others.ForEach(member => member.Kill(cutsPower: false));
            added.Kill(cutsPower: false);
            SetName(added, "");
            added.Start();
            cluster.Run(90);
            others.ForEach(member => member.Start());
            cluster.Run(30);
        }

        cluster.AssertMissing(added);
        cluster.Bucket.Unmounted.Clear();
        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public async Task A_deleted_backup_begins_again_after_init_and_a_member_that_was_down_continues_it()
    {
        var cluster = new BackupScenario(3, FirstSeed);
        var absent = cluster.Uploader;
        absent.Kill(cutsPower: false);
        cluster.Bucket.Objects.Clear();
        cluster.Run(60);
        Assert.Empty(cluster.Bucket.Objects);

        await BucketStore.Of(cluster.Bucket).PrepareAsync(default);
        cluster.Run(60);
        cluster.Bucket.Unmounted.UnionWith(cluster.Members.Where(member => member != absent));
        absent.Start();

        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public async Task A_member_with_another_name_for_the_backup_accepts_that_of_the_others()
    {
        var cluster = new BackupScenario(3, FirstSeed);
        var member = cluster.Uploader;
        member.Kill(cutsPower: false);
        SetName(member, "1-1-0");
        cluster.Bucket.Unmounted.UnionWith(cluster.Members.Where(other => other != member));
        member.Start();

        await cluster.AssertCompleteAsync();
    }

    [Theory]
    [InlineData(1, BackupNames.Log, false)]
    [InlineData(1, BackupNames.Log, true)]
    [InlineData(3, BackupNames.Log, false)]
    [InlineData(1, BackupNames.Snapshots, false)]
    [InlineData(1, BackupNames.Owner, false)]
    [InlineData(1, BackupNames.Owner, true)]
    public async Task A_backup_that_loses_its_newest_file_heals_itself(int members, string folder, bool restarts)
    {
        var cluster = new BackupScenario(members, FirstSeed);
        var (uploader, index) = (cluster.Uploader, KeeperOf(cluster.Uploader).Report.Index);
        cluster.RunUntil(() => KeeperOf(uploader).Report.Index > index);
        cluster.Run(3);

        cluster.Bucket.Objects.Remove(cluster.Bucket.Objects.Keys.Last(name => name.StartsWith(folder, StringComparison.Ordinal)));
        if (restarts)
        {
            uploader.Kill(cutsPower: true);
            uploader.Start();
        }

        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public async Task A_backup_has_no_gap_after_a_hundred_kills_during_uploads()
    {
        var cluster = new BackupScenario(3, FirstSeed);
        cluster.Bucket.KillPermille = 750;
        for (var kills = 1; kills <= 100; kills++)
        {
            cluster.RunUntil(() => cluster.Bucket.Kills >= kills);
        }

        cluster.Bucket.KillPermille = 0;
        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public async Task A_snapshot_that_loses_a_part_during_its_upload_is_not_added_to_the_backup()
    {
        var cluster = new BackupScenario(1, FirstSeed);
        var known = cluster.Bucket.Objects.Keys.ToHashSet();
        string? NewPart() => cluster.Bucket.Objects.Keys.FirstOrDefault(name => name.StartsWith(BackupNames.Parts, StringComparison.Ordinal) && !known.Contains(name));
        cluster.RunUntil(() => NewPart() is not null);
        var part = NewPart()!;
        cluster.RunUntil(() => cluster.Bucket.LastRead == part);

        cluster.Bucket.Objects.Remove(part);

        await cluster.AssertCompleteAsync();
    }

    [Fact]
    public void A_running_member_does_not_write_to_the_backup_of_another_cluster()
    {
        var (cluster, other) = (new BackupScenario(1, FirstSeed), new BackupScenario(1, FirstSeed + 1));
        var member = cluster.Uploader;
        // Replace the share between two uploads.
        cluster.RunUntil(() => KeeperOf(member).Age > TimeSpan.FromSeconds(3) && KeeperOf(member).Age < TimeSpan.FromSeconds(4));
        other.Bucket.Objects.ToList().ForEach(found => cluster.Bucket.MountPoint.Add(found.Key, found.Value));
        cluster.Bucket.Unmounted.Add(member);

        cluster.Run(30);

        Assert.Equal(other.Bucket.Objects.Keys, cluster.Bucket.MountPoint.Keys);
        Assert.Contains("has the backup of another cluster", KeeperOf(member).Report.Problem, StringComparison.Ordinal);
    }
}
