using System.Collections.Concurrent;
using System.Globalization;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Values;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Recording;

namespace Kv.Node.Engine.Integrity;

/// <summary>Detects and logs when this member's disk is full or its data is damaged, and when it recovers. In both
/// states it hands leadership to another member. Also reports stalls, for which Raft itself hands over.</summary>
/// <remarks>When the disk has no room for the next log segment, writes that add data are refused. The current segment still
/// accepts essential records (terms, votes, and entries from other members), and reads continue.</remarks>
#pragma warning disable CA1001 // The token source holds no resources, and calls may outlive the node.
internal sealed class HealthMonitor(
    NodeContext node, ReplicatedStore store, LogWriter log, RaftLoop loop, ValueSubsystem values,
    LeadershipTransfer transfer, Leadership leadership, MemberCapacities capacities)
#pragma warning restore CA1001
{
    /// <summary>On a slow disk, every sync is a stall.</summary>
    private static readonly TimeSpan StallWarningInterval = TimeSpan.FromSeconds(10);

    /// <summary>One slow sync must not take a member out of a load balancer.</summary>
    private static readonly TimeSpan UnhealthyAfter = TimeSpan.FromSeconds(3);

    private readonly BackgroundTask _handingOver = new(node.OnFault);
    private readonly ConcurrentQueue<Func<HealthProblem?>> _sources = new();
    private volatile CancellationTokenSource _fence = new();
    private DiskFailureException? _shortage;
    private long _stallLoggedAt;
    private bool _isStallLogged;
    private bool _turnedClientsAway;

    /// <summary>True if this member's data is damaged and must not be served.</summary>
    public bool IsFenced => store.State.HasAlarm(node.MemberId, AlarmKind.Corrupt);

    /// <summary>False if this member's disk is too full, or if its data is damaged or incomplete. Any thread
    /// may read this.</summary>
    public bool IsFitToLead =>
        !IsTooFullToLead && !values.Reserve.IsFull && !store.TurnsClientsAway
            && !IsFenced && ValueProblem is null;

    /// <summary>Describes a full disk here, or on a member that stops the writes; otherwise null.</summary>
    public string? DiskProblem =>
        log.Shortage?.Message ?? values.Reserve.Problem ?? FullDisk;

    /// <summary>The same without details, which contain paths.</summary>
    public string? FullDisk =>
        log.Shortage is not null || values.Reserve.IsFull || store.TurnsClientsAway
            ? "the disk is full or cannot be written"
        : store.FullMember is { } name ? $"the disk is full on {name}"
        : null;

    /// <inheritdoc cref="FileRepair.Problem"/>
    public string? ValueProblem => values.FileRepair.Problem;

    /// <summary>How long this member has had uncommitted entries, while none was committed.</summary>
    public TimeSpan CommitWait => loop.State.UncommittedTicks * node.Options.HeartbeatInterval;

    public CancellationToken Fence => _fence.Token;

    private bool IsTooFullToLead => log.Shortage is not null || store.IsTooFullToLead;

    /// <summary>The verdict on this member, which is healthy if there is no problem. The health endpoints,
    /// the status and the console all report these problems, of which the first is the most
    /// serious.</summary>
    public IEnumerable<HealthProblem> FindProblems()
    {
        var state = store.State;
        foreach (var (member, kind) in state.Alarms)
        {
            // A corruption alarm affects only the damaged member; a full store affects all members.
            if (kind != AlarmKind.Corrupt || member == node.MemberId
                || state.Members.All(m => m.Id != member))
            {
                yield return HealthProblem.Of(kind);
            }
        }

        if (DescribeStall() is { } stall)
        {
            yield return new(HealthProblem.Stall, stall);
        }

        if (!leadership.IsKnown)
        {
            yield return new(HealthProblem.NoLeader, "RAFT NO LEADER");
        }

        if (ValueProblem is { } missing)
        {
            yield return new(HealthProblem.Values, missing);
        }

        if (FullDisk is { } disk)
        {
            var refusesWrites =
                store.TurnsClientsAway || store.FullMember is not null || log.Shortage is not null;
            yield return new(refusesWrites ? HealthProblem.NoWrites : HealthProblem.LowDisk, disk)
            {
                Detail = DiskProblem,
            };
        }

        foreach (var problem in _sources.Select(source => source()).OfType<HealthProblem>())
        {
            yield return problem;
        }
    }

    /// <summary>Adds a further source of problems. Any thread may call the source later.</summary>
    public void AddSource(Func<HealthProblem?> source) => _sources.Enqueue(source);

    /// <summary>Describes a stall that makes this member unhealthy; null if there is none.</summary>
    public string? DescribeStall() => DescribeStall(UnhealthyAfter) ?? DescribeCommitWait();

    /// <summary>Describes the part of this member that has been stalled for at least this time; null if there is none.</summary>
    public string? DescribeStall(TimeSpan minimum)
    {
        var raft = loop.State;
        var stalledFor = raft.StalledTicks * node.Options.HeartbeatInterval;
        // The loop counts the ticks, so it cannot detect its own stall.
        var (part, time) = node.Heartbeats.SinceLast is var silence && silence >= node.RequestTimeout ? ("the Raft loop", silence)
            : raft.Stall == Stall.Log ? ("writing the log to disk", stalledFor)
            : raft.Stall == Stall.Store ? ("applying the log", stalledFor)
            : (null, default);
        return part is null || time < minimum
            ? null
            : string.Create(CultureInfo.InvariantCulture, $"{part} has made no progress for {time.TotalSeconds:F1} s");
    }

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        CheckDisk();
        CheckData();
        CheckProgress();
        if (Handover.IsNeeded(loop.State, IsTooFullToLead, isDamaged: IsFenced))
        {
            _handingOver.Start(HandOverAsync);
        }
    }

    /// <summary>Prefers a member with room. Otherwise, a member whose log can still grow may at least commit
    /// deletions.</summary>
    private Task HandOverAsync()
    {
        var state = store.State;
        bool IsSound(FollowerStatus follower) => !state.HasAlarm(follower.Node, AlarmKind.Corrupt);
        bool HasSpace(FollowerStatus follower) =>
            IsSound(follower)
            && state.Members.Any(member => member.Id == follower.Node && !capacities.Of(member).IsShort);

        var anyHasSpace = Handover.Successor(loop.State.Status, HasSpace, priorityOf: _ => 0) != 0;
        return transfer.HandOverAsync(anyHasSpace ? HasSpace : IsSound);
    }

    /// <summary>Reads can still succeed while all writes time out. A missing leader has its own check.</summary>
    private string? DescribeCommitWait() => CommitWait is var wait && wait >= node.RequestTimeout && loop.State.Status.Leader != 0
        ? string.Create(CultureInfo.InvariantCulture, $"committing the log has made no progress for {wait.TotalSeconds:F1} s")
        : null;

    private void CheckDisk()
    {
        var shortage = log.Shortage;
        if (shortage is not null && _shortage is null)
        {
            Action<string> report = shortage.IsOutOfSpace ? node.Logger.DiskShort : node.Logger.LogNotExtended;
            report(shortage.Message);
            node.Recorder?.Note(NoteKind.DiskShort, shortage.Message);
        }
        else if (shortage is null && _shortage is not null)
        {
            Action report = _shortage.IsOutOfSpace ? node.Logger.DiskEnough : node.Logger.LogExtended;
            report();
            node.Recorder?.Note(NoteKind.DiskEnough);
        }

        if (store.TurnsClientsAway != _turnedClientsAway)
        {
            _turnedClientsAway = !_turnedClientsAway;
            Action report =
                _turnedClientsAway ? node.Logger.ClientsTurnedAway : node.Logger.ClientsNoLongerTurnedAway;
            report();
        }

        _shortage = shortage;
        if (shortage is not null || log.NeedsRetry)
        {
            // Retry the writes that did not fit on the disk.
            log.Signal.Set();
        }
    }

    private void CheckProgress()
    {
        var stall = DescribeStall(TimeSpan.Zero);
        if (stall is not null && (_stallLoggedAt == 0 || node.Clock.GetElapsedTime(_stallLoggedAt) >= StallWarningInterval))
        {
            (_isStallLogged, _stallLoggedAt) = (true, node.Clock.GetTimestamp());
            node.Logger.Stalled(stall);
        }
        else if (stall is null && _isStallLogged)
        {
            _isStallLogged = false;
            node.Logger.StallEnded();
        }
    }

    private void CheckData()
    {
        if (IsFenced && !_fence.IsCancellationRequested)
        {
            node.Logger.MemberFenced(node.MemberId.ToString("x", CultureInfo.InvariantCulture));
            node.Recorder?.Note(NoteKind.Fenced);
            _fence.Cancel();
        }
        else if (!IsFenced && _fence.IsCancellationRequested)
        {
            _fence = new CancellationTokenSource();
        }
    }
}
