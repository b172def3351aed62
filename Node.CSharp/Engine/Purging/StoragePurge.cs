using Grpc.Core;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Purging;

/// <summary>Replaces all files of this member that may contain a compacted value or a destroyed version of a
/// secret: the files with values, the log and the snapshots. The member keeps serving meanwhile.</summary>
/// <param name="advanceLog">Starts a write that changes nothing. Each snapshot needs a new log index.</param>
internal sealed class StoragePurge(
    NodeContext node, ValueDirectory files, ReplicatedStore store, ValueSubsystem values,
    SnapshotKeeper snapshots, LogWriter log, BackupKeeper? backup, Action advanceLog)
{
    /// <summary>Each step gets a minute, and the time to write the store at this speed.</summary>
    private const long BytesPerSecondMin = 2 << 20;

    private readonly AsyncMutex _turn = new();

    /// <summary>The work continues if the caller gives up.</summary>
    /// <exception cref="EtcdException">Old files remain.</exception>
    public async Task RunAsync(CancellationToken token)
    {
        // This member may not yet have applied the compaction that its caller has made.
        var state = await store.ReadAsync(token);
        if (state.CompactRevision > 0 || state.Secrets.IsEnabled)
        {
            await _turn.TakeAsync(token);
            await node.Host.Threads.Run(PurgeInTurnAsync).WaitAsync(token);
        }
    }

    private static EtcdException Unfinished(string reason) =>
        new(StatusCode.FailedPrecondition, $"etcdserver: old data remains on this member, because {reason}");

    private async Task PurgeInTurnAsync()
    {
        try
        {
            await PurgeAsync();
        }
        catch (LogFullException)
        {
            throw Unfinished("its disk has no room for a new file of the log: free some space");
        }
        catch (OperationCanceledException) when (node.Stopping.IsCancellationRequested)
        {
            throw EtcdErrors.Stopped;
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task PurgeAsync()
    {
        backup?.Hurry();
        var lastFile = await CopyValuesAsync();
        var closed = await log.CloseSegmentAsync().WaitAsync(node.Stopping);
        await ReplaceSnapshotsAsync(Math.Max(closed.MaxIndex, store.State.AppliedIndex + 1));
        await WaitAsync(
            () => node.Host.Threads.ReadAsync(() => !log.HasSegmentsUpTo(closed)),
            "its backup or a lagging member still needs the old log: check both, and repeat the command",
            () =>
            {
                backup?.Hurry();
                snapshots.ReleaseLog();
            });
        await WaitAsync(
            () => Task.FromResult(files.Files.All(file => file.Number > lastFile)),
            "a slow reader still uses an old file with values: repeat the command");
    }

    /// <summary>Returns the number of the last file that the state no longer uses.</summary>
    private async Task<long> CopyValuesAsync()
    {
        // Work that began before the compaction may still copy its values.
        await store.WhenSweptAsync(node.Stopping);
        await values.Mover.FinishAsync().WaitAsync(node.Stopping);
        await values.Cleaner.FinishAsync().WaitAsync(node.Stopping);
        var last = values.Cleaner.Defragment();
        await WaitAsync(
            () => Task.FromResult(files.Files.All(IsDone)),
            "its large values could not be copied: check its log, and the free space of its disk");
        return last;

        bool IsDone(ValueFile file) =>
            file.Number > last || (!file.IsNew && store.State.LiveBytesIn(file.Number) == 0);
    }

    private Task ReplaceSnapshotsAsync(ulong indexMin) => WaitAsync(
        () => Task.FromResult(snapshots.OldestIndex >= indexMin),
        "it could not write new snapshots: check its log, the free space of its disk, and the quorum",
        () =>
        {
            if (!snapshots.IsSaving)
            {
                snapshots.Request();
                advanceLog();
            }
        });

    /// <param name="urge">Called before each pause.</param>
    private async Task WaitAsync(Func<Task<bool>> isDone, string problem, Action? urge = null)
    {
        var limit = TimeSpan.FromSeconds(60 + (store.State.SizeBytes / BytesPerSecondMin));
        var started = node.Clock.GetTimestamp();
        while (!await isDone())
        {
            if (node.Clock.GetElapsedTime(started) > limit)
            {
                throw Unfinished(problem);
            }

            urge?.Invoke();
            await Task.Delay(EngineTimers.ShortInterval, node.Clock, node.Stopping);
        }
    }
}
