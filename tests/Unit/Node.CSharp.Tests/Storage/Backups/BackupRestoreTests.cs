using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Xunit;
using static Kv.Node.Tests.Storage.Backups.TestBackup;

namespace Kv.Node.Tests.Storage.Backups;

public sealed class BackupRestoreTests : IAsyncLifetime
{
    private readonly TestBackup _backup = new();

    public async ValueTask InitializeAsync() => await _backup.SnapshotAsync();

    public ValueTask DisposeAsync()
    {
        _backup.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>The log contains every kind of command, and continues after midnight.</summary>
    [Fact]
    public async Task Every_second_is_restored_with_all_data()
    {
        var hashes = new List<ulong> { _backup.State.StateHash() };
        foreach (var command in SampleCommands.OfEveryKind(1))
        {
            await _backup.ApplyAsync(command);
            hashes.Add(_backup.State.StateHash());
            if (hashes.Count % 3 == 0)
            {
                await _backup.SnapshotAsync();
            }
            else
            {
                _backup.Clock.Pass(TimeSpan.FromSeconds(1));
            }
        }

        await _backup.PassAsync(0);
        Assert.Equal(["2026-12-22/", "2026-12-23/"], await _backup.ListAsync(BackupNames.Log, default));
        for (var i = 0; i < hashes.Count; i++)
        {
            var restored = await _backup.RestoreAsync(Start + i + 1);
            Assert.Equal((hashes[i], null), (restored.State.StateHash(), restored.Note));
        }

        Assert.Equal([new RestoreRange(Start + 1, Start + hashes.Count)], await _backup.RangesAsync());
        Assert.Empty(await _backup.VerifyAsync());
    }

    [Fact]
    public async Task Unknown_times_and_those_after_the_end_are_refused_with_the_nearest_points()
    {
        await _backup.WriteAsync("a", isTimed: false);
        await _backup.PassAsync(4);
        await _backup.PassAsync(3);

        Assert.Equal([new(Start + 1, Start + 1), new(Start + 6, Start + 8)], await _backup.RangesAsync());
        Assert.EndsWith(
            "are not known; the nearest exact points are 2026-12-22T23:59:51Z and 2026-12-22T23:59:56Z", await _backup.RefusalAsync(Start + 3), StringComparison.Ordinal);
        Assert.EndsWith("later writes; the nearest exact point is 2026-12-22T23:59:58Z", await _backup.RefusalAsync(Start + 9), StringComparison.Ordinal);
        Assert.Equal(1, (await _backup.RestoreAsync(revision: 2)).State.KeyCount);
    }

    [Fact]
    public async Task A_second_whose_first_writes_may_be_earlier_is_refused_with_the_revision_before_them()
    {
        foreach (var (seconds, isEstimated) in new[] { (1, false), (2, true), (0, false), (1, true), (1, false) })
        {
            _backup.Clock.Pass(TimeSpan.FromSeconds(seconds));
            await _backup.WriteAsync("a", isEstimated: isEstimated);
        }

        await _backup.PassAsync(1);

        Assert.Equal([new(Start + 1, Start + 3), new(Start + 6, Start + 7)], await _backup.RangesAsync());
        Assert.Equal(2, (await _backup.RestoreAsync(Start + 3)).State.Revision);
        Assert.Contains("the nearest exact point is revision 2,", await _backup.RefusalAsync(Start + 4), StringComparison.Ordinal);
        Assert.Contains("the nearest exact point is revision 4,", await _backup.RefusalAsync(Start + 5), StringComparison.Ordinal);
        Assert.Equal(5, (await _backup.RestoreAsync(Start + 6)).State.Revision);
        Assert.Empty(await _backup.VerifyAsync());
    }

    [Fact]
    public async Task A_time_that_occurred_twice_is_refused()
    {
        await _backup.PassAsync(30);
        await _backup.WriteAsync("a");
        await _backup.PassAsync(1);
        _backup.Clock.Set(TimeSpan.FromSeconds(-20));
        await _backup.PassAsync(0);
        await _backup.PassAsync(30);

        Assert.Contains("occurred twice", await _backup.RefusalAsync(Start + 20), StringComparison.Ordinal);
        Assert.Equal(1, (await _backup.RestoreAsync(Start + 40)).State.KeyCount);
    }

    [Fact]
    public async Task Between_retained_snapshots_a_time_and_a_revision_are_refused()
    {
        await _backup.WriteAsync("a");
        await _backup.WriteAsync("b");
        await _backup.PassAsync(30);
        await _backup.SnapshotAsync();
        await _backup.PassAsync(30);
        await _backup.PruneAsync(new BackupOptions { KeepLog = default });

        Assert.Contains(
            "is no longer kept; the nearest exact points are",
            await _backup.RefusalAsync(Start + 10),
            StringComparison.Ordinal);
        Assert.EndsWith("the nearest exact points are revisions 1 and 3", await _backup.RefusalAsync(revision: 2), StringComparison.Ordinal);
        Assert.Empty(await _backup.VerifyAsync());
    }

    [Fact]
    public async Task A_piece_of_another_history_is_not_applied()
    {
        using var other = new TestBackup();
        await other.SnapshotAsync();
        await _backup.WriteAsync("first");
        await other.WriteAsync("second");
        await Task.WhenAll(_backup.PassAsync(1), other.PassAsync(1));
        await other.WriteAsync("more");
        await other.PassAsync(1);

        _backup.Objects[other.Log.End.Path] = other.Objects[other.Log.End.Path];

        Assert.Contains("another history", await _backup.RefusalAsync(), StringComparison.Ordinal);
        Assert.Contains("another history", Assert.Single(await _backup.VerifyAsync()), StringComparison.Ordinal);
        Assert.Equal([new(Start + 1, Start + 2)], await _backup.RangesAsync());
    }

    [Fact]
    public async Task A_lost_log_is_damage()
    {
        await _backup.DeleteAsync(_backup.NamesIn(BackupNames.Log), default);

        Assert.Contains("is missing", Assert.Single(await _backup.VerifyAsync()), StringComparison.Ordinal);
        Assert.EndsWith("the nearest exact point is 2026-12-22T23:59:51Z", await _backup.RefusalAsync(), StringComparison.Ordinal);
        Assert.Equal(1, (await _backup.RestoreAsync(Start + 1)).State.Revision);
    }

    [Fact]
    public async Task An_older_snapshot_and_the_log_replace_a_damaged_one()
    {
        await _backup.WriteAsync("a");
        _backup.Flip(_backup.NamesIn(BackupNames.Parts + (await _backup.SnapshotAsync()).PartPrefix)[0]);
        var warnings = new List<string>();

        var restored = await new BackupRestore(await _backup.OpenAsync(), null, warnings.Add, default).RunAsync(default);

        Assert.Equal(_backup.State.StateHash(), restored.State.StateHash());
        Assert.Contains("is damaged", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("copies log parts snapshots")]
    [InlineData("log parts snapshots copies")]
    [InlineData("log parts snapshots")]
    [InlineData("log snapshots parts")]
    [InlineData("parts log snapshots")]
    [InlineData("parts snapshots log")]
    [InlineData("snapshots log parts")]
    [InlineData("snapshots parts log")]
    public async Task A_copy_of_a_growing_backup_has_at_least_the_state_of_its_start(string order)
    {
        using var copy = new TestBackup();
        var hashes = new List<ulong>();
        foreach (var folder in order.Split(' '))
        {
            await _backup.WriteAsync(folder);
            await _backup.SnapshotAsync();
            hashes.Add(_backup.State.StateHash());
            Array.ForEach(_backup.NamesIn(folder), name => copy.Objects[name] = _backup.Objects[name]);
        }

        var warnings = new List<string>();
        Assert.Contains((await new BackupRestore(await copy.OpenAsync(), null, warnings.Add, default).RunAsync(default)).State.StateHash(), hashes);
        Assert.All(warnings, warning => Assert.Matches("^restored from other objects, because \\S+ is missing$", warning));
        Assert.True(warnings.Count == 0 || order.EndsWith("copies", StringComparison.Ordinal));
    }
}
