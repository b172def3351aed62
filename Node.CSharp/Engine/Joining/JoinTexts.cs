using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Joining;

/// <summary>Explains why a join waits, and what the operator can do.</summary>
internal static class JoinTexts
{
    public const string NoCluster =
        "no host reports a cluster: check that all hosts are running with the same cluster key or peer authority. "
        + "For a new cluster, run \"kvnode init\" once all hosts respond";

    public const string QuorumAdvice =
        ": start its stopped members, or repair the network. If a majority has lost its data, "
        + "restore a backup, or stop all members that have data, start the most recent one once with --force-new-cluster, "
        + "and start the others after moving their data away";

    /// <param name="callback">What the leader found at the member's URLs.</param>
    public static string Of(JoinStep step, string callback, TimeSpan settleTime) => step.Obstacle switch
    {
        JoinObstacle.None => "",
        JoinObstacle.NotLeader or JoinObstacle.NotMember => "the leader has changed",
        JoinObstacle.JoinsDisabled => "the leader was not started with --join: restart the members with it, one at a time",
        JoinObstacle.EtcdMembers => "the cluster has etcd members: replace them first, or add this node with \"kvctl member add\" and without --join",
        JoinObstacle.OtherCluster => "the leader's address belongs to another cluster",
        JoinObstacle.NameInUse => $"member {Show(step.Member)} has the same name: change --host or --name, or {Remove(step.Member)}",
        JoinObstacle.SeveralMembers => "the peer URLs of this node belong to several members: correct --initial-advertise-peer-urls",
        JoinObstacle.StillConnected => $"member {Show(step.Member)} is still connected: if this node is another machine, correct its --host",
        JoinObstacle.NotVerified => $"the leader cannot verify this node's address, because {callback}: check --host, DNS and the firewall",
        JoinObstacle.LearnerAhead => $"learner {Show(step.Member)} joins first; if it is gone permanently, {Remove(step.Member)}",
        JoinObstacle.TooManyLearners when step.Member is null => "the leader accepts no learners: raise its --max-learners",
        JoinObstacle.TooManyLearners => $"learner {Show(step.Member)} leaves no room for another: raise --max-learners on all members",
        JoinObstacle.NoQuorum => "too few voters have a stable connection to the leader; if this lasts, start or remove the missing ones",
        JoinObstacle.AddedByHand => "this learner was added by hand",
        JoinObstacle.Settling => $"the learner must stay connected for {settleTime.TotalSeconds} s",
        JoinObstacle.CatchingUp => "the learner is catching up",
        _ => throw new ArgumentOutOfRangeException(nameof(step)),
    };

    public static string OfLeader(PeerReply<JoinReply> reply) => reply.Value?.Obstacle ?? $"the request to the leader failed: {Failure(reply.Outcome, reply.Reason)}";

    public static string Failure(PeerOutcome outcome, string? reason) => outcome switch
    {
        PeerOutcome.Unsupported => "no support for joins (etcd, or not a peer port)",
        PeerOutcome.Declined => "starting",
        _ => string.IsNullOrEmpty(reason) ? "no response" : reason,
    };

    private static string Show(Member member) => $"{(member.Name.Length > 0 ? member.Name : $"{member.Id:x}")} at {string.Join(',', member.PeerUrls)}";

    private static string Remove(Member member) => $"run \"kvctl member remove {member.Id:x}\"";
}
