// Random crashes, some after a failed sync. Unsynced data may be lost, torn or reordered, but the recovered log must be a prefix
// of the appended entries and contain all synced ones. Seeds are fixed, and a failure reports its seed.
using Kv.Core.Raft;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Xunit;
using static Kv.Node.Tests.Storage.Log.WalFixture;

namespace Kv.Node.Tests.Storage.Log;

public sealed class CrashTests
{
    private const int CrashesPerSeed = 4;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 250)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void NothingSyncedIsLostAndNothingIsInvented(int seed)
    {
        var random = new Random(seed);
        var disk = new FaultDisk();
        var model = new LogModel();
        // Some runs overwrite old segments with new ones.
        var options = SmallSegments with { ReusedMax = seed % 3 };
        for (var round = 0; round < CrashesPerSeed; round++)
        {
            WriteAheadLog? log = null;
            try
            {
                if (WriteAheadLog.Exists(disk, WalDirectory))
                {
                    model.Accept(Recover(disk, out log, options), seed);
                }
                else
                {
                    Assert.Equal(0, model.SyncedCount);
                    log = Create(disk, options);
                }

                disk.OperationsUntilCrash = random.Next(60);
                disk.FailNextSync = random.Next(4) == 0;
                Work(log, model, random);
            }
            catch (Exception end) when (end is CrashException or DiskFailureException)
            {
                // The process has ended, so the log object is not used again.
            }

            disk.FailNextSync = false;
            var kind = (CrashKind)random.Next(3);
            disk = disk.Crash(kind, random);
        }

        if (WriteAheadLog.Exists(disk, WalDirectory))
        {
            model.Accept(Recover(disk), seed);
        }
    }

    [Fact]
    [Trait("Tier", "extended")]
    public void FilesInUseNeitherStopTheLogNorLoseEntriesInACrash()
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var (random, disk, model) = (new Random(seed), new FaultDisk(), new LogModel());
            var options = SmallSegments with { ReusedMax = seed % 3 };
            var log = Create(disk, options);
            for (var round = 0; round < CrashesPerSeed; round++)
            {
                disk.OperationsUntilCrash = random.Next(600);
                Assert.Throws<CrashException>(void () =>
                {
                    while (true)
                    {
                        disk.InUse.Clear();
                        disk.InUse.UnionWith(disk.Paths().Where(_ => random.Next(2) == 0));
                        Work(log, model, random);
                    }
                });
                disk = disk.Crash((CrashKind)random.Next(3), random);
                disk.InUse.UnionWith(disk.Paths());
                model.Accept(Recover(disk, out log, options), seed);
            }
        }
    }

    private static void Work(WriteAheadLog log, LogModel model, Random random)
    {
        for (var i = 0; i < 200; i++)
        {
            switch (random.Next(12))
            {
                case < 6:
                    Append(log, model, random);
                    break;
                case < 8:
                    log.Flush(sync: false);
                    break;
                case < 10:
                    log.Flush(sync: true);
                    model.SyncAll();
                    break;
                case 10:
                    TakeSnapshot(log, model, random);
                    break;
                default:
                    InstallSnapshot(log, model, random);
                    break;
            }
        }
    }

    private static void Append(WriteAheadLog log, LogModel model, Random random)
    {
        var now = model.Now;
        var term = now.Term + (random.Next(4) == 0 ? 1UL : 0);
        var first = now.Last + 1;
        if (term > now.Term && random.Next(2) == 0)
        {
            first = (ulong)random.NextInt64((long)Math.Max(now.Commit, now.Base) + 1, (long)now.Last + 2);
        }

        var entries = Entries(first, random.Next(6), term, random.Next(600));
        var last = entries.Length == 0 ? now.Last : entries[^1].Index;
        var commit = (ulong)random.NextInt64((long)now.Commit, (long)Math.Min(last, Math.Max(now.Commit, first - 1)) + 1);
        var state = new HardState(term, (ulong)random.Next(3), commit);
        var isChanged = term != now.Term || random.Next(2) == 0;
        if (isChanged)
        {
            model.SetHardState(state);
        }

        foreach (var entry in entries)
        {
            model.AddEntry(entry);
        }

        log.Append(isChanged ? Batch(state, entries) : Batch(entries));
    }

    /// <summary>Takes a snapshot at a committed entry and releases the log before it, like the host.</summary>
    private static void TakeSnapshot(WriteAheadLog log, LogModel model, Random random)
    {
        var now = model.Now;
        if (now.Commit <= model.Floor)
        {
            return;
        }

        log.Flush(sync: true);
        model.SyncAll();
        var index = (ulong)random.NextInt64((long)model.Floor + 1, (long)now.Commit + 1);
        var mark = Mark(index, now.TermOf(index));
        model.AddMark(mark);
        log.AppendSnapshotMark(mark);
        if (random.Next(2) == 0)
        {
            // From here on, only entries after the mark are required.
            model.Release(mark);
            log.Release(index);
        }
    }

    private static void InstallSnapshot(WriteAheadLog log, LogModel model, Random random)
    {
        if (random.Next(4) != 0)
        {
            return;
        }

        var now = model.Now;
        var mark = Mark(now.Last + (ulong)random.Next(1, 50), now.Term + 1);
        var state = new HardState(mark.Term, 0, mark.Index);
        model.SetHardState(state);
        model.Install(mark);
        log.Append(new PersistBatch(
            1, Microsoft.FSharp.Core.FSharpValueOption<HardState>.NewValueSome(state), [], mark, true, []));
    }
}
