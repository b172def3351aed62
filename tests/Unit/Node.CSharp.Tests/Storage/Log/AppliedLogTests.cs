using Kv.Core.Raft;
using Kv.Node.Platform;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Xunit;
using static Kv.Node.Tests.Storage.Log.WalFixture;

namespace Kv.Node.Tests.Storage.Log;

public sealed class AppliedLogTests
{
    private readonly FaultDisk _disk = new();
    private readonly WrittenEntries _written = new();

    /// <summary>Each step replaces some of the last entries, as after a change of leaders, and continues. The segments are small.</summary>
    [Fact]
    public void Replaced_entries_are_skipped_wherever_they_are()
    {
        var random = new Random(7);
        using var log = Create(_disk, SmallSegments with { SegmentBytes = 1 << 10 });
        var reader = new AppliedLog(_disk, WalDirectory, _written);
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
        Assert.Equal(LogCoverage.Complete, new AppliedLog(_disk, WalDirectory, _written).Find(1, read, all[(int)read - 1].Term, out var whole));
        Assert.Equal(Describe(all.Take((int)read)), Describe(whole.Select(entry => entry.Copy())));
    }

    /// <summary>A leader can also replace entries by those of an earlier term (figure 8 of the Raft paper).</summary>
    [Theory]
    [InlineData(1UL)]
    [InlineData(3UL)]
    public void The_newest_entries_are_told_from_replaced_ones_by_their_term(ulong replacedTerm)
    {
        using var log = Create(_disk);
        var reader = new AppliedLog(_disk, WalDirectory, _written);
        Entry[][] batches = [[.. Entries(1, 3, 1), .. Entries(4, 6, replacedTerm)], Entries(4, 1, 2), Entries(5, 3, 2)];
        foreach (var batch in batches)
        {
            log.Append(Batch(batch));
            log.Flush(sync: true);
            _written.Add(batch);
        }

        Assert.False(_written.Contains(3, 7, 2));
        Assert.Equal(LogCoverage.Pending, reader.Find(4, 8, 2, out _));
        Assert.Equal(LogCoverage.Pending, reader.Find(4, 7, 4, out _));
        Assert.True(_written.Contains(4, 7, 2));
        Assert.Equal(LogCoverage.Complete, reader.Find(4, 7, 2, out var entries));
        Assert.Equal(Describe([.. batches[1], .. batches[2]]), Describe(entries.Select(entry => entry.Copy())));
    }

    [Fact]
    public void A_damaged_record_does_not_hide_that_entries_were_replaced()
    {
        var marker = "replacement"u8.ToArray();
        using var log = Create(_disk, SmallSegments with { SegmentBytes = 1 << 10 });
        log.Append(Batch(Entries(1, 3, term: 1, dataBytes: 10)));
        log.Append(Batch([new Entry(3, 2, EntryKind.Normal, marker)]));
        log.Append(Batch(Entries(4, 2, term: 2, dataBytes: 900)));
        log.Flush(sync: true);
        _disk.OnRead = bytes =>
        {
            if (bytes.IndexOf(marker) is >= 0 and var at)
            {
                bytes[at] ^= 1;
            }
        };

        var error = Assert.Throws<DiskFailureException>(() => new AppliedLog(_disk, WalDirectory, _written).Find(1, 5, 2, out _));

        Assert.Contains("damaged record", error.Message, StringComparison.Ordinal);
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
            new AppliedLog(_disk, WalDirectory, _written).Find(1, last, 1, out var entries);
            piece.Clear();
            ulong added = 0;
            foreach (var entry in entries)
            {
                if (!piece.IsFullFor(entry))
                {
                    piece.Add(entry, 0);
                    added = entry.Index;
                }
            }

            Assert.Equal(last, added);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Entries_that_are_not_written_yet_are_pending()
    {
        using var log = Create(_disk);
        log.Append(Batch(Entries(1, 5)));
        log.Flush(sync: true);
        var reader = new AppliedLog(_disk, WalDirectory, _written);
        Assert.Equal(LogCoverage.Pending, reader.Find(1, 6, 1, out _));
        // A new member has not applied anything.
        Assert.Equal(LogCoverage.Pending, reader.Find(1, 0, 0, out _));
        // Another leader has replaced entry 5, but only in memory.
        Assert.Equal(LogCoverage.Pending, reader.Find(1, 5, 2, out _));
    }

    [Fact]
    public void A_segment_that_is_deleted_while_the_log_is_measured_takes_no_space()
    {
        using var log = Create(_disk);
        var reader = new AppliedLog(_disk, WalDirectory, _written);
        Assert.NotEqual(0, reader.BytesFrom(1));

        _disk.OnOpen = _disk.Delete;

        Assert.Equal(0, reader.BytesFrom(1));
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
        var reader = new AppliedLog(_disk, WalDirectory, _written);
        Assert.Equal(LogCoverage.Deleted, reader.Find(1, 1_000, 1, out _));
        Assert.Equal(LogCoverage.Deleted, reader.Find(1_001, 2_005, 1, out _));
        Assert.Equal(LogCoverage.Complete, reader.Find(2_001, 2_005, 1, out var entries));
        Assert.Equal(5, entries.Count());
    }
}
