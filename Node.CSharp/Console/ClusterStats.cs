using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Peers;

namespace Kv.Node.Console;

/// <summary>The statistics of all members. While the console is open in any browser, this member polls each other member once a
/// second, and caches its last response.</summary>
internal sealed class ClusterStats(
    ReplicatedStore store, NodeContext node, Leadership leadership, HealthMonitor health, StoreQuota quota, NodeStats own, PeerClient peers,
    IPeerNetwork network, BackupKeeper? backups)
{
    private const int AskEvery = 1_000;

    /// <summary>Milliseconds after which a member's response no longer proves that it is healthy.</summary>
    private const int CurrentFor = 5_000;

    private readonly ConcurrentDictionary<ulong, Known> _others = new();
    private readonly FaultBarrier _barrier = node.NewBarrier("console");

    /// <summary>Returns the cluster as this member currently sees it.</summary>
    /// <param name="since">Include only rows after this second.</param>
    public ClusterView Read(long since)
    {
        var state = store.State;
        foreach (var gone in _others.Keys.Except(state.Members.Select(member => member.Id)))
        {
            _others.TryRemove(gone, out _);
        }

        return new ClusterView(
            Self: PeerHeaders.Hex(node.MemberId),
            Cluster: PeerHeaders.Hex(node.ClusterId),
            Time: DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            Leader: leadership.Leader is var leader and not 0 ? PeerHeaders.Hex(leader) : null,
            Outage: FindOutage(),
            LeaderSince: leadership.Since.ToUnixTimeMilliseconds(),
            Revision: state.Revision,
            Keys: state.KeyCount,
            Bytes: StoreQuota.BytesOf(state),
            Quota: quota.BindingLimitFor(state),
            SpaceAdvice: quota.AdviceFor(state),
            Alarms: [.. state.Alarms.Select(alarm => new AlarmView(
                PeerHeaders.Hex(alarm.Item1), Alarms.NameOf(alarm.Item2)))],
            Members: [.. state.Members.Select(member => View(state, member, since))],
            Backup: backups is null ? null : new BackupView(backups.Report.Latest > 0 ? Math.Round(backups.Age.TotalSeconds) : null, backups.IsLate, backups.Report.Problem));
    }

    /// <summary>Returns why this member cannot serve logins, writes and linearizable reads: <c>quorum</c>, <c>leader</c> or
    /// <c>stall</c>. Null if there is no known reason.</summary>
    public string? FindOutage()
    {
        var voters = store.State.Configuration.Voters;
        // A follower needs only its leader, which may reach members that the follower does not.
        var isFollowing = !leadership.IsHere && IsConnected(leadership.Leader);
        return !isFollowing && voters.Count(IsConnected) <= voters.Length / 2 ? "quorum"
            : health.DescribeStall() is not null ? "stall"
            : !leadership.IsKnown ? "leader"
            : null;
    }

    private bool IsConnected(ulong member) => member == node.MemberId || network.ConnectedFor(member) is not null;

    private MemberView View(StoreState state, Member member, long since)
    {
        var isSelf = member.Id == node.MemberId;
        return new MemberView(
            Id: PeerHeaders.Hex(member.Id),
            Name: member.Name,
            PeerUrls: member.PeerUrls,
            ClientUrls: member.ClientUrls,
            IsLearner: state.Configuration.Learners.Contains(member.Id),
            IsConnected: IsConnected(member.Id),
            IsJoining: JoinRules.IsJoining(member),
            IsReporting: isSelf || (_others.TryGetValue(member.Id, out var known) && Environment.TickCount64 - known.AnsweredAt < CurrentFor),
            EtcdRelease: network.EtcdReleaseOf(member.Id),
            Figures: isSelf ? own.Read(since) : Ask(member, since));
    }

    private MemberStats? Ask(Member member, long since)
    {
        var known = _others.GetOrAdd(member.Id, _ => new Known());
        var now = Environment.TickCount64;
        // Poll immediately after a leader change.
        var isOutdated = known.Stats is { } last && last.Term < leadership.Term && IsConnected(member.Id);
        if ((now - known.AskedAt >= AskEvery || isOutdated) && Interlocked.CompareExchange(ref known.IsAsking, 1, 0) == 0)
        {
            known.AskedAt = now;
            _ = AskAsync(member, known);
        }

        return known.Stats is { } stats ? stats with { Rows = known.Rows.After(since) } : null;
    }

    private async Task AskAsync(Member member, Known known)
    {
        try
        {
            if (await peers.AskAsync(PeerAddress.Of(member), StatsQuery.Request, new(known.Rows.Last), CancellationToken.None) is { Value: { } stats })
            {
                known.Rows.Add(stats.Rows);
                known.Stats = stats;
                known.AnsweredAt = Environment.TickCount64;
            }
            else if (IsConnected(member.Id))
            {
                // The member is connected but no longer has a console. For a disconnected member, the last statistics remain
                // useful.
                known.Stats = null;
            }
        }
        catch (Exception fault)
        {
            _barrier.Report(fault);
        }
        finally
        {
            Volatile.Write(ref known.IsAsking, 0);
        }
    }

    /// <summary>The last response of another member.</summary>
    private sealed class Known
    {
        public int IsAsking;

        public long AskedAt { get; set; } = -AskEvery;

        public long AnsweredAt { get; set; } = -CurrentFor;

        public StatsRows Rows { get; } = new();

        public volatile MemberStats? Stats;
    }
}
