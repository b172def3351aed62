using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Backups;

/// <summary>Keeps the cluster's backup up to date. One member uploads, preferably a follower; the others ask it for its
/// progress and take over if it fails. Two members that upload at the same time do no harm.</summary>
internal sealed class BackupKeeper
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Interval of uploads. With the time they take, the backup is less than ten seconds behind.</summary>
    private static readonly TimeSpan UploadInterval = TimeSpan.FromSeconds(5);

    /// <summary>Interval at which the other members ask for the progress.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(2);

    /// <summary>Number of times that no member may report uploads before another one takes over.</summary>
    private const int MissedMax = 2;

    /// <summary>Number of upload intervals after which a first backup begins even if most members do not report on it. They may
    /// run without <c>--backup-to</c>.</summary>
    private const int UnansweredMax = 6;

    /// <summary>A member counts as failed if it has not stored anything, or had nothing to store, for this long.</summary>
    private static readonly TimeSpan FailedAfter = TimeSpan.FromSeconds(20);

    /// <summary>Maximum time of the last upload before the node stops.</summary>
    private static readonly TimeSpan FinishTime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LateAfter = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);

    /// <summary>A hash reads all keys.</summary>
    private static readonly TimeSpan HashTime = TimeSpan.FromSeconds(30);

    /// <summary>Pause between log messages about the same problem.</summary>
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly NodeContext _node;
    private readonly ReplicatedStore _store;
    private readonly Leadership _leadership;
    private readonly PeerCalls _calls;
    private readonly IPeerNetwork _network;
    private readonly IBackupStore _destination;
    private readonly AppendTimes _times;
    private readonly BackupIdentity _identity;
    private readonly BackupWriter _writer;
    private readonly FaultBarrier _barrier;
    private readonly BackgroundTask _round;
    private readonly BackgroundTask _snapshot;
    private long _startedAt;
    private long _snapshotFailedAt;
    private long _warnedAt;
    private bool _isUploading;
    private long _uploadedAt;
    private int _missed;
    private int _unanswered;
    private BackupReport _report;

    /// <summary>The end of the backup before its latest upload. The log after it is kept in case that upload is lost.</summary>
    private readonly LogPin _confirmed;

    public BackupKeeper(
        NodeContext node, ReplicatedStore store, Leadership leadership, PeerCalls calls, IPeerNetwork network, IBackupStore destination,
        AppliedLog log, BackupIdentity identity, LogPins pins)
    {
        // Nothing that gets this context can stop the node.
        node = node with { OnFault = Fail };
        _barrier = node.NewBarrier("backup");
        _barrier.Run(identity.Load);
        (_node, _store, _leadership, _calls, _network, _destination) = (node, store, leadership, calls, network, destination);
        (_times, _identity) = (node.AppendTimes!, identity);
        _confirmed = pins.AddBackup(log, node.Options.Backup.BacklogBytes, _barrier);
        _writer = new BackupWriter(node, store, destination, log, identity, HashOfAsync);
        _round = new BackgroundTask(Fail);
        _snapshot = new BackgroundTask(Fail);
        _report = new BackupReport(destination.Address, identity.Backup, "", false, 0, 0, "", []);
    }

    /// <summary>The latest known progress, of this or another member.</summary>
    public BackupReport Report => Volatile.Read(ref _report);

    /// <summary>Time since the latest restorable point; since the start of the node if there is none.</summary>
    public TimeSpan Age
    {
        get
        {
            var latest = Report.Latest > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(Report.Latest) : _node.StartedAt;
            var age = _node.Clock.GetUtcNow() - latest;
            return age > TimeSpan.Zero ? age : TimeSpan.Zero;
        }
    }

    /// <summary>True if the backup is further behind than a few failed uploads explain.</summary>
    public bool IsLate => Age > LateAfter;

    /// <summary>Reports the progress to another member.</summary>
    /// <param name="after">The index after which it needs the times of entries.</param>
    /// <returns>Null if the name of the backup is unreadable. An empty name would mean that the cluster has no backup.</returns>
    public BackupReport? ReportTo(ulong after)
    {
        if (!_identity.IsLoaded)
        {
            return null;
        }

        var marks = _times.After(after).Where(mark => mark.LeaderTerm != 0);
        return Report with
        {
            Backup = _identity.Backup,
            IsUploading = _isUploading && Report.Problem.Length == 0
                && _node.Clock.GetElapsedTime(Math.Max(_uploadedAt, _writer.ProgressAt)) < FailedAfter,
            Times = [.. marks.SelectMany(mark => new[] { (ulong)mark.Second, mark.First, mark.LeaderTerm })],
        };
    }

    /// <summary>Starts the next upload if it is due. Called every second.</summary>
    public void Check() => _barrier.Run(() =>
    {
        if (_startedAt == 0 || _node.Clock.GetElapsedTime(_startedAt) >= (_isUploading ? UploadInterval : AskInterval))
        {
            _round.Start(() => _node.Host.Threads.Run(RunAsync));
        }
    });

    /// <summary>Uploads the last entries before the node stops, because no other member may be left to do it.</summary>
    public async Task FinishAsync()
    {
        if (!_isUploading || Report.Problem.Length > 0 || _store.State.AppliedIndex <= Report.Index)
        {
            return;
        }

        var started = _node.Clock.GetTimestamp();
        var isDone = false;
        while (!isDone && _node.Clock.GetElapsedTime(started) < FinishTime)
        {
            // This has no effect while another upload is running.
            _round.Start(async () =>
            {
                await _node.Host.Threads.Run(RunAsync);
                isDone = true;
            });
            await Task.Delay(_node.Options.HeartbeatInterval, _node.Clock);
        }
    }

    private async Task RunAsync()
    {
        _startedAt = _node.Clock.GetTimestamp();
        try
        {
            _identity.Load();
            var (mustUpload, other) = await FindUploaderAsync();
            if (other is not null)
            {
                Advance(other with { Destination = _destination.Address, Times = [] });
            }

            // At first, the other members may not have started yet.
            _missed = mustUpload || other is not null ? 0 : _missed + 1;
            if (mustUpload || _missed >= MissedMax || (_isUploading && other is null))
            {
                await UploadAsync();
            }
            else if (_isUploading)
            {
                _isUploading = false;
                _writer.Detach();
            }
        }
        catch (Exception problem)
        {
            Fail(problem);
        }
    }

    private async Task UploadAsync()
    {
        if (!_isUploading)
        {
            (_isUploading, _uploadedAt) = (true, _node.Clock.GetTimestamp());
            _node.Logger.BackupUploading(_destination.Address);
        }

        // Only after a linearizable read does the state include everything that was acknowledged by now. Without a quorum, upload
        // what there is.
        var (now, hasLeader) = (_node.Clock.GetUtcNow(), _leadership.Leader != 0);
        if (hasLeader)
        {
            await _store.ReadAsync(_node.Stopping);
        }

        if (_identity.Owner is null || Report.Problem.Length > 0)
        {
            // A new member must not mistake a share that is not mounted for the cluster's first destination.
            var hasMajority = await LearnFromOthersAsync();
            if (_identity.Owner is null && !hasMajority && !(hasLeader && ++_unanswered > UnansweredMax))
            {
                return;
            }
        }

        if (await _writer.UploadAsync(TimesAfterAsync, _node.Stopping) is not { } state)
        {
            return;
        }

        if (Report.Problem.Length > 0 && _warnedAt != 0)
        {
            _node.Logger.BackupResumed(_destination.Address);
        }

        (_warnedAt, _uploadedAt) = (0, _node.Clock.GetTimestamp());
        Advance(new BackupReport(
            _destination.Address, _identity.Backup, _node.MemberId.ToString("x"), true, _writer.Index,
            hasLeader ? now.ToUnixTimeMilliseconds() : Report.Latest, "", []));
        if (_writer.IsSnapshotDue && state.AppliedIndex == _writer.Index
            && (_snapshotFailedAt == 0 || _node.Clock.GetElapsedTime(_snapshotFailedAt) >= TimeSpan.FromMinutes(1)))
        {
            _snapshot.Start(() => UploadSnapshotAsync(state));
        }
    }

    private void Advance(BackupReport report)
    {
        if (report.Index != Report.Index)
        {
            _confirmed.Index = Math.Min(Report.Index, report.Index);
        }

        Volatile.Write(ref _report, report);
    }

    /// <summary>Adopts the name of the backup from the other members, and their progress if it is ahead.</summary>
    /// <returns>True if a majority of the voters responded, including this member.</returns>
    private async Task<bool> LearnFromOthersAsync()
    {
        var state = _store.State;
        var answers = await Task.WhenAll(state.Members.Where(member => member.Id != _node.MemberId)
            .Select(async member => (member.Id, Report: await AskAsync(member, ulong.MaxValue - 1))));
        var voters = state.Configuration.Voters.Where(id => id == _node.MemberId || _network.IsOfEtcd(id) is not true).ToArray();
        foreach (var other in answers.Select(answer => answer.Report).OfType<BackupReport>())
        {
            _identity.Learn(other.Backup);
            if (other.IsUploading && other.Latest > Report.Latest)
            {
                Advance(Report with { Uploader = other.Uploader, Index = other.Index, Latest = other.Latest });
            }
        }

        return voters.Count(id => id == _node.MemberId || answers.Any(answer => answer.Id == id && answer.Report is not null)) > voters.Length / 2;
    }

    /// <summary>Runs next to the uploads of the log, which must not wait for a large snapshot.</summary>
    private async Task UploadSnapshotAsync(StoreState state)
    {
        try
        {
            await _writer.UploadSnapshotAsync(state, _node.Stopping);
            _snapshotFailedAt = 0;
        }
        catch (Exception problem)
        {
            _snapshotFailedAt = _node.Clock.GetTimestamp();
            Fail(problem);
        }
    }

    /// <summary>Returns whether this member is the first that should upload, otherwise the report of the one that does.</summary>
    private async Task<(bool MustUpload, BackupReport? Other)> FindUploaderAsync()
    {
        var voters = _store.State.Configuration.Voters;
        foreach (var member in _store.State.Members.Where(member => voters.Contains(member.Id)).OrderBy(member => member.Id == _leadership.Leader))
        {
            if (member.Id == _node.MemberId)
            {
                return (true, null);
            }

            var report = await AskAsync(member, ulong.MaxValue - 1);
            _identity.Learn(report?.Backup ?? "");
            if (report is { IsUploading: true })
            {
                return (false, report);
            }
        }

        return (false, null);
    }

    private async Task<EntryTimes> TimesAfterAsync(ulong index)
    {
        var answers = await Task.WhenAll(_store.State.Members.Where(member => member.Id != _node.MemberId).Select(member => AskAsync(member, index)));
        var others = answers.OfType<BackupReport>().SelectMany(answer => answer.Times.Chunk(3))
            .Where(mark => mark.Length == 3).Select(mark => new TimeMark((long)mark[0], mark[1], mark[2]));
        return new EntryTimes(_times.After(index), others);
    }

    private Task<BackupReport?> AskAsync(Member member, ulong after) =>
        LimitAsync(async token => (await _calls.AskAsync(member, PeerCatalog.Backup, new(after), token)).Value);

    private Task<KeySpaceHash?> HashOfAsync(Member member, long revision) =>
        LimitAsync(limit => HashQuestion.AskAsync(_node, _calls, member, revision, limit), HashTime);

    /// <summary>Returns null if another member does not respond in time.</summary>
    private async Task<T?> LimitAsync<T>(Func<CancellationToken, Task<T?>> ask, TimeSpan? time = null)
        where T : class
    {
        using var limit = new CancellationTokenSource(_node.Options.PeerTimeout(time ?? AnswerTime), _node.Clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _node.Stopping);
        try
        {
            return await ask(both.Token);
        }
        catch (OperationCanceledException) when (!_node.Stopping.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Other exceptions are bugs, which are logged with their stack trace.</summary>
    private static bool IsExpected(Exception problem) =>
        problem is BackupStoreException or DamagedBackupException or InvalidDataException or DiskFailureException or DamagedValueException
            or EtcdException or OperationCanceledException;

    private void Fail(Exception problem)
    {
        if (_node.Stopping.IsCancellationRequested)
        {
            return;
        }

        if (IsExpected(problem))
        {
            _barrier.Count();
        }
        else
        {
            _barrier.Report(problem);
        }

        _writer.Detach();
        var isNew = Report.Problem != problem.Message;
        Volatile.Write(ref _report, Report with { Problem = problem.Message });
        if (isNew || _warnedAt == 0 || _node.Clock.GetElapsedTime(_warnedAt) >= WarningInterval)
        {
            _warnedAt = _node.Clock.GetTimestamp();
            _node.Logger.BackupFailed(problem.Message);
        }
    }
}
