using Kv.Core.Raft;

namespace Kv.Node.Recording;

/// <summary>Describes the facts that the core reports about steps of Raft.</summary>
internal sealed class StepWords(Func<ulong, string> nameOf)
{
    /// <summary>Returns the subject of a fact in one word, and its description.</summary>
    public (string Kind, string Text) Describe(StoryFact fact) =>
        OfElection(fact) is { } election ? ("election", election)
        : OfVote(fact) is { } vote ? ("vote", vote)
        : OfLeader(fact) is { } leader ? ("leader", leader)
        : OfMembers(fact) is { } members ? ("members", members)
        : OfSnapshot(fact) is { } snapshot ? ("snapshot", snapshot)
        : OfRest(fact);

    private string? OfElection(StoryFact fact) => fact switch
    {
        StoryFact.AskedForPreVotes asked =>
            $"requests pre-votes for term {asked.Term}, since {Show(asked.Cause)}; its log ends at {Show(asked.Log)}",
        StoryFact.WonPreVote won => $"wins the pre-vote with {Names(won.Granted)}, and requests votes for term {won.Term}",
        StoryFact.AskedForVotes asked =>
            $"requests votes for term {asked.Term}, since {Show(asked.Cause)}; its log ends at {Show(asked.Log)}",
        StoryFact.AskedForVotesAtOnce asked =>
            $"requests votes for term {asked.Term} immediately because {nameOf(asked.Leader)} hands leadership over; its log ends at {Show(asked.Log)}",
        StoryFact.LostElection lost =>
            $"{(lost.IsPreVote ? "loses the pre-vote" : "loses the election")} for term {lost.Term}: refused by {Names(lost.Rejected)}",
        StoryFact.GaveUpForTerm gaveUp => $"{GivesUp(gaveUp.IsPreVote)}: {Show(gaveUp.Message)} in term {gaveUp.Message.Term}",
        StoryFact.GaveUpForLeader gaveUp => $"{GivesUp(gaveUp.IsPreVote)}: {nameOf(gaveUp.Leader)} leads term {gaveUp.Term}",
        StoryFact.GaveUp gaveUp => GivesUp(gaveUp.IsPreVote),
        _ => null,
    };

    private string? OfVote(StoryFact fact) => fact switch
    {
        StoryFact.VoteCounted counted =>
            $"{Vote(counted.IsPreVote)} from {nameOf(counted.Voter)}: {(counted.Granted ? "yes" : "no")}",
        StoryFact.VoteGranted granted =>
            $"votes for {nameOf(granted.Candidate)} in term {granted.Term}: its log ends at {Show(granted.Theirs)}, ours at {Show(granted.Log)}",
        StoryFact.PreVoteGranted granted => $"grants its pre-vote to {nameOf(granted.Candidate)} in term {granted.Term}",
        StoryFact.VoteRefused refused =>
            $"refuses its {Vote(refused.IsPreVote)} to {nameOf(refused.Candidate)} in term {refused.Term}: {Show(refused.Reason)}",
        StoryFact.VoteRequestIgnored ignored =>
            $"ignores the {Vote(ignored.IsPreVote)} request of {nameOf(ignored.Message.From)} for term {ignored.Message.Term}: "
            + $"{nameOf(ignored.Leader)} is the leader, last heard from {ignored.Intervals} heartbeat intervals ago",
        _ => null,
    };

    private string? OfLeader(StoryFact fact) => fact switch
    {
        StoryFact.WonElection won =>
            $"leads term {won.Term} with the votes of {Names(won.Granted)}"
            + $"{(won.Rejected.Length > 0 ? $" (refused by {Names(won.Rejected)})" : "")}; its log ends at {Show(won.Log)}",
        StoryFact.Followed followed => $"follows {nameOf(followed.Leader)}, the leader of term {followed.Term}",
        StoryFact.EnteredTerm entered => $"enters term {entered.Term}, which has no leader yet: {Show(entered.Message)}",
        StoryFact.LostLeader lost => $"no longer has a leader, and cannot campaign, because {Show(lost.Cause)}",
        StoryFact.LostConnectionToLeader lost =>
            $"lost its connection to the leader {nameOf(lost.Leader)}: treats it as silent for an election timeout",
        StoryFact.SteppedDownBlocked down => $"steps down from term {down.Term}: a quorum responds, but its entries make no progress",
        StoryFact.SteppedDownUnheard down =>
            $"steps down from term {down.Term}: no quorum responded within an election timeout "
            + $"(responded: {Names(down.Heard)}; silent: {Names(down.Silent)})",
        StoryFact.SteppedDownForTerm down => $"steps down from term {down.Term}: {Show(down.Message)} in term {down.Message.Term}",
        StoryFact.SteppedDownAsNoVoter down => $"steps down from term {down.Term}: it is no longer a voter",
        StoryFact.SteppedDown down => $"steps down from term {down.Term} because {Show(down.Cause)}",
        _ => null,
    };

    private string? OfMembers(StoryFact fact) => fact switch
    {
        StoryFact.ChangeRequested { Change: var change } => "receives a membership change: " + change.Operation switch
        {
            ConfigurationOperation.AddVoter => "add voter ",
            ConfigurationOperation.AddLearner => "add learner ",
            ConfigurationOperation.Remove => "remove ",
            _ => "change the addresses of ",
        } + nameOf(change.Node),
        StoryFact.ChangeRefused refused => $"refuses a membership change: {Show(refused.Reason)}",
        StoryFact.ConfigurationCommitted { Configuration: var members } committed =>
            $"members since entry {committed.Index}: voters {Names(members.Voters)}"
            + (members.Learners.Length > 0 ? $"; learners {Names(members.Learners)}" : ""),
        _ => null,
    };

    private string? OfSnapshot(StoryFact fact) => fact switch
    {
        StoryFact.SnapshotTaken taken =>
            $"replaces its log, which ended at {Show(taken.Log)}, with the leader's snapshot up to {Show(taken.Snapshot)}",
        StoryFact.SnapshotStarted started =>
            $"sends {nameOf(started.Follower)} a snapshot, because the entries up to {started.Through} are no longer in memory",
        StoryFact.SnapshotSent sent =>
            $"the snapshot at {sent.Index} {(sent.Succeeded ? "reached" : "did not reach")} {nameOf(sent.Follower)}",
        _ => null,
    };

    private (string Kind, string Text) OfRest(StoryFact fact) => fact switch
    {
        StoryFact.TransferChanged { Target: 0 } => ("transfer", "cancels the leadership transfer"),
        StoryFact.TransferChanged changed => ("transfer", $"hands leadership over to {nameOf(changed.Target)}"),
        StoryFact.HandedOverStalled stalled => (
            "transfer",
            $"hands leadership over to {nameOf(stalled.Target)} because its own {(stalled.Stall == Stall.Log ? "log" : "store")} makes no progress"),
        StoryFact.ToldToCampaign told => ("transfer", $"instructs {nameOf(told.Target)}, which has the whole log, to campaign immediately"),
        StoryFact.EntriesDropped dropped => (
            "log",
            $"replaces its uncommitted entries {dropped.First} to {Show(dropped.Log)} "
            + $"with the leader's entries from {Show(dropped.Replacement)}"),
        StoryFact.FollowerDiffers differs => (
            "log", $"{nameOf(differs.Follower)} does not have entry {differs.Rejected} of this log: retrying from {differs.Next}"),
        StoryFact.StreamingStopped stopped => (
            "network", $"stops streaming to {nameOf(stopped.Follower)}, and probes it from {stopped.Next}"),
        StoryFact.MessageDropped dropped => ("network", $"messages to {nameOf(dropped.Peer)} are dropped"),
        StoryFact.ProposalsRefused refused => ("refusal", $"proposals refused: {Show(refused.Reason)}"),
        StoryFact.ReadRefused refused => ("refusal", $"reads refused: {Show(refused.Reason)}"),
        StoryFact.QuorumChecked { Silent.Length: 0 } => ("silence", "all members respond again"),
        StoryFact.QuorumChecked heard => ("silence", $"no response for an election timeout: {Names(heard.Silent)}"),
        _ => throw new InvalidOperationException($"no description for {fact.GetType().Name}"),
    };

    private static string GivesUp(bool isPreVote) => isPreVote ? "abandons its pre-vote" : "abandons its candidacy";

    private static string Vote(bool isPreVote) => isPreVote ? "pre-vote" : "vote";

    private static string Show(LogPlace place) => $"{place.Index} (term {place.Term})";

    private string Names(ulong[] nodes) => nodes.Length == 0 ? "none" : string.Join(", ", nodes.Select(nameOf));

    private string Show(Cause cause) => cause switch
    {
        Cause.NoLeader none => $"there was no leader for {none.Intervals} heartbeat intervals",
        Cause.LeaderSilent silent => $"the wait for {nameOf(silent.Leader)} timed out",
        Cause.MessageReceived received => Show(received.Message),
        _ => cause.IsCampaignRequested ? "no other member could lead" : "of an input of the host",
    };

    private string Show(Message message) => nameOf(message.From) + message.Body switch
    {
        MessageBody.PreVoteRequest => " requests pre-votes",
        MessageBody.VoteRequest => " requests votes",
        MessageBody.PreVoteResponse or MessageBody.VoteResponse => " responds to a vote request",
        MessageBody.Append or MessageBody.Heartbeat or MessageBody.InstallSnapshot => " is the leader",
        _ => " responds",
    };

    private string Show(VoteRefusal reason) => reason switch
    {
        VoteRefusal.TermOver over => $"it requests term {over.Asked}, but the current term is {over.Present}",
        VoteRefusal.LogBehind behind => $"its log ends at {Show(behind.Candidate)}, behind ours, which ends at {Show(behind.Own)}",
        VoteRefusal.VoteGiven given => $"already voted for {nameOf(given.Candidate)} in term {given.Term}",
        VoteRefusal.LeaderKnown known => $"{nameOf(known.Leader)} leads term {known.Term}",
        _ => "unknown reason",
    };

    private static string Show(Refusal reason) => reason switch
    {
        Refusal.NoLeader => "no leader is known",
        Refusal.Transferring => "leadership is being transferred",
        Refusal.Overloaded => "too much uncommitted data",
        Refusal.ChangePending => "another change is in progress",
        Refusal.InvalidChange => "the change is invalid",
        Refusal.Removed => "this member is not part of the cluster",
        _ => $"refusal {(int)reason}",
    };
}
