using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Priorities;

/// <summary>The priority and the condition of each voter. Members request them from each other,
/// because the condition changes too often for the log.</summary>
/// <param name="isFit">Returns whether this member could lead now.</param>
internal sealed class MemberPriorities(
    NodeContext node, ReplicationSubsystem replication, IPeerNetwork network, Func<bool> isFit)
    : ILeaderPriorities
{
    /// <summary>The interval for the voters that a handover may involve.</summary>
    private static readonly TimeSpan CloseInterval = TimeSpan.FromSeconds(1);

    /// <summary>The interval in which a leader asks the other voters, to compare their distances.</summary>
    private static readonly TimeSpan LeaderInterval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ulong, Answer> _answers = new();
    private readonly Dictionary<ulong, (long At, Task Done)> _requests = [];

    public ChosenLeader Chosen { get; } = new(node.Clock);

    public PriorityReport Own
    {
        get
        {
            var voters = State.Configuration.Voters;
            var connected = Array.FindAll(voters, voter => network.ConnectedFor(voter) is not null);
            var roundTrips = connected.Select(network.RoundTripTo).OfType<TimeSpan>().ToArray();
            var majorityMs = (int?)LeaderDistance.ToMajority(voters.Length, roundTrips)?.TotalMilliseconds;
            return new(
                node.Options.LeaderPriority, isFit(), connected.Length + 1, majorityMs, Chosen.Current);
        }
    }

    private StoreState State => replication.Store.State;

    private IEnumerable<Member> ConnectedVoters =>
        State.Members.Where(member => !member.IsLearner && network.ConnectedFor(member.Id) is not null);

    public int PriorityOf(ulong member) => _answers.GetValueOrDefault(member)?.Report.Priority ?? 0;

    /// <summary>The connected voters whose last request succeeded, with their reports.</summary>
    public IEnumerable<(Member Member, PriorityReport Report)> Reported() =>
        from member in ConnectedVoters
        let answer = _answers.GetValueOrDefault(member.Id)
        where answer is not null
        select (member, answer.Report);

    /// <summary>The reports that are recent enough for a handover, including this member's own.</summary>
    public VoterReport[] ReadCurrent()
    {
        var ageMax = (3 * CloseInterval) + node.Options.ElectionTimeout;
        var others =
            from member in ConnectedVoters
            let answer = _answers.GetValueOrDefault(member.Id)
            where answer is not null && node.Clock.GetElapsedTime(answer.AskedAt) <= ageMax
            select answer.For(member.Id, network.ConnectedFor(member.Id));

        // A follower is as stable as its connection to the leader.
        var connectedFor = network.ConnectedFor(replication.Leadership.Leader);
        return [new Answer(Own, AskedAt: 0).For(node.MemberId, connectedFor), .. others];
    }

    /// <summary>Serves the request of another member.</summary>
    public PriorityReport ReportTo(PriorityQuery query)
    {
        Chosen.Learn(query.Choice);
        return Own;
    }

    public async Task AnnounceAsync(ulong chosen, CancellationToken token)
    {
        Chosen.Choose(chosen, replication.Leadership.Term);
        var requests = ConnectedVoters.ToDictionary(member => member.Id, Request);
        await requests.GetValueOrDefault(chosen, Task.CompletedTask).WaitAsync(token).ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Requests the reports that are due. Called several times per second.</summary>
    public void Refresh()
    {
        foreach (var member in ConnectedVoters.Where(IsDue))
        {
            _requests[member.Id] = (node.Clock.GetTimestamp(), Request(member));
        }
    }

    private bool IsDue(Member member)
    {
        if (!_requests.TryGetValue(member.Id, out var last))
        {
            return true;
        }

        var (age, answer) = (node.Clock.GetElapsedTime(last.At), _answers.GetValueOrDefault(member.Id));
        // A priority changes only with a restart, and so with a new connection.
        var isClose = answer is null
            || age > network.ConnectedFor(member.Id)
            || answer.Report.Priority > node.Options.LeaderPriority;
        return last.Done.IsCompleted
            && (isClose ? age >= CloseInterval : replication.Leadership.IsHere && age >= LeaderInterval);
    }

    private Task Request(Member member) => node.RunInBackground(async () =>
    {
        if (await AskAsync(member) is { } answer)
        {
            Chosen.Learn(answer.Report.Choice);
            _answers[member.Id] = answer;
        }
        else
        {
            _answers.TryRemove(member.Id, out _);
        }
    });

    private async Task<Answer?> AskAsync(Member member)
    {
        var (calls, askedAt) = (replication.Calls, node.Clock.GetTimestamp());
        var reply = await calls.AskAsync(member, PeerCatalog.Priority, new(Chosen.Current), node.Stopping);
        return reply.Value is { } report ? new(report, askedAt) : null;
    }

    private sealed record Answer(PriorityReport Report, long AskedAt)
    {
        public VoterReport For(ulong member, TimeSpan? connectedFor) => new(
            member, Report.Priority, Report.IsFit, Report.Reach,
            (long)(connectedFor?.TotalMilliseconds ?? 0));
    }
}
