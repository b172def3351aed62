using System.IO.Pipelines;
using System.Security.Cryptography;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Xunit;

namespace Kv.Node.Tests.Storage.Backups;

public sealed class BackupStoreTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-archive-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Encrypted_objects_cannot_be_exchanged_and_old_keys_still_decrypt()
    {
        byte[] old = RandomNumberGenerator.GetBytes(32), current = RandomNumberGenerator.GetBytes(32);
        var inner = new DirectoryStore(_directory);
        await inner.PrepareAsync(default);
        await new EncryptedStore(inner, [old]).PutAsync("a", "secret"u8.ToArray(), default);
        var rotated = new EncryptedStore(inner, [current, old]);
        await rotated.PutVerifiedAsync("b", "secret"u8.ToArray(), default);

        Assert.Equal("secret"u8.ToArray(), await rotated.GetAsync("a", default));
        Assert.Equal("secret"u8.ToArray(), await rotated.GetAsync("b", default));
        Assert.True((await inner.GetAsync("b", default)).AsSpan().IndexOf("secret"u8) < 0);
        await Assert.ThrowsAsync<BackupStoreException>(() => new EncryptedStore(inner, [old]).GetAsync("b", default));
        File.Move(Path.Combine(_directory, "a"), Path.Combine(_directory, "b"), overwrite: true);
        await Assert.ThrowsAsync<InvalidDataException>(() => rotated.GetAsync("b", default));
    }

    [Fact]
    public async Task An_encrypted_upload_accepts_another_members_copy_but_no_other_replacement()
    {
        byte[] content = [1, 2, 3], oldKey = [.. Enumerable.Repeat<byte>(1, 32)];
        using var backup = new TestBackup();
        using var store = new EncryptedStore(backup, [new byte[32], oldKey]);
        using var outdated = new EncryptedStore(backup, [oldKey]);

        backup.OnVerify = () => backup.Store.PutAsync("piece", content, default);
        await store.PutVerifiedAsync("piece", content, default);
        Assert.Equal(content, await store.GetAsync("piece", default));

        foreach (var replace in new Func<Task>[]
        {
            () => backup.Store.PutAsync("piece", new byte[3], default),
            () => outdated.PutAsync("piece", content, default),
            () => backup.PutAsync("piece", content, default),
            () => backup.PutAsync("piece", backup.Objects["piece"].AsMemory(..^1), default),
        })
        {
            backup.OnVerify = replace;
            var failure = await Assert.ThrowsAsync<BackupStoreException>(() => store.PutVerifiedAsync("piece", content, default));
            Assert.Equal("memory did not return piece as it was written", failure.Message);
        }
    }

    [Fact]
    public async Task Reading_back_notices_changed_missing_and_additional_bytes_without_a_copy_of_the_object()
    {
        var content = new byte[4 << 20];
        new Random(1).NextBytes(content);
        var changed = content.ToArray();
        changed[^1] ^= 1;
        Assert.False(await BackupFiles.MatchesAsync(new MemoryStream(changed), content, default));
        Assert.False(await BackupFiles.MatchesAsync(new MemoryStream(content[..^1]), content, default));
        Assert.False(await BackupFiles.MatchesAsync(new MemoryStream(content), content.AsMemory(..^1), default));

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(await BackupFiles.MatchesAsync(new MemoryStream(content), content, default));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, content.Length / 8);
    }

    [Fact]
    public async Task Nothing_is_written_to_the_mount_point_of_a_share_that_disappears_during_an_upload()
    {
        var share = Path.Combine(_directory, "share");
        using var store = BackupStores.Open(share, "");
        await store.ClaimAsync(new BackupOwner("c1", "1"), default);
        await store.PutVerifiedAsync("parts/a/1", new byte[1], default);
        Directory.Move(share, share + ".unmounted");
        Directory.CreateDirectory(share);

        var refused = await Assert.ThrowsAsync<BackupStoreException>(() => store.PutVerifiedAsync("parts/a/2", new byte[1], default));

        Assert.Contains("mount its file system", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(share));
    }

    [Fact]
    public async Task A_download_that_stalls_fails_with_a_message_even_if_it_cannot_be_cancelled()
    {
        var (body, timer) = (new Pipe(), new ManualTimer());
        using var stalling = new TestBackup { OnRequest = () => BackupFiles.ReadAllAsync(body.Reader.AsStream(), 2, default) };
        var download = new WatchedStore(stalling, timer).GetAsync("part", default);
        await body.Writer.WriteAsync(new byte[1]);
        await timer.Extended.Task.WaitAsync(Eventually.TimeLimit);

        timer.Fire();

        Assert.Equal("cannot read part in memory: no progress for 30 s", (await Assert.ThrowsAsync<BackupStoreException>(() => download)).Message);
    }

    [Fact]
    public async Task An_upload_gets_the_time_that_it_needs_on_a_slow_link()
    {
        var (part, timer) = (new byte[new BackupOptions().PartBytes], new ManualTimer());
        using var backup = new TestBackup();

        await new WatchedStore(backup, timer).PutVerifiedAsync("part", part, default);

        Assert.InRange(part.Length / timer.Due.TotalSeconds, 10_000, 20_000);
    }

    [Fact]
    public async Task Pruning_deletes_expired_days_and_snapshots_of_the_first_layout_with_their_parts()
    {
        using var store = BackupStores.Open(_directory, "");
        await store.ClaimAsync(new BackupOwner("c1", "1"), default);
        var names = Enumerable.Range(0, 6).Select(day => new SnapshotName(TestBackup.Start + (day * BackupNames.DaySeconds), (ulong)day, 1, day)).ToArray();
        foreach (var name in names)
        {
            var piece = new LogPieceName(name.Second, name.Second, name.Index, name.Index + 1, 1);
            foreach (var path in new[] { $"{BackupNames.Parts}{name.PartPrefix}000001", name.Path, piece.Path })
            {
                await store.PutAsync(path, """{"parts":1,"hash":""}"""u8.ToArray(), default);
            }
        }

        var (day, clock) = (TimeSpan.FromDays(1), new JumpingClock());
        clock.Set(DateTimeOffset.FromUnixTimeSeconds(names[^1].Second) - clock.GetUtcNow());
        await new BackupPruner(new BackupOptions { KeepSnapshots = day, KeepDaily = 2 * day }, 1, clock)
            .PruneAsync(
                await BackupArchive.OpenAsync(store, default), clock.GetUtcNow(), stalled: day, default);

        Assert.Equal(names[2..], await BackupArchive.ListSnapshotsAsync(store, default));
        Assert.Equal(names[2..], (await store.ListAsync(BackupNames.Parts, default)).Select(SnapshotName.Parse));
        Assert.Equal(["2026-12-25/", "2026-12-26/", "2026-12-27/"], await store.ListAsync(BackupNames.Log, default));
    }

    private sealed class ManualTimer : TimeProvider, ITimer
    {
        public Action Fire { get; private set; } = () => { };

        public TimeSpan Due { get; private set; }

        public TaskCompletionSource Extended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            (Fire, Due) = (() => callback(state), dueTime);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => Extended.TrySetResult();

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => default;
    }
}
