using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage.Log;
using Xunit;
using static Kv.Node.Tests.Storage.Log.WalFixture;

namespace Kv.Node.Tests.Storage.Log;

/// <summary>Old segments are deleted in the background. Writes must not wait for this, and remaining files must cause no
/// problems.</summary>
public sealed class SegmentRemovalTests
{
    private static readonly WalOptions Options = SmallSegments with { InBackground = true };

    private readonly FaultDisk _disk = new();
    private readonly Later _later = new();

    [Fact]
    public void Who_releases_does_not_wait()
    {
        using var log = Fill();
        var before = Segments;
        log.AppendSnapshotMark(Mark(200));
        log.Release(200);
        Assert.Equal(before, Segments);
        log.Append(Batch(Entry(401)));
        log.Flush(sync: true);

        _later.RunAll();
        Assert.InRange(Segments, 2, before / 2 + 1);
        log.Dispose();
        Assert.Equal(201, Recover(_disk).EntriesAfter(Mark(200)).Length);
    }

    [Fact]
    public void What_is_left_at_the_end_is_read_and_released_again()
    {
        var log = Fill();
        log.AppendSnapshotMark(Mark(200));
        log.Release(200);
        log.Dispose();
        _later.RunAll();

        var recovered = Recover(_disk, out var again);
        Assert.Equal(1UL, recovered.FirstIndex);
        var before = Segments;
        again.Release(200);
        again.Dispose();
        Assert.True(Segments < before);
    }

    [Fact]
    public void A_failure_in_the_background_ends_the_log()
    {
        using var log = Fill();
        log.AppendSnapshotMark(Mark(200));
        log.Release(200);
        _disk.FailNextDirectorySync = true;
        _later.RunAll();
        Assert.Throws<DiskFailureException>(() => log.Append(Batch(Entry(401))));
    }

    [Fact]
    public void A_log_that_grows_writes_over_its_old_segments()
    {
        var entries = Entries(1, 500, dataBytes: 100);
        using var log = Fill(Options with { ReusedMax = 4 });
        log.AppendSnapshotMark(Mark(390));
        log.Release(390);
        _later.RunAll();
        Assert.InRange(Segments, 5, 6);

        log.Append(Batch(entries[400..]));
        log.Flush(sync: true);
        var newest = SegmentHeader.Read(_disk.Content(LastSegment(_disk)), out _, out _);
        Assert.True(newest?.IsReused);
        log.Dispose();
        var recovered = Recover(_disk, out var again);
        again.Append(Batch(Entry(501)));
        again.Dispose();
        Assert.Null(recovered.Repair);
        Assert.Equal(Describe(entries[390..]), Describe(recovered.EntriesAfter(Mark(390))));
        Assert.Equal(Describe(entries[390..]), Describe(Recover(_disk).EntriesAfter(Mark(390))));
    }

    private int Segments => _disk.Paths().Count(path => path.EndsWith(".wal", StringComparison.Ordinal));

    private WriteAheadLog Fill(WalOptions? options = null)
    {
        var log = WriteAheadLog.Create(
            _disk, WalDirectory, Identity, options ?? Options, new HostServices(TimeProvider.System, _later, new Random(1)));
        foreach (var entries in Entries(1, 400, dataBytes: 100).Chunk(50))
        {
            log.Append(Batch(entries));
            log.Flush(sync: true);
            _later.RunAll();
        }

        return log;
    }

    /// <summary>Runs background work when the test requests it.</summary>
    private sealed class Later : IThreads
    {
        private readonly Queue<Action> _actions = new();

        public void RunAll()
        {
            while (_actions.TryDequeue(out var action))
            {
                action();
            }
        }

        public Task Run(Action action)
        {
            _actions.Enqueue(action);
            return Task.CompletedTask;
        }

        public Task Run(Func<Task> action) => throw new NotSupportedException();

        public Task<T> ReadAsync<T>(Func<T> read) => throw new NotSupportedException();

        public void Both(Action first, Action second) => throw new NotSupportedException();

        public IDisposable Serve(string name, IWork work, Action<Exception> onFault) => throw new NotSupportedException();
    }
}
