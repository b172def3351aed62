using Kv.Core.Apply;
using Kv.Core.Secrets;
using Kv.Node.Options;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Xunit;

namespace Kv.Node.Tests.Storage.Backups;

public sealed class BackupDataKeysTests : IDisposable
{
    private static readonly byte[] Key = [.. Enumerable.Repeat((byte)7, Cipher.KeyBytes)];
    private static readonly Dictionary<ulong, byte[]> Ring = new() { [Cipher.IdOf(Key)] = Key };

    private readonly TestBackup _backup = new();

    private string Path => new DataKeyName(Cipher.IdOf(Key), _backup.Store.Key).Path;

    public void Dispose() => _backup.Dispose();

    [Fact]
    public async Task A_backup_without_a_key_gets_no_data_key()
    {
        await new BackupDataKeys(new EncryptedStore(_backup, [])).UploadAsync(Ring, default);
        Assert.Empty(_backup.Objects);
    }

    [Theory]
    [InlineData("")]
    [InlineData(BackupNames.Copies)]
    public async Task A_damaged_copy_is_survived_reported_and_repaired(string place)
    {
        await FillAsync();
        _backup.Objects[place + Path][^1] ^= 1;

        Assert.Equal([Key], await ReadAsync(_backup.Store));
        Assert.Contains("the other copy is intact", Assert.Single(await _backup.VerifyAsync()));
        await _backup.CheckAsync(await _backup.OpenAsync(), new());
        Assert.Empty(await _backup.VerifyAsync());
    }

    [Fact]
    public async Task A_key_without_an_intact_copy_is_reported_and_uploaded_again()
    {
        var uploader = await FillAsync();
        _backup.Flip(Path);
        Assert.Contains("is missing or damaged", Assert.Single(await _backup.VerifyAsync()));

        await _backup.CheckAsync(await _backup.OpenAsync(), new());
        uploader.Forget();
        await uploader.UploadAsync(Ring, default);

        Assert.Empty(await _backup.VerifyAsync());
        Assert.Equal([Path], _backup.NamesIn(BackupNames.DataKeys));
    }

    [Fact]
    public async Task Both_copies_are_renewed_before_a_lifecycle_rule_can_delete_them()
    {
        await FillAsync();
        var (options, before) = (new BackupOptions(), _backup.Objects.ToDictionary());
        _backup.Clock.Pass(options.Retention);

        await _backup.CheckAsync(await _backup.OpenAsync(), options);

        Assert.All(BackupNames.WithCopy(Path), path => Assert.NotSame(before[path], _backup.Objects[path]));
    }

    [Fact]
    public async Task The_objects_of_a_replaced_backup_key_last_as_long_as_its_restore_points()
    {
        await FillAsync();
        byte[] next = [.. Enumerable.Repeat((byte)1, Cipher.KeyBytes)];
        var both = new EncryptedStore(_backup, [next, new byte[Cipher.KeyBytes]]);
        await new BackupDataKeys(both).UploadAsync(Ring, default);

        var archive = await BackupArchive.OpenAsync(both, default);
        await BackupDataKeys.PruneAsync(archive, default);
        Assert.Equal([Key], await ReadAsync(_backup.Store));

        archive.Forget(archive.Snapshots, archive.Pieces);
        await BackupDataKeys.PruneAsync(archive, default);
        Assert.Empty(await ReadAsync(_backup.Store));
        Assert.Equal([Key], await ReadAsync(new EncryptedStore(_backup, [next])));
    }

    private static async Task<List<byte[]>> ReadAsync(IBackupStore store) =>
        await BackupDataKeys.ReadAsync(await BackupArchive.OpenAsync(store, default), Assert.Fail, default);

    private async Task<BackupDataKeys> FillAsync()
    {
        var uploader = new BackupDataKeys(_backup.Store);
        await uploader.UploadAsync(Ring, default);
        await _backup.ApplyAsync(Command.EnableChanges);
        await _backup.ApplyAsync(Command.NewSecret(SecretChange.NewUseKey(Cipher.IdOf(Key))));
        await _backup.SnapshotAsync();
        return uploader;
    }
}
