using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Doubles;
using Kv.Node.Engine;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Tests.Storage.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.FSharp.Core;
using Xunit;

namespace Kv.Node.Tests.Storage;

/// <summary>Tests the replacement of damaged files by salvaged ones.</summary>
public sealed class SalvagedDirectoryTests
{
    private const int Puts = 20;

    private static readonly WalOptions Wal = new() { SegmentBytes = 8 << 10, InBackground = false };

    private static readonly NodeOptions Options = new()
    {
        Name = "n1",
        DataDir = "/data/kv",
        InitialCluster = [new InitialMember("n1", [new("http://localhost:2380")])],
    };

    [Theory]
    [InlineData(CrashKind.ProcessOnly)]
    [InlineData(CrashKind.NothingUnsynced)]
    [InlineData(CrashKind.AnySectors)]
    internal async Task A_crash_at_any_moment_loses_nothing_and_lets_no_node_start_on_half_of_it(CrashKind kind)
    {
        var damaged = await DamagedAsync();
        var (random, isDone) = (new Random(1), false);
        for (var operations = 0; !isDone; operations++)
        {
            var disk = damaged.Copy();
            disk.OperationsUntilCrash = operations;
            try
            {
                Salvage(disk);
                disk.OperationsUntilCrash = -1;
                isDone = true;
            }
            catch (CrashException)
            {
                disk = disk.Crash(kind, random);
            }

            if (!isDone)
            {
                var refusal = await Record.ExceptionAsync(() => OpenAsync(disk.Copy()));
                if (refusal is null)
                {
                    // Only the removal of the mark was missing.
                    Assert.False(SalvagedDirectory.IsInterrupted(disk, Options));
                }
                else
                {
                    Assert.Contains(
                        refusal is DataDirectoryException ? $"run \"kvnode salvage {ShellText.QuotePath("/data/kv")}\"" : "truncated",
                        refusal.Message, StringComparison.Ordinal);
                    Salvage(disk);
                }
            }

            using var storage = await OpenAsync(disk);
            Assert.Equal(Puts, storage.State.KeyCount);
            Assert.Equal(damaged.Paths().Count(IsData), disk.Paths().Count(path => IsData(path) && path.Contains("/damaged", StringComparison.Ordinal)));
        }
    }

    private static bool IsData(string path) =>
        !path.Contains(".unfinished", StringComparison.Ordinal)
        && (path.EndsWith(".wal", StringComparison.Ordinal) || path.EndsWith(".snapshot", StringComparison.Ordinal));

    private static void Salvage(FaultDisk disk)
    {
        if (!SalvagedDirectory.IsInterrupted(disk, Options))
        {
            var remains = SalvagedMember.Read(disk, Options)!;
            Assert.False(remains.IsWhole);
            var own = Assert.Single(remains.State.Members);
            SalvagedDirectory.Write(disk, Options, new ClusterIdentity(5, own.Id, [own]), remains.State.InNewCluster(5, [own], 1_000), Wal);
        }

        SalvagedDirectory.Replace(disk, Options);
    }

    /// <summary>Creates a member whose log was truncated after its last record while it was copied.</summary>
    private static async Task<FaultDisk> DamagedAsync()
    {
        var disk = new FaultDisk();
        using (var storage = await OpenAsync(disk))
        {
            var hard = FSharpValueOption<HardState>.NewValueSome(new HardState(1, 0, Puts));
            storage.Log.Append(new PersistBatch(0, hard, SnapshotFixture.Puts(Puts, 8), null, true, []));
            storage.Log.Flush(sync: true);
        }

        var log = Assert.Single(disk.Paths(), path => path.EndsWith(".wal", StringComparison.Ordinal));
        disk.Resize(log, disk.Content(log).AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
        return disk;
    }

    private static Task<NodeStorage> OpenAsync(FaultDisk disk) => NodeStorage.OpenAsync(
        Options, new NoClusters(), disk, HostServices.OfProcess, NullLogger.Instance, CancellationToken.None, Wal);
}
