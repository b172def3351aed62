using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Recording;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Storage.Snapshots;
using Xunit;
using static Kv.Node.Tests.Storage.Log.WalFixture;

namespace Kv.Node.Tests.Storage;

/// <summary>Another program has files open, which on Windows prevents renaming and deleting them.</summary>
public sealed class FilesInUseTests
{
    private readonly FaultDisk _disk = new();

    [Fact]
    public void Segments_are_deleted_once_the_oldest_is_closed()
    {
        using var log = Create(_disk);
        log.Append(Batch(Entries(1, 40, dataBytes: 1000)));
        log.AppendSnapshotMark(Mark(40));
        var segments = _disk.Paths();
        _disk.InUse.Add(segments[0]);
        log.Release(20);
        Assert.Equal(segments, _disk.Paths());

        _disk.InUse.Clear();
        log.Release(40);
        Assert.Equal([segments[^1]], _disk.Paths());
    }

    [Fact]
    public void The_log_replaces_a_prepared_segment_that_cannot_be_renamed()
    {
        var entries = Entries(1, 20, dataBytes: 1000);
        using (var log = Create(_disk))
        {
            _disk.InUse.Add(WalDirectory + "/next.tmp");
            Assert.Throws<LogFullException>(() => log.Append(Batch(entries)));
            log.Append(Batch(entries));
            log.Flush(sync: true);
        }

        Assert.Equal(Describe(entries), Describe(Recover(_disk).EntriesAfter(NoMark)));
    }

    [Fact]
    public void An_old_snapshot_is_deleted_later()
    {
        var store = SnapshotFixture.Store(_disk);
        _disk.InUse.Add(store.Save(SnapshotFixture.State(1)).Path);
        var newest = store.Save(SnapshotFixture.State(2));
        Assert.Equal(newest.Index, store.Prune(keep: 1));

        _disk.InUse.Clear();
        store.Prune(keep: 1);
        Assert.Equal([DiskPath.Of(newest.Path)], _disk.Paths());
    }

    [Fact]
    public void A_file_with_values_does_not_delay_the_deletion_of_others()
    {
        const string held = "/values/0000000000000001.values";
        _disk.Create(held).Dispose();
        _disk.Create("/values/0000000000000002.values").Dispose();
        _disk.InUse.Add(held);
        var values = new ValueDirectory(_disk, "/values");
        values.DeleteUnused(() => SnapshotFixture.State(0));
        Assert.Equal([held], _disk.Paths());

        _disk.InUse.Clear();
        values.DeleteUnused(() => SnapshotFixture.State(0));
        Assert.Empty(_disk.Paths());
    }

    [Fact]
    public void The_roster_stays_intact_until_it_can_be_replaced()
    {
        var roster = new RosterFile(_disk, new NodeOptions { DataDir = "/data" });
        roster.Write(Roster.Parse("1=a"));
        _disk.InUse.UnionWith(_disk.Paths());
        Assert.True(Assert.Throws<DiskFailureException>(() => roster.Write(Roster.Parse("1=a,2=b"))).IsShortage);
        Assert.Equal("1=a", roster.Read().Text);

        _disk.InUse.Clear();
        roster.Write(Roster.Parse("1=a,2=b"));
        Assert.Equal("1=a,2=b", roster.Read().Text);
    }

    [Fact]
    public void The_recorder_continues_and_deletes_its_segment_later()
    {
        using var files = new RecordingFiles(_disk, "/recorder", RecordingFiles.BytesMin);
        files.Begin();
        var held = Assert.Single(_disk.Paths());
        _disk.InUse.Add(held);
        files.Append(new byte[RecordingFiles.BytesMin]);
        files.Begin();
        Assert.True(_disk.Exists(held));

        _disk.InUse.Clear();
        files.Begin();
        Assert.False(_disk.Exists(held));
    }
}
