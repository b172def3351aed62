using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Backups;

/// <summary>Keeps the cluster's backup up to date. One member uploads, preferably a follower; the others ask it for its
/// progress and take over if it fails. Two members that upload at the same time do no harm.</summary>
internal sealed class BackupKeeper : IDisposable
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Interval at which the other members ask for the progress.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(2);

    /// <summary>Number of times that no member may report uploads before another one takes over.</summary>
    private const int MissedMax = 2;

    /// <summary>Number of upload intervals after which a first backup begins even if most members do not report on it. They may
    /// run without <c>--backup-to</c>.</summary>
    private const int UnansweredMax = 6;

    /// <summary>Maximum time of the last upload before the node stops.</summary>
    private static readonly TimeSpan FinishTime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FinishPause = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a stopping uploader waits for the read that completes the last second.</summary>
    private static readonly TimeSpan LastReadTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LateAfter = TimeSpan.FromMinutes(1);

    private readonly NodeContext _node;
    private readonly ReplicatedStore _store;
    private readonly Leadership _leadership;
    private readonly TimeIndex _times;
    private readonly BackupIdentity _identity;
    private readonly BackupPeers _peers;
    private readonly TimedReads _reads;
    private readonly BackupWriter _writer;
    private readonly BackupUpkeep _upkeep;
    private readonly FaultBarrier _barrier;
    private readonly BackupFailures _failures;
    private readonly BackgroundTask _round;
    private readonly BackgroundTask _timing;

    /// <summary>Ends the waits for a quorum when the node is about to stop.</summary>
    private readonly CancellationTokenSource _finishing = new();
    private long _startedAt;
    private bool _isUploading;
    private long _uploadedAt;
    private long _advancedAt;
    private long _hurriedAt;
    private int _missed;
    private int _unanswered;
    private BackupReport _report;

    /// <summary>The end of the backup before its latest upload. The log after it is kept in case that upload is lost.</summary>
    private readonly LogPin _confirmed;

    public BackupKeeper(
        NodeContext node, ReplicationSubsystem replication, IBackupStore destination, AppliedLog log,
        BackupIdentity identity, LogPins pins, DataKeyRing dataKeys)
    {
        // Nothing that gets this context can stop the node, or dates the backup by a clock that is outvoted.
        node = node with { OnFault = Fail, Host = node.Host with { Clock = replication.Clock } };
        (_node, _store, _leadership, _identity) = (node, replication.Store, replication.Leadership, identity);
        _times = replication.Times;
        IsEncrypted = destination.Keys.Count > 0;
        _barrier = node.NewBarrier("backup");
        _barrier.Run(identity.Load);
        _confirmed = pins.AddBackup(log, node.Options.Backup.BacklogBytes, _barrier);
        _failures = new BackupFailures(node, _barrier);
        _peers = new BackupPeers(node, _store, _leadership, replication.Calls, identity);
        _reads = new TimedReads(node, _store);
        var locator = new BackupLocator(node, _store, destination, log, identity);
        _writer = new BackupWriter(node, destination, log, locator, _peers, dataKeys);
        _upkeep = new BackupUpkeep(
            node, destination, _store.Values, _writer, _peers, new BackupFailures(node, _barrier),
            replication.Clock, () => _advancedAt);
        (_round, _timing) = (new BackgroundTask(Fail), new BackgroundTask(_barrier.Report));
        _report = new BackupReport(destination.Address, identity.Backup, "", false, 0, 0, "", [], []);
        _advancedAt = node.Clock.GetTimestamp();
    }

    /// <summary>Only an encrypted backup contains the data keys.</summary>
    public bool IsEncrypted { get; }

    /// <summary>The latest known progress, of this or another member.</summary>
    public BackupReport Report
    {
        get
        {
            var report = Volatile.Read(ref _report);
            report = _isUploading && _upkeep.Loss is { Length: > 0 } loss ? report with { Latest = 0, Problem = loss } : report;
            return _failures.Problem is { Length: > 0 } problem ? report with { Problem = problem }
                : !_isUploading ? report
                : report with
                {
                    Problem = _upkeep.Problem is { Length: > 0 } upkeep ? upkeep : report.Problem,
                    Checked = _upkeep.CheckedAt > 0 ? _upkeep.CheckedAt : report.Checked,
                    Damaged = _upkeep.Damaged,
                };
        }
    }

    /// <summary>Time since the latest restorable point; since the start of the node if there is none.</summary>
    public TimeSpan Age
    {
        get
        {
            var latest = Report.Latest > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(Report.Latest) : _node.StartedAt;

            // A point that was stamped by a clock ahead also ages.
            return TimeSpan.FromTicks(Math.Max((_node.Clock.GetUtcNow() - latest).Ticks, _node.Clock.GetElapsedTime(_advancedAt).Ticks));
        }
    }

    /// <summary>True if the backup is further behind than a few failed uploads explain.</summary>
    public bool IsLate => Age > LateAfter;

    /// <summary>True while this member has to find the times of entries by itself. During an outage, it does so in case the
    /// leader is gone by the time of the upload.</summary>
    private bool IsTiming => _isUploading && !_leadership.IsHere && (_peers.LacksLeaderTimes || _writer.IsSkewed || _failures.Problem.Length > 0);

    private bool IsHurried =>
        Volatile.Read(ref _hurriedAt) is > 0 and var at && _node.Clock.GetElapsedTime(at) < AskInterval;

    /// <summary>Starts the next rounds early, because someone waits for the release of the log.</summary>
    public void Hurry() => Volatile.Write(ref _hurriedAt, _node.Clock.GetTimestamp());

    /// <summary>Serves the request of another member.</summary>
    public BackupReport? Serve(BackupQuery query)
    {
        if (query.IsUrgent && _isUploading)
        {
            Hurry();
        }

        return ReportTo(query.TimesAfter);
    }

    /// <summary>Reports the progress to another member.</summary>
    /// <param name="after">The index after which it needs the times of entries; null for none.</param>
    /// <returns>Null if the name of the backup is unreadable. An empty name would mean that the cluster has no backup.</returns>
    public BackupReport? ReportTo(ulong? after) => !_identity.IsLoaded ? null : Report.With(after is { } index ? _node.AppendTimes!.After(index) : []) with
    {
        Backup = _identity.Backup,
        IsUploading = _isUploading && _failures.Problem.Length == 0
            && (_upkeep.IsBeginning || _node.Clock.GetElapsedTime(Math.Max(_uploadedAt, _writer.ProgressAt)) < _node.Options.BackupTakeoverTimeout),
    };

    /// <summary>Starts the next upload if it is due. Called every second.</summary>
    public void Check() => _barrier.Run(() =>
    {
        var interval = _isUploading ? _node.Options.BackupUploadInterval : AskInterval;
        if (!_finishing.IsCancellationRequested
            && (_startedAt == 0 || IsHurried || _node.Clock.GetElapsedTime(_startedAt) >= interval))
        {
            _round.Start(() => _node.Host.Threads.Run(RunAsync));
        }

        _timing.Start(TimeEntriesAsync);

        // While uploads work, times reach the backup within seconds, and a sync would only compete with the log's.
        _times.SaveEntries(syncs: Age > 2 * _node.Options.BackupUploadInterval);
    });

    /// <summary>Uploads the last entries before the node stops. Every member does so, because the uploader may have stopped before it
    /// received them.</summary>
    public async Task FinishAsync()
    {
        _finishing.Cancel();
        var started = _node.Clock.GetTimestamp();
        var isDone = false;
        while (!isDone && _node.Clock.GetElapsedTime(started) < FinishTime)
        {
            // This has no effect while another upload is running.
            _round.Start(() => _node.Host.Threads.Run(async () => isDone = await UploadRestAsync()));
            await Task.Delay(FinishPause, _node.Clock);
        }
    }

    /// <summary>Call this when no more entries are appended.</summary>
    public void Dispose()
    {
        _barrier.Run(() => _times.SaveEntries(syncs: true));
        _finishing.Dispose();
    }

    private async Task RunAsync()
    {
        _startedAt = _node.Clock.GetTimestamp();
        _identity.Load();
        var (mustUpload, other) = await _peers.FindUploaderAsync(IsHurried);

        // At first, the other members may not have started yet.
        _missed = mustUpload || other is not null ? 0 : _missed + 1;
        if (other is not null)
        {
            _isUploading = false;
            _writer.Detach();
            _failures.Clear();
            Advance(other.With([]) with { Destination = _report.Destination });
        }
        else if (mustUpload || _missed >= MissedMax || _isUploading)
        {
            if (!_isUploading)
            {
                (_isUploading, _uploadedAt) = (true, _node.Clock.GetTimestamp());
                _node.Logger.BackupUploading(_report.Destination);
            }

            try
            {
                await UploadAsync(_finishing.Token);
            }
            catch (BackupStoreException failure) when (_writer.Position is { } position)
            {
                Fail(failure);
                _upkeep.MakeSpace(position.Owner);
            }
            catch (OperationCanceledException) when (_finishing.IsCancellationRequested)
            {
                _writer.Detach();
            }
        }
    }

    /// <param name="token">Ends the waits for a quorum.</param>
    private async Task UploadAsync(CancellationToken token)
    {
        if (!await MayUploadAsync() || await _writer.AttachAsync(() => _reads.ReadAsync().WaitAsync(token)) is not { } position)
        {
            return;
        }

        if (_report.Latest / 1_000 is > 0 and var latest
            && (position.End is null || _writer.End.Last < position.Unreachable || (position.Gap?.From <= latest && latest <= position.Gap.To)))
        {
            Advance(_report with { Latest = 0, Problem = "the latest state cannot be restored: the destination has lost objects" });
        }

        var attachedAt = _node.Clock.GetTimestamp();

        // Only a linearizable read includes everything that was acknowledged. Without a quorum, upload what there is.
        var isAligned = IsTiming || _finishing.IsCancellationRequested || _upkeep.IsSnapshotDue(position.Snapshot, _store.State.AppliedIndex);
        var read = _leadership.Leader == 0 ? null : await (isAligned ? _reads.ReadNextSecondAsync() : _reads.ReadAsync()).WaitAsync(token);
        if (_node.Clock.GetElapsedTime(attachedAt).TotalSeconds > PieceWriter.LeapSeconds)
        {
            // Another member may have continued meanwhile. A leap over its pieces would look like a jump of a clock.
            _writer.Detach();
            return;
        }

        var state = read?.State ?? _store.State;
        var coverage = await _writer.UploadAsync(state, read?.Complete);
        if (coverage == LogCoverage.Complete)
        {
            OnUploaded(position, read);
        }
        else if (coverage == LogCoverage.Deleted && read is not null && _identity.HistoryAt(state.AppliedIndex, state.AppliedTerm) is { } history)
        {
            await _upkeep.BeginAsync(position.Owner, read, history);
            (_startedAt, _uploadedAt) = (0, _node.Clock.GetTimestamp());
        }
    }

    /// <summary>Adopts the name of the backup from the other members, and their progress if it is ahead. Without that name, a new member
    /// could mistake a share that is not mounted for the cluster's first destination.</summary>
    private async Task<bool> MayUploadAsync()
    {
        if (_identity.Owner is null || _failures.Problem.Length > 0 || _peers.LacksLeaderTimes)
        {
            foreach (var other in await _peers.AskAllAsync(BackupQuery.WithoutTimes))
            {
                _identity.Learn(other.Backup);
                if (other.IsUploading && other.Latest > _report.Latest)
                {
                    Advance(other.With([]) with { Destination = _report.Destination });
                }
            }
        }

        return _identity.Owner is not null || _peers.HasMajority || (_leadership.Leader != 0 && ++_unanswered > UnansweredMax);
    }

    private void OnUploaded(BackupPosition position, TimedState? read)
    {
        var (end, lost) = (_writer.End, position.Snapshot?.Problem);
        var hasSecond = read is not null && end.From < end.To;
        Advance(Report with
        {
            Uploader = _node.MemberId.ToString("x"),
            Index = end.Last,
            Latest = lost is not null ? 0 : hasSecond ? end.To * 1_000 : Report.Latest,
            Problem = lost is null ? "" : $"the latest snapshot cannot be restored: {lost.Message}",
        });
        _uploadedAt = _node.Clock.GetTimestamp();
        if (_failures.Problem.Length > 0)
        {
            _failures.Clear();
            _upkeep.RetryNow();
            _node.Logger.BackupResumed(_report.Destination);
        }

        if (read is not null && !_finishing.IsCancellationRequested)
        {
            _startedAt = hasSecond ? _startedAt : 0;
            _upkeep.Consider(position, read, end.End);
        }
    }

    /// <returns>False if the local log is not written yet.</returns>
    private async Task<bool> UploadRestAsync()
    {
        try
        {
            // The cluster may have lost its quorum. A member that is behind the backup has nothing to add.
            if (_identity.Owner is not null && _store.State.AppliedIndex > _report.Index
                && (await _writer.AttachAsync(() => throw new OperationCanceledException()) is null
                    || await _writer.UploadAsync(_store.State, complete: null) == LogCoverage.Pending))
            {
                return false;
            }

            if (_isUploading && _failures.Problem.Length == 0)
            {
                using var limit = new CancellationTokenSource(LastReadTime, _node.Clock);
                await UploadAsync(limit.Token);
            }
        }
        catch (Exception failure)
        {
            if (failure is not (OperationCanceledException or EtcdException))
            {
                Fail(failure);
            }
        }

        return true;
    }

    private async Task TimeEntriesAsync()
    {
        try
        {
            while (IsTiming)
            {
                await _reads.ReadNextSecondAsync();
            }
        }
        catch (Exception failure) when (failure is EtcdException or OperationCanceledException)
        {
            // The backup records these times as unknown.
        }
    }

    private void Advance(BackupReport report)
    {
        // A quiet cluster has no further upload that would confirm the latest one.
        if (report.Index != _report.Index || IsHurried)
        {
            _confirmed.Index = Math.Min(_report.Index, report.Index);
        }

        _advancedAt = report.Latest == _report.Latest ? _advancedAt : _node.Clock.GetTimestamp();
        Volatile.Write(ref _report, report);
    }

    private void Fail(Exception problem)
    {
        _writer.Detach();
        _failures.Report(problem);
    }
}
