using Kv.Core.Rules;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;

namespace Kv.Node.Engine.Joining;

/// <summary>The steps of <c>kvnode init</c>.</summary>
/// <param name="request">Called once, and only if a cluster has to be created.</param>
internal sealed class ClusterInit(IReadOnlyList<Uri> hosts, IPeerRequests peers, Func<InitRequest> request)
{
    private InitRequest? _request;

    /// <summary>Checks the hosts, and creates a cluster if all are empty.</summary>
    /// <exception cref="OptionsException">The hosts belong to different clusters, or the data cannot be restored.</exception>
    public async Task<InitProgress> StepAsync(CancellationToken token)
    {
        var replies = await HostReplies.CollectAsync(hosts, peers, token);
        var (action, host) = HostSurvey.Init(replies.Answers);
        return action switch
        {
            InitAction.Stop => throw replies.DifferentClusters(),
            InitAction.Create => await CreateAsync(host, token),
            InitAction.Exists when replies.Statuses.All(status => status?.Member is { IsServing: true, LeaderUrls.Length: > 0 }) =>
                Ready(replies.Statuses.Select(status => status!.Member!).MaxBy(member => member.Voters)!),
            _ => new(replies.DescribeProgress()),
        };
    }

    private static InitProgress Ready(MemberStatus member) =>
        new([$"cluster {member.ClusterId:x} is ready: {member.Voters} {(member.Voters == 1 ? "voter" : "voters")}"], member);

    private async Task<InitProgress> CreateAsync(HostAnswer founder, CancellationToken token)
    {
        _request ??= request();
        var reply = await peers.AskAsync(new(0, [new Uri(founder.Host)]), PeerCatalog.Init, _request with { Nonce = founder.Nonce }, token);
        return reply.Value switch
        {
            null => new([$"{founder.Name}: {JoinTexts.Failure(reply.Outcome, reply.Reason)}"]),
            { IsFinal: true, Problem: var problem } => throw new OptionsException(problem),
            { ClusterId: 0, Problem: var problem } => new([problem]),
            { ClusterId: var id, Restored: var restored } => new([$"created cluster {id:x} on {founder.Name}"], Restored: restored),
        };
    }
}

/// <param name="Ready">The status of a member once all hosts serve clients; null until then.</param>
internal sealed record InitProgress(string[] Lines, MemberStatus? Ready = null, RestoreReport? Restored = null);
