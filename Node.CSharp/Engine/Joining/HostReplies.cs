using Kv.Core.Rules;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;

namespace Kv.Node.Engine.Joining;

/// <summary>The status of each listed host.</summary>
internal sealed class HostReplies(IReadOnlyList<(Uri Url, PeerReply<HostStatus> Reply)> replies)
{
    public HostAnswer[] Answers { get; } = [.. replies.Select(host => AnswerOf(host.Url.OriginalString, host.Reply.Value))];

    /// <summary>Null for each host without a valid response.</summary>
    public IEnumerable<HostStatus?> Statuses => replies.Select(host => host.Reply.Value);

    public static async Task<HostReplies> CollectAsync(IReadOnlyList<Uri> hosts, IPeerRequests peers, CancellationToken token)
    {
        var replies = await Task.WhenAll(hosts.Select(url => peers.AskAsync(new(0, [url]), PeerCatalog.HostStatus, NoQuery.Value, token)));
        return new([.. hosts.Zip(replies)]);
    }

    public OptionsException DifferentClusters() => new(
        $"the hosts belong to different clusters ({Describe()}): correct the list of hosts, or stop the nodes of the cluster that you do not want");

    public string Describe() => string.Join("; ", replies.Select(host => $"{HostList.Show(host.Url)}: {Describe(host.Reply)}"));

    /// <summary>Returns one line for each host, with what it is waiting for.</summary>
    public string[] DescribeProgress() =>
    [
        .. replies.Select(host =>
            $"{HostList.Show(host.Url)}: {(host.Reply.Value is { Obstacle.Length: > 0 } status ? status.Obstacle : Describe(host.Reply))}"),
    ];

    private static string Describe(PeerReply<HostStatus> reply) => reply.Value switch
    {
        null => JoinTexts.Failure(reply.Outcome, reply.Reason),
        { Member: null } => "no data",
        { Member: var member } => $"member of cluster {member.ClusterId:x}"
            + (member.LeaderUrls.Length == 0 ? " without a leader" : member.IsServing ? "" : ", not ready"),
    };

    private static HostAnswer AnswerOf(string url, HostStatus? status) => status switch
    {
        null => HostAnswer.Silent(url),
        { Member: null } => HostAnswer.Empty(url, status.Name, status.Nonce),
        { Member: var member } => HostAnswer.Member(url, member.ClusterId, member.Term, member.LeaderUrls),
    };
}
