using System.Net;
using System.Text;
using Amazon.S3;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Values;
using Xunit;

namespace Kv.Node.Tests.Storage.Backups;

/// <summary>The keys a to f are in a snapshot, two in each part. Each of x, y and z is in a piece of the log after it.</summary>
public sealed class DamagedBackupTests : IAsyncLifetime
{
    private readonly TestBackup _backup = new();
    private readonly List<LogPieceName> _pieces = [];
    private SnapshotManifest _manifest = null!;

    public async ValueTask InitializeAsync()
    {
        foreach (var key in "abcdef")
        {
            await _backup.WriteAsync($"{key}");
        }

        var name = await _backup.SnapshotAsync();
        _manifest = await SnapshotManifest.ReadAsync(await _backup.OpenAsync(), name, default);
        foreach (var key in "xyz")
        {
            await _backup.WriteAsync($"{key}");
            await _backup.PassAsync(2);
            _pieces.Add(_backup.Log.End);
        }
    }

    public ValueTask DisposeAsync()
    {
        _backup.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_only_snapshot_survives_the_loss_of_any_object()
    {
        foreach (var (name, content) in _backup.Objects.ToArray())
        {
            _backup.Objects.Remove(name);
            var archive = await BackupArchive.OpenAsync(_backup.Store, default);
            Assert.Equal("abcdef", KeysOf(await new BackupRestore(archive, null, _ => { }, default).RunAsync(new(null, 7))));
            _backup.Objects[name] = content;
        }
    }

    [Fact]
    public async Task Verification_reads_each_object_once_and_reports_a_damaged_copy()
    {
        await _backup.SnapshotAsync();
        await _backup.SnapshotAsync();
        var (copy, reads) = (BackupNames.Copies + _manifest.Rows[0].Part.Path, new List<string>());
        _backup.Objects[copy][^1] ^= 1;
        _backup.OnRead = reads.Add;

        Assert.Matches($"^{copy} is damaged.*; the other copy is intact$", Assert.Single(await _backup.VerifyAsync()));

        Assert.Distinct(reads);
        Assert.Empty(_backup.NamesIn(BackupNames.Copies).Except(reads));
    }

    [Fact]
    public async Task A_snapshot_shares_nothing_with_one_whose_manifest_is_only_remembered()
    {
        var archive = await _backup.OpenAsync();
        var previous = (await archive.NewestAsync(default))!.Name;
        var name = previous with { Index = _backup.State.AppliedIndex, Revision = _backup.State.Revision };
        _backup.Flip(previous.Path);

        await new SnapshotUpload(archive, name, _backup.State, _backup.PartBytes, default) { Previous = previous }
            .RunAsync(_manifest.Owner, ValueReader.Local, _ => Task.CompletedTask);

        Assert.Empty((await SnapshotManifest.ReadAsync(archive, name, default)).Parts().Intersect(_manifest.Parts()));
    }

    [Fact]
    public async Task A_restore_repeats_cut_downloads()
    {
        var reads = new HashSet<string>();
        _backup.OnRead = name => _ = reads.Add(name) ? throw new BackupStoreException("connection reset") : name;

        Assert.Equal(_backup.State.StateHash(), (await _backup.RestoreAsync()).State.StateHash());
    }

    [Fact]
    public async Task An_outage_is_not_taken_for_damage()
    {
        var archive = await _backup.OpenAsync();
        _backup.OnRequest = () => throw new BackupStoreException("connection refused");

        await Assert.ThrowsAsync<BackupStoreException>(() => new PartialRestore(archive, null, null, default).RunAsync());
    }

    [Theory]
    [InlineData(500, "InternalError", false)]
    [InlineData(500, null, false)]
    [InlineData(502, null, false)]
    [InlineData(503, "SlowDown", false)]
    [InlineData(504, null, false)]
    [InlineData(429, null, false)]
    [InlineData(408, null, false)]
    [InlineData(409, "OperationAborted", false)]
    [InlineData(400, "RequestTimeout", false)]
    [InlineData(400, "ExpiredToken", false)]
    [InlineData(400, "KMS.ThrottlingException", false)]
    [InlineData(403, "RequestTimeTooSkewed", false)]
    [InlineData(403, null, false)]
    [InlineData(403, "InvalidObjectState", true)]
    [InlineData(403, "AccessDenied", true)]
    [InlineData(400, "KMS.DisabledException", true)]
    public async Task An_object_is_marked_only_if_S3_names_a_fault_of_the_object(
        int status, string? code, bool isMarked)
    {
        var response =
            new AmazonS3Exception("refused") { StatusCode = (HttpStatusCode)status, ErrorCode = code };
        FailReads(name => name == _pieces[1].Path, S3Store.IsObjectFault(response));

        var failure = await Record.ExceptionAsync(async () =>
            await _backup.CheckAsync(await _backup.OpenAsync(), new()));

        Assert.Equal(isMarked ? [_pieces[1].Path] : [], (await _backup.OpenAsync()).Marked);
        Assert.Equal(isMarked ? null : "cannot read", failure?.Message);
    }

    [Fact]
    public void Only_errors_of_the_medium_and_of_permissions_are_faults_of_a_file()
    {
        const int ioError = 5, tooManyFiles = 24, timedOut = 110, staleHandle = 116;
        const int sharingViolation = unchecked((int)0x80070020);

        Assert.True(DirectoryStore.IsObjectFault(new IOException("", ioError)));
        Assert.True(DirectoryStore.IsObjectFault(new UnauthorizedAccessException()));
        Assert.All(
            [tooManyFiles, timedOut, staleHandle, sharingViolation],
            code => Assert.False(DirectoryStore.IsObjectFault(new IOException("", code))));
    }

    [Fact]
    public async Task A_download_that_ends_early_is_an_error_and_not_the_content() =>
        await Assert.ThrowsAsync<IOException>(() =>
            BackupFiles.ReadAllAsync(new MemoryStream([1]), 2, default));

    [Fact]
    public async Task No_command_takes_an_object_that_the_store_fails_to_return_for_lost()
    {
        FailReads(name => name == _pieces[1].Path);

        await Assert.ThrowsAsync<BackupStoreException>(() => _backup.RestoreAsync());
        await Assert.ThrowsAsync<BackupStoreException>(_backup.VerifyAsync);
        var partial = new PartialRestore(await _backup.OpenAsync(), null, null, default);
        await Assert.ThrowsAsync<BackupStoreException>(partial.RunAsync);
    }

    [Fact]
    public async Task A_restore_uses_the_other_copy_of_an_object_that_the_store_fails_to_return()
    {
        FailReads(name => name.StartsWith(BackupNames.Parts, StringComparison.Ordinal));
        var warnings = new List<string>();

        var restored = await new BackupRestore(await _backup.OpenAsync(), null, warnings.Add, default)
            .RunAsync(new(null, null));

        Assert.Equal(_backup.State.StateHash(), restored.State.StateHash());
        Assert.Equal(["restored from other objects, because cannot read"], warnings);
    }

    [Fact]
    public async Task An_object_that_the_store_fails_to_return_does_not_hide_damage_after_it()
    {
        FailReads(name => name == _pieces[0].Path);
        _backup.Flip(_pieces[2].Path);

        await Assert.ThrowsAsync<BackupStoreException>(async () =>
            await _backup.CheckAsync(await _backup.OpenAsync(), new()));

        Assert.Equal([_pieces[2].Path], (await _backup.OpenAsync()).Marked);
    }

    [Fact]
    public async Task A_check_does_not_count_as_done_while_all_reads_fail()
    {
        var archive = await _backup.OpenAsync();
        await archive.DescribeAllAsync(default);
        FailReads(_ => true);

        await Assert.ThrowsAsync<BackupStoreException>(() => _backup.CheckAsync(archive, new()));

        Assert.Empty(_backup.NamesIn(BackupNames.Checks));
        Assert.Empty((await _backup.OpenAsync()).Marked);
    }

    [Fact]
    public async Task An_object_that_is_readable_again_is_not_damaged_until_the_next_check()
    {
        var works = _backup.OnRead;
        FailReads(name => name == _pieces[1].Path, isObjectFault: true);
        await _backup.CheckAsync(await _backup.OpenAsync(), new BackupOptions());
        Assert.Single((await _backup.OpenAsync()).Marked);

        _backup.OnRead = works;
        await _backup.CheckAsync(await _backup.OpenAsync(), new BackupOptions());

        Assert.Empty((await _backup.OpenAsync()).Marked);
    }

    [Fact]
    public async Task Second_copies_are_added_only_if_they_leave_space_for_the_log()
    {
        var copies = _backup.NamesIn(BackupNames.Copies);
        await _backup.DeleteAsync(copies, default);
        _backup.FreeBytes = 1_000;
        var problem = await Assert.ThrowsAsync<BackupStoreException>(async () => await _backup.CheckAsync(await _backup.OpenAsync(), new BackupOptions()));
        Assert.Contains("needs 1 MB of free space", problem.Message, StringComparison.Ordinal);
        Assert.Empty(_backup.NamesIn(BackupNames.Copies));

        _backup.FreeBytes = 1_000_000;
        await _backup.CheckAsync(await _backup.OpenAsync(), new BackupOptions());

        Assert.Equal(copies.Order(), _backup.NamesIn(BackupNames.Copies).Order());
    }

    [Fact]
    public async Task An_object_that_failed_its_check_is_not_listed_but_is_used_once_it_is_back()
    {
        _backup.Flip(_pieces[1].Path);
        await _backup.CheckAsync(await _backup.OpenAsync(), new BackupOptions());
        Assert.Equal(_pieces[0].To, (await _backup.RangesAsync())[^1].To);
        Assert.Contains("is damaged or unreadable", await _backup.RefusalAsync(), StringComparison.Ordinal);

        _backup.Flip(_pieces[1].Path);

        Assert.Equal("abcdefxyz", KeysOf(await _backup.RestoreAsync()));
        await _backup.PassAsync(BackupNames.DaySeconds);
        await _backup.CheckAsync(await _backup.OpenAsync(), new BackupOptions());
        Assert.Equal(_backup.Now, Assert.Single(await _backup.RangesAsync()).To);
    }

    [Fact]
    public async Task Expired_objects_that_cannot_be_deleted_are_left_to_a_lifecycle_rule()
    {
        var options = new BackupOptions { KeepLog = default, KeepSnapshots = default, KeepDaily = default };
        var retained = await _backup.SnapshotAsync();
        await _backup.PassAsync(2 * BackupNames.DaySeconds);
        var (archive, before) = (await _backup.OpenAsync(), _backup.Objects.ToDictionary());
        var expired = (await archive.DescribeAllAsync(default))[0].Name;
        _backup.OnRequest = () => throw new BackupStoreException("access denied");
        await Assert.ThrowsAsync<BackupStoreException>(() => new BackupPruner(options, 1, _backup.Clock)
            .PruneAsync(archive, _backup.Clock.GetUtcNow(), default, default));
        _backup.OnRequest = () => Task.CompletedTask;

        await _backup.CheckAsync(archive, options);

        Assert.NotSame(before[retained.Path], _backup.Objects[retained.Path]);
        Assert.All([expired.Path, _pieces[0].Path], path => Assert.Same(before[path], _backup.Objects[path]));
    }

    [Fact]
    public async Task An_object_of_the_first_layout_that_vanishes_during_its_renewal_is_not_written_unencrypted()
    {
        var (path, reads) = (_pieces[0].Path, 0);
        var repair = new BackupRepair(await _backup.OpenAsync(), _backup.State, ValueReader.Local, (_, _) => { }, default);
        _backup.OnRead = name => _ = ++reads == 2 && _backup.Objects.Remove(name);

        await Assert.ThrowsAsync<InvalidDataException>(() => repair.RunAsync(new(new(path, null, _ => true)), renews: true));

        Assert.DoesNotContain(path, _backup.Objects);
    }

    [Fact]
    public async Task A_partial_restore_skips_lost_parts_and_pieces_and_names_them()
    {
        _backup.Flip(_manifest.Rows[1].Part.Path);
        _backup.Flip(_pieces[1].Path);
        Assert.True((await Assert.ThrowsAsync<DamagedBackupException>(() => _backup.RestoreAsync())).HasLosses);

        var restored = await RestorePartlyAsync(_backup);

        Assert.Equal("abefxz", KeysOf(restored));
        Assert.Collection(
            restored.Losses,
            loss => Assert.StartsWith("writes of revisions 4 to 5 are lost", loss, StringComparison.Ordinal),
            loss => Assert.StartsWith("writes from 2026-12-22T23:59:53Z to 2026-12-22T23:59:55Z are lost", loss, StringComparison.Ordinal),
            loss => Assert.StartsWith("the requests after revision 7 were replayed", loss, StringComparison.Ordinal));
        Assert.Equal("abefx", KeysOf(await RestorePartlyAsync(_backup, _pieces[2].From)));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_partial_restore_survives_the_loss_of_any_object_with_any_kind_of_data()
    {
        var commands = SampleCommands.OfEveryKind(1).ToArray();
        for (var count = 0; count <= commands.Length; count += 3)
        {
            using var backup = new TestBackup { PartBytes = 16 };
            foreach (var command in commands[..count])
            {
                await backup.ApplyAsync(command);
            }

            await backup.SnapshotAsync();
            var before = backup.NamesIn(BackupNames.Log);
            foreach (var command in commands[count..])
            {
                await backup.ApplyAsync(command);
                await backup.PassAsync(1);
            }

            foreach (var path in backup.NamesIn(BackupNames.Parts).Concat(backup.NamesIn(BackupNames.Log).Except(before)))
            {
                backup.Flip(path);
                Assert.NotEmpty((await RestorePartlyAsync(backup)).Losses);
                backup.Flip(path);
            }
        }
    }

    [Fact]
    public async Task A_key_whose_lease_has_ended_does_not_return_if_its_deletion_is_lost()
    {
        using var backup = new TestBackup { PartBytes = 1 };
        await backup.WriteAsync("a");
        await backup.ApplyAsync(Command.NewLeaseGrant(7, 60));
        await backup.ApplyAsync(Command.NewPut(new PutRequest("b"u8.ToArray(), default, 7)));
        await backup.ApplyAsync(Command.NewLeaseRevoke(7));
        backup.Flip($"{BackupNames.Parts}{(await backup.SnapshotAsync()).PartPrefix}3");

        Assert.Equal("a", KeysOf(await RestorePartlyAsync(backup)));
    }

    private static async Task<RestoredState> RestorePartlyAsync(TestBackup backup, long? before = null) =>
        Assert.IsType<RestoredState>(await new PartialRestore(await backup.OpenAsync(), null, before, default).RunAsync());

    private static string KeysOf(RestoredState restored) =>
        string.Concat(restored.State.Range(RangeRequest.OfPrefix(Array.Empty<byte>())).Item2.Rows.Select(row => Encoding.UTF8.GetString(row.Key.Span)));

    private void FailReads(Func<string, bool> fails, bool isObjectFault = false) => _backup.OnRead = name =>
        _ = fails(name)
            ? throw new BackupStoreException("cannot read") { IsObjectFault = isObjectFault }
            : name;
}
