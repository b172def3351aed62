using System.Globalization;
using System.Security.Cryptography;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;
using Xunit;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Node.Tests.Storage.Backups;

public sealed class BackupArchiveTests : IDisposable
{
    private const ulong ClusterId = 0xC1;

    private static readonly long Start = DateTimeOffset.Parse("2026-12-22T23:59:50Z", CultureInfo.InvariantCulture).ToUnixTimeSeconds();

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-archive-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>The log contains every kind of command, and continues after midnight.</summary>
    [Fact]
    public async Task Every_second_is_restored_with_all_data()
    {
        using var store = BackupStores.Open(_directory, "");
        await store.ClaimAsync(new BackupOwner("c1", "1"), default);
        var state = StoreState.Create(ClusterId, [new Member(1, "one", ["http://one:1"], [], false)]);
        await PutSnapshotAsync(store, state, Start);
        var hashes = new List<ulong> { state.StateHash() };
        var piece = new LogPiece(ClusterId);
        foreach (var command in SampleCommands.OfEveryKind(1))
        {
            var second = Start + hashes.Count;
            var entry = new EntryView(state.AppliedIndex + 1, 1, EntryKind.Normal, CommandCodec.Encode(0, command, Caller.Node));
            state = StoreMachine.Apply(state, [entry.Copy()], []);
            hashes.Add(state.StateHash());
            if (piece.IsFullFor(entry, second) || hashes.Count % 7 == 0)
            {
                await PutAsync();
            }

            piece.Add(entry, second);
            if (hashes.Count == 20)
            {
                await PutSnapshotAsync(store, state, second);
            }
        }

        await PutAsync();
        var archive = await BackupArchive.OpenAsync(store, default);
        Assert.Equal(["2026-12-22", "2026-12-23"], archive.Days);
        for (var i = 0; i < hashes.Count; i++)
        {
            var restored = await archive.RestoreAsync(new RestorePoint(Start + i + 1, null), Assert.Fail, default);
            Assert.Equal((hashes[i], null), (restored.State.StateHash(), restored.Note));
        }

        Assert.Equal([new RestoreRange(Start + 1, Start + hashes.Count)], await archive.ListRangesAsync(default));
        Assert.Empty(await ToListAsync(BackupVerification.RunAsync(archive, default)));

        async Task PutAsync()
        {
            if (piece.Name is { } name)
            {
                await store.PutVerifiedAsync(name.Path, piece.Encode(), default);
                piece.Clear();
            }
        }
    }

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
    public void Retention_keeps_recent_snapshots_one_per_day_and_the_start_of_the_log()
    {
        const int hour = 3_600;
        var now = Start + (60 * 24 * hour);
        var snapshots = Enumerable.Range(0, 60 * 24).Select(i => new SnapshotName(Start + (i * hour), (ulong)i, 1, i)).ToArray();
        var kept = BackupRetention.Keep(snapshots, new BackupOptions(), now);
        Assert.Equal((7 * 24) + 23, kept.Count);
        Assert.Equal("2027-02-19", BackupRetention.FirstDay(snapshots, new BackupOptions(), now));

        // Without writes, the only snapshot is old, and the log after it is still needed.
        Assert.Single(BackupRetention.Keep(snapshots[..1], new BackupOptions(), now));
        Assert.Equal("2026-12-22", BackupRetention.FirstDay(snapshots[..1], new BackupOptions(), now));
    }

    [Fact]
    public async Task Pruning_deletes_expired_days_and_snapshots_with_their_parts()
    {
        using var store = BackupStores.Open(_directory, "");
        await store.ClaimAsync(new BackupOwner("c1", "1"), default);
        var names = Enumerable.Range(0, 6).Select(day => new SnapshotName(Start + (day * BackupNames.DaySeconds), (ulong)day, 1, day)).ToArray();
        foreach (var name in names)
        {
            foreach (var path in new[] { name.Part(1), name.Path, BackupNames.LogOf(name.Second) + "piece" })
            {
                await store.PutAsync(path, new byte[1], default);
            }
        }

        var day = TimeSpan.FromDays(1);
        var options = new BackupOptions { SnapshotInterval = day, KeepSnapshots = day, KeepDaily = 3 * day };
        await BackupRetention.PruneAsync(store, options, names[^1].Second, default);

        var archive = await BackupArchive.OpenAsync(store, default);
        Assert.Equal(names[2..], archive.Snapshots);
        Assert.Equal(names[2..], (await store.ListAsync(BackupNames.Parts, default)).Select(SnapshotName.Parse));
        Assert.Equal(["2026-12-25", "2026-12-26", "2026-12-27"], archive.Days);
    }

    private static Task PutSnapshotAsync(IBackupStore store, StoreState state, long second) => BackupFiles.PutSnapshotAsync(
        new SnapshotName(second, state.AppliedIndex, state.AppliedTerm, state.Revision), state, ValueReader.Local,
        (name, content) => store.PutVerifiedAsync(name, content, default), _ => Task.CompletedTask);

    private static async Task<List<string>> ToListAsync(IAsyncEnumerable<string> items)
    {
        var list = new List<string>();
        await foreach (var item in items)
        {
            list.Add(item);
        }

        return list;
    }
}
