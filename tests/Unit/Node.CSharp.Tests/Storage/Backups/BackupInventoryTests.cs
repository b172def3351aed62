using Kv.Common.Options;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Xunit;

namespace Kv.Node.Tests.Storage.Backups;

public sealed class BackupInventoryTests
{
    private const string First = "-20270101-000000";
    private const string Second = "-20270102-000000";

    [Fact]
    public async Task Each_backup_has_its_own_periods_or_problem()
    {
        var backup = new TestBackup();
        await backup.WriteAsync("a");
        await backup.SnapshotAsync();
        await backup.PassAsync(5);
        var options = new BackupOptions
        {
            To = "current",
            Earlier = BackupList.Parse("keyless, de,,leted,current,s3://anna:secret@bucket"),
        };
        using var inventory = new BackupInventory(options, destination => destination switch
        {
            "current" => backup.Store,
            "keyless" => new EncryptedStore(backup, []),
            "de,leted" => new TestBackup(),
            _ => BackupStores.Open(destination, ""),
        });

        var all = await inventory.ListAsync();

        Assert.Equal(
            [
                ("keyless", false, true), ("de,leted", false, false), ("s3://***@bucket", false, true),
                ("current", true, false),
            ],
            all.Select(one => (one.Destination, one.Periods.Count > 0, one.Problem.Length > 0)));
        Assert.Equal(await backup.RangesAsync(), all[^1].Periods);
        Assert.Equal((true, true, 2), (all[^1].IsCurrent, all[^1].IsEncrypted, all[^1].FirstRevision));
    }

    [Theory]
    [InlineData("/mnt/a", $"/mnt/a{First} /mnt/a{Second}")]
    [InlineData($"/mnt/a{Second}/", $"/mnt/a /mnt/a{First}")]
    [InlineData("/share", $"/share/kv{First}")]
    [InlineData($"/share/kv{First}", "/share")]
    [InlineData("/mnt/ab", "")]
    [InlineData("s3://b/x/a?endpoint=https://m/n", $"s3://b/x/a{First}?endpoint=https://m/n")]
    [InlineData("s3://b?region=r", $"s3://b/kv{First}?region=r")]
    [InlineData($"s3://b/kv{First}", "s3://b")]
    public async Task Backups_are_found_by_their_names(string address, string expected)
    {
        string[] backups =
        [
            "/mnt/a", "/mnt/a" + First, "/mnt/a" + Second, "/mnt/ab", "/mnt/a-copy", "/share",
            "/share/kv" + First, "s3://b", "s3://b/kv" + First, "s3://b/x/a", "s3://b/x/a" + First,
        ];
        string[] files = [.. backups.Select(one => one + "/log/day"), "/mnt/a-20270103-000000/cluster.json"];

        Assert.Equal(expected, string.Join(' ', await BackupNeighbors.FindAsync(address, Open, default)));

        IBackupStore Open(string opened)
        {
            var (store, folder) = (new TestBackup(), opened.Split('?')[0].TrimEnd('/') + "/");
            foreach (var file in files.Where(file => file.StartsWith(folder, StringComparison.Ordinal)))
            {
                store.Objects[file[folder.Length..]] = [];
            }

            return store;
        }
    }
}
