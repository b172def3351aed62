using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Xunit;

namespace Kv.Node.Tests.Storage.Backups;

public sealed class SharedPartsTests(ITestOutputHelper output)
{
    private static readonly BackupOptions KeepNothing = new() { KeepLog = default, KeepSnapshots = default, KeepDaily = default };

    [Fact]
    [Trait("Tier", "extended")]
    public Task A_snapshot_costs_what_has_changed() => AssertCostsAsync(days: 2);

    [Fact]
    [Trait("Tier", "long")]
    public Task A_month_of_snapshots_costs_less_than_five_stores() => AssertCostsAsync(days: 33);

    /// <summary>Each hour overwrites a random 0.1 % of the keys. Unless KV_FULL_SIZE is set, a store of 1 GB and its parts are scaled
    /// down. The number of parts stays the same, and so does the size of the manifests.</summary>
    private async Task AssertCostsAsync(int days)
    {
        const int storeBytes = 1_000_000_000, valueBytes = 10_000;
        var scale = Environment.GetEnvironmentVariable("KV_FULL_SIZE") is null ? 50 : 1;
        var keys = storeBytes / valueBytes / scale;
        using var backup = new TestBackup { PartBytes = new BackupOptions().PartBytes / scale };
        var (random, value) = (new Random(1), new byte[valueBytes]);
        await WriteAsync(Enumerable.Range(0, keys));
        await backup.SnapshotAsync();
        long uploadMax = 0, keptMax = 0;
        for (var hour = 1; hour <= days * 24; hour++)
        {
            await WriteAsync(Enumerable.Range(0, keys / 1_000).Select(_ => random.Next(keys)));
            await backup.ApplyAsync(Command.NewCompact(backup.State.Revision));
            await backup.PassAsync(3_599);
            var before = Size();
            await backup.SnapshotAsync();
            uploadMax = Math.Max(uploadMax, Size() - before);
            if (hour % 24 == 0)
            {
                await backup.PruneAsync(new BackupOptions());
                keptMax = Math.Max(keptMax, Size());
            }
        }

        output.WriteLine($"largest upload {(double)uploadMax / storeBytes:P2}, most kept {(double)keptMax / storeBytes:F2} stores");
        Assert.InRange(uploadMax, 1, storeBytes / 50);
        Assert.InRange(keptMax, storeBytes, 5L * storeBytes);
        Assert.Equal(backup.State.StateHash(), (await backup.RestoreAsync()).State.StateHash());

        long Size() => backup.Objects.Sum(found => found.Value.LongLength * (found.Key.Contains(BackupNames.Snapshots, StringComparison.Ordinal) ? 1 : scale));

        async Task WriteAsync(IEnumerable<int> numbers)
        {
            foreach (var number in numbers)
            {
                random.NextBytes(value);
                await backup.WriteAsync($"key/{number}", value);
            }
        }
    }

    /// <summary>Before each request of one task in turn, another member replaces data, takes a snapshot and prunes all that it may.</summary>
    [Theory]
    [InlineData("upload")]
    [InlineData("prune")]
    [InlineData("verify")]
    public async Task Another_member_may_upload_and_prune_at_any_moment(string task)
    {
        for (int moment = 1, requests = 1; moment <= requests; moment++)
        {
            using var backup = new TestBackup();
            await ChangeAsync(backup, "abcd");
            await ChangeAsync(backup, "ab");
            await backup.WriteAsync("e");
            await backup.PassAsync(1);

            // The first request of an upload belongs to the log, which the two members of this test share.
            requests = task == "upload" ? -1 : 0;
            backup.OnRequest = async () =>
            {
                if (++requests == moment)
                {
                    await ChangeAsync(backup, "abcd");
                    await backup.PruneAsync(KeepNothing);
                }
            };

            switch (task)
            {
                case "upload":
                    Assert.True(await Record.ExceptionAsync(backup.SnapshotAsync) is null or BackupStoreException);
                    break;
                case "prune":
                    await backup.PruneAsync(KeepNothing);
                    break;
                default:
                    Assert.Empty(await backup.VerifyAsync());
                    break;
            }

            backup.OnRequest = () => Task.CompletedTask;
            Assert.Empty(await backup.VerifyAsync());
            Assert.Equal(backup.State.StateHash(), (await backup.RestoreAsync()).State.StateHash());
        }
    }

    [Fact]
    public async Task Pruning_spares_the_upload_of_another_member()
    {
        using var backup = new TestBackup();
        await ChangeAsync(backup, "ab");
        var pruner = new BackupPruner(KeepNothing, member: 2, backup.Clock);
        backup.OnRequest = PruneAsync;

        await ChangeAsync(backup, "cdef");

        Assert.Equal(6, (await backup.RestoreAsync()).State.KeyCount);

        async Task PruneAsync()
        {
            backup.OnRequest = () => Task.CompletedTask;
            await (backup.NamesIn(BackupNames.Snapshots).Length == 1
                ? pruner.PruneAsync(await backup.OpenAsync(), backup.Clock.GetUtcNow(), default, default)
                : Task.CompletedTask);
            backup.OnRequest = PruneAsync;
        }
    }

    [Fact]
    public void Retention_keeps_recent_snapshots_one_per_day_and_the_start_of_each_period()
    {
        const int hour = 3_600;
        var (now, options) = (TestBackup.Start + (60 * 24 * hour), new BackupOptions());
        var snapshots = Enumerable.Range(0, 60 * 24).Select(i => new SnapshotName(TestBackup.Start + (i * hour), (ulong)i, 1, i)).ToArray();
        Assert.Equal((7 * 24) + 1 + 23, BackupRetention.Keep(snapshots, options, now).Count);
        Assert.Equal(snapshots[^25], BackupRetention.Base(snapshots, [], options, now, now));

        // Without writes, an old snapshot has the state of the whole period.
        Assert.Equal([snapshots[1], snapshots[^1]], BackupRetention.Keep([snapshots[0], snapshots[1], snapshots[^1]], options, now));
        Assert.Equal(snapshots[0], BackupRetention.Base(snapshots[..1], [], options, now, now));
    }

    private static async Task ChangeAsync(TestBackup backup, string keys)
    {
        foreach (var key in keys)
        {
            await backup.WriteAsync($"{key}");
        }

        await backup.ApplyAsync(Command.NewCompact(backup.State.Revision));
        await backup.SnapshotAsync();
    }
}
