using Kv.Core.Raft;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Xunit;
using static Kv.Node.Tests.Storage.Log.WalFixture;

namespace Kv.Node.Tests.Storage.Log;

public sealed class AppliedLogTests
{
    private readonly FaultDisk _disk = new();

    /// <summary>Each step replaces some of the last entries, as after a change of leaders, and continues. The segments are small.</summary>
    [Fact]
    public void Replaced_entries_are_skipped_wherever_they_are()
    {
        var random = new Random(7);
        using var log = Create(_disk, SmallSegments with { SegmentBytes = 1 << 10 });
        var reader = new AppliedLog(_disk, WalDirectory);
        var all = new List<Entry>();
        ulong read = 0;
        for (ulong term = 1; term <= 60; term++)
        {
            // Entries that were read are committed, so they are never replaced.
            var first = (ulong)all.Count - (ulong)random.Next((int)((ulong)all.Count - read) + 1) + 1;
            all.RemoveRange((int)first - 1, all.Count - (int)first + 1);
            all.AddRange(Entries(first, random.Next(1, 20), term));
            log.Append(Batch([.. all.Skip((int)first - 1)]));
            log.Flush(sync: true);
            if (random.Next(3) > 0)
            {
                continue;
            }

            var last = all[random.Next((int)read, all.Count)];
            Assert.Equal(LogCoverage.Complete, reader.Find(read + 1, last.Index, last.Term, out var entries));
            Assert.Equal(Describe(all.Skip((int)read).Take((int)(last.Index - read))), Describe(entries.Select(entry => entry.Copy())));
            read = last.Index;
        }

        Assert.True(read > 100);
        Assert.Equal(LogCoverage.Complete, new AppliedLog(_disk, WalDirectory).Find(1, read, all[(int)read - 1].Term, out var whole));
        Assert.Equal(Describe(all.Take((int)read)), Describe(whole.Select(entry => entry.Copy())));
    }

    [Fact]
    public void Copying_entries_into_a_backup_allocates_nothing_per_entry()
    {
        const int count = 20_000;
        using var log = Create(_disk, SmallSegments with { SegmentBytes = 8 << 20 });
        log.Append(Batch(Entries(1, count, dataBytes: 100)));
        log.Flush(sync: true);
        var piece = new LogPiece(1);
        AllocatedBy(count);

        Assert.InRange(AllocatedBy(count) - AllocatedBy(1), long.MinValue, count);

        long AllocatedBy(ulong last)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            new AppliedLog(_disk, WalDirectory).Find(1, last, 1, out var entries);
            piece.Clear();
            foreach (var entry in entries)
            {
                if (!piece.IsFullFor(entry, 0))
                {
                    piece.Add(entry, 0);
                }
            }

            Assert.Equal(last, piece.Name!.Last);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Entries_that_are_not_written_yet_are_pending()
    {
        using var log = Create(_disk);
        log.Append(Batch(Entries(1, 5)));
        log.Flush(sync: true);
        var reader = new AppliedLog(_disk, WalDirectory);
        Assert.Equal(LogCoverage.Pending, reader.Find(1, 6, 1, out _));
        // Another leader has replaced entry 5, but only in memory.
        Assert.Equal(LogCoverage.Pending, reader.Find(1, 5, 2, out _));
    }

    [Fact]
    public void Deleted_and_skipped_entries_are_not_there()
    {
        using var log = Create(_disk);
        log.Append(Batch(Entries(1, 1_000, dataBytes: 100)));
        log.AppendSnapshotMark(Mark(900));
        log.Release(900);
        log.Append(Reset(Mark(2_000), Entries(2_001, 5)));
        log.Flush(sync: true);
        var reader = new AppliedLog(_disk, WalDirectory);
        Assert.Equal(LogCoverage.Deleted, reader.Find(1, 1_000, 1, out _));
        Assert.Equal(LogCoverage.Deleted, reader.Find(1_001, 2_005, 1, out _));
        Assert.Equal(LogCoverage.Complete, reader.Find(2_001, 2_005, 1, out var entries));
        Assert.Equal(5, entries.Count());
    }
}
