using Kv.Node.Diagnostics;
using Kv.Node.Engine.Clocks;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Backups;

/// <summary>Prunes the backup, checks it and takes snapshots, one after the other. The uploads of the log do not wait for
/// that.</summary>
/// <param name="advancedAt">Returns when any member last extended the backup, as a timestamp of the node's clock.</param>
internal sealed class BackupUpkeep(
    NodeContext node, IBackupStore destination, ValueReader values, BackupWriter writer, BackupPeers peers,
    BackupFailures failures, ClusterClock clock, Func<long> advancedAt)
{
    private static readonly TimeSpan PruneInterval = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly SnapshotCatalog _catalog = new();
    private readonly BackupPruner _pruner = new(node.Options.Backup, node.MemberId, node.Clock);
    private readonly BackupChecker _checker = new(node.Options.Backup, values, node.Clock, (copy, isRepaired) =>
        node.Logger.BackupPartDamaged(Path.GetFileName(copy.Path), isRepaired ? "uploaded it again" : "the points that need it cannot be restored", copy.Problem));

    private Task _running = Task.CompletedTask;
    private long _endedAt;

    /// <summary>Why the last run failed; empty if it succeeded.</summary>
    public string Problem => failures.Problem;

    /// <summary>Why the latest state cannot be restored, until the first upload after a new snapshot; otherwise empty.</summary>
    public string Loss { get; private set; } = "";

    /// <summary>Number of retained snapshots that are known to be damaged, or whose log is.</summary>
    public int Damaged { get; private set; }

    /// <inheritdoc cref="BackupChecker.CheckedAt"/>
    public long CheckedAt { get; private set; }

    /// <summary>True while the log waits for a snapshot. On a slow link, other members would only take bandwidth from it.</summary>
    public bool IsBeginning { get; private set; }

    /// <summary>The time counts in both directions, so that a snapshot with a wrong time does not delay the next one.</summary>
    public bool IsSnapshotDue(ListedSnapshot? newest, ulong index) =>
        newest is not { Problem: null, Name: var name }
        || ((index > name.Index || name.Key != destination.Key)
            && Math.Abs(node.Clock.GetUtcNow().ToUnixTimeSeconds() - name.Second) > node.Options.Backup.SnapshotInterval.TotalSeconds);

    /// <summary>Starts the work that is due.</summary>
    /// <param name="read">The state with which the log of the backup ends.</param>
    public void Consider(BackupPosition position, TimedState read, HistoryHash history)
    {
        Loss = _running.IsCompleted && !writer.IsDetached ? "" : Loss;
        if (_running.IsCompleted && (Problem.Length > 0
            ? HasPassed(RetryInterval)
            : HasPassed(PruneInterval) || _checker.IsDue || IsSnapshotDue(position.Snapshot, read.State.AppliedIndex)))
        {
            Start(() => RunAsync(position.Owner, read, history));
        }
    }

    /// <summary>Ends the pause after a failure, because the destination works again.</summary>
    public void RetryNow() => _endedAt = 0;

    /// <summary>Prunes while uploads fail, because the destination may be full.</summary>
    public void MakeSpace(BackupOwner owner)
    {
        if (_running.IsCompleted && HasPassed(RetryInterval))
        {
            Start(() => PruneAsync(owner));
        }
    }

    /// <summary>Uploads a snapshot that no log leads to. It shares nothing, because earlier ones may be of another history.</summary>
    public async Task BeginAsync(BackupOwner owner, TimedState read, HistoryHash history)
    {
        using var pin = values.Pin();
        await _running;
        var archive = await OpenAsync(owner);
        await TryAsync(() => PruneAsync(archive));
        var (index, term) = (read.State.AppliedIndex, read.State.AppliedTerm);
        var first = new LogPieceName(read.Second, Math.Max(read.Second, read.Complete), index, index, term) { Start = history, End = history, Key = destination.Key };
        IsBeginning = true;
        try
        {
            await UploadAsync(archive, owner, read, history, previous: null, first);
        }
        finally
        {
            IsBeginning = false;
        }

        writer.Detach();
    }

    private bool HasPassed(TimeSpan time) =>
        _endedAt == 0 || node.Clock.GetElapsedTime(_endedAt).Ticks >= Math.Min(time.Ticks, node.Options.Backup.SnapshotInterval.Ticks);

    private void Start(Func<Task> work) => _running = node.Host.Threads.Run(async () =>
    {
        await TryAsync(work);
        _endedAt = node.Clock.GetTimestamp();
        writer.Detach();
    });

    private async Task<bool> TryAsync(Func<Task> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception failure)
        {
            failures.Report(failure);
            return false;
        }
    }

    private async Task RunAsync(BackupOwner owner, TimedState read, HistoryHash history)
    {
        using var pin = values.Pin();
        var archive = await OpenAsync(owner);

        // A destination that refuses deletions or repairs still gets snapshots.
        var isFine = await TryAsync(() => PruneAsync(archive));
        if (read.State.Secrets.IsEnabled)
        {
            isFine &= await TryAsync(() => BackupDataKeys.PruneAsync(archive, node.Stopping));
        }

        isFine &= await TryAsync(() => _checker.StepAsync(archive, owner, read.State, node.Stopping));
        var (newest, index) = (await archive.NewestAsync(node.Stopping), read.State.AppliedIndex);
        Damaged = (await archive.ListDamagedAsync(node.Stopping)).Count;
        var loss = newest?.Problem?.Message ?? (newest is not null && archive.EndAfter(newest.Name.Index) < index ? "a part of its log is missing or damaged" : null);
        (Loss, CheckedAt) = (loss is null ? Loss : $"the latest state cannot be restored: {loss}", _checker.CheckedAt);
        if (newest?.Name.Index <= index && (loss is not null || IsSnapshotDue(newest, index)))
        {
            await UploadAsync(archive, owner, read, history, newest.Name, first: null);
        }

        if (isFine)
        {
            failures.Clear();
        }
    }

    private async Task<BackupArchive> OpenAsync(BackupOwner owner) => owner.IsSame(await destination.ReadOwnerAsync(node.Stopping))
        ? await BackupArchive.OpenAsync(destination, node.Stopping, _catalog)
        : throw BackupStoreException.Missing(destination.Address);

    private async Task PruneAsync(BackupOwner owner) => await PruneAsync(await OpenAsync(owner));

    private Task PruneAsync(BackupArchive archive) => _pruner.PruneAsync(
        archive, clock.GetConfirmedTime(),
        node.Clock.GetElapsedTime(Math.Max(writer.ProgressAt, advancedAt())), node.Stopping);

    /// <param name="first">The piece with which the log begins; null if the backup has the log up to the snapshot.</param>
    private async Task UploadAsync(BackupArchive archive, BackupOwner owner, TimedState read, HistoryHash history, SnapshotName? previous, LogPieceName? first)
    {
        var state = read.State;
        var name = new SnapshotName(read.Second, state.AppliedIndex, state.AppliedTerm, state.Revision)
        {
            History = history,
            Key = destination.Key,
            Upload = (ulong)node.Host.Random.NextInt64(),
        };
        var upload = new SnapshotUpload(archive, name, state, node.Options.Backup.PartBytes, node.Stopping)
        {
            Previous = previous,
            Member = node.MemberId,
        };
        try
        {
            await upload.RunAsync(owner, values, async hash =>
            {
                await peers.CompareAsync(state, hash);
                await (first is null ? Task.CompletedTask : destination.PutAsync(first.Path, default, node.Stopping));
            });
        }
        catch (Exception) when (first is null)
        {
            // Its parts must not take the space that the log needs.
            await TryAsync(() => PruneAsync(owner));
            throw;
        }

        node.Logger.BackupSnapshotTaken(destination.Address, state.Revision);
    }
}
