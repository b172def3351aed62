using Kv.Core.Raft;

namespace Kv.Node.Recording;

/// <summary>Describes the facts that the core reports about steps of Raft.</summary>
internal sealed class StepWords(Func<ulong, string> nameOf)
{
    /// <summary>Returns the subject of a fact in one word, and its description.</summary>
    public (string Kind, string Text) Describe(StepFact fact) =>
        OfElection(fact) is { } election ? ("election", election)
        : OfVote(fact) is { } vote ? ("vote", vote)
        : OfLeader(fact) is { } leader ? ("leader", leader)
        : OfMembers(fact) is { } members ? ("members", members)
        : OfSnapshot(fact) is { } snapshot ? ("snapshot", snapshot)
        : OfRest(fact);

    private string? OfElection(StepFact fact) => fact switch
    {
        StepFact.AskedForPreVotes asked =>
            $"requests pre-votes for term {asked.Term}, since {Show(asked.Cause)}; its log ends at {Show(asked.Log)}",
        StepFact.WonPreVote won => $"wins the pre-vote with {Names(won.Granted)}, and requests votes for term {won.Term}",
        StepFact.AskedForVotes asked =>
            $"requests votes for term {asked.Term}, since {Show(asked.Cause)}; its log ends at {Show(asked.Log)}",
        StepFact.AskedForVotesAtOnce asked =>
            $"requests votes for term {asked.Term} immediately because {nameOf(asked.Leader)} hands leadership over; its log ends at {Show(asked.Log)}",
        StepFact.LostElection lost =>
            $"{(lost.IsPreVote ? "loses the pre-vote" : "loses the election")} for term {lost.Term}: refused by {Names(lost.Rejected)}",
        StepFact.GaveUpForTerm gaveUp => $"{GivesUp(gaveUp.IsPreVote)}: {Show(gaveUp.Message)} in term {gaveUp.Message.Term}",
        StepFact.GaveUpForLeader gaveUp => $"{GivesUp(gaveUp.IsPreVote)}: {nameOf(gaveUp.Leader)} leads term {gaveUp.Term}",
        StepFact.GaveUp gaveUp => GivesUp(gaveUp.IsPreVote),
        _ => null,
    };

    private string? OfVote(StepFact fact) => fact switch
    {
        StepFact.VoteCounted counted =>
            $"{Vote(counted.IsPreVote)} from {nameOf(counted.Voter)}: {(counted.Granted ? "yes" : "no")}",
        StepFact.VoteGranted granted =>
            $"votes for {nameOf(granted.Candidate)} in term {granted.Term}: its log ends at {Show(granted.Theirs)}, ours at {Show(granted.Log)}",
        StepFact.PreVoteGranted granted => $"grants its pre-vote to {nameOf(granted.Candidate)} in term {granted.Term}",
        StepFact.VoteRefused refused =>
            $"refuses its {Vote(refused.IsPreVote)} to {nameOf(refused.Candidate)} in term {refused.Term}: {Show(refused.Reason)}",
        StepFact.VoteRequestIgnored ignored =>
            $"ignores the {Vote(ignored.IsPreVote)} request of {nameOf(ignored.Message.From)} for term {ignored.Message.Term}: "
            + $"{nameOf(ignored.Leader)} is the leader, last heard from {ignored.Intervals} heartbeat intervals ago",
        _ => null,
    };

    private string? OfLeader(StepFact fact) => fact switch
    {
        StepFact.WonElection won =>
            $"leads term {won.Term} with the votes of {Names(won.Granted)}"
            + $"{(won.Rejected.Length > 0 ? $" (refused by {Names(won.Rejected)})" : "")}; its log ends at {Show(won.Log)}",
        StepFact.Followed followed => $"follows {nameOf(followed.Leader)}, the leader of term {followed.Term}",
        StepFact.EnteredTerm entered => $"enters term {entered.Term}, which has no leader yet: {Show(entered.Message)}",
        StepFact.LostLeader lost => $"no longer has a leader, and cannot campaign, because {Show(lost.Cause)}",
        StepFact.LostConnectionToLeader lost =>
            $"lost its connection to the leader {nameOf(lost.Leader)}: treats it as silent for an election timeout",
        StepFact.SteppedDownBlocked down => $"steps down from term {down.Term}: a quorum responds, but its entries make no progress",
        StepFact.SteppedDownUnheard down =>
            $"steps down from term {down.Term}: no quorum responded within an election timeout "
            + $"(responded: {Names(down.Heard)}; silent: {Names(down.Silent)})",
        StepFact.SteppedDownForTerm down => $"steps down from term {down.Term}: {Show(down.Message)} in term {down.Message.Term}",
        StepFact.SteppedDownAsNoVoter down => $"steps down from term {down.Term}: it is no longer a voter",
        StepFact.SteppedDown down => $"steps down from term {down.Term} because {Show(down.Cause)}",
        _ => null,
    };

    private string? OfMembers(StepFact fact) => fact switch
    {
        StepFact.ChangeRequested { Change: var change } => "receives a membership change: " + change.Operation switch
        {
            ConfigurationOperation.AddVoter => "add voter ",
            ConfigurationOperation.AddLearner => "add learner ",
            ConfigurationOperation.Remove => "remove ",
            _ => "change the addresses of ",
        } + nameOf(change.Node),
        StepFact.ChangeRefused refused => $"refuses a membership change: {Show(refused.Reason)}",
        StepFact.ConfigurationCommitted { Configuration: var members } committed =>
            $"members since entry {committed.Index}: voters {Names(members.Voters)}"
            + (members.Learners.Length > 0 ? $"; learners {Names(members.Learners)}" : ""),
        _ => null,
    };

    private string? OfSnapshot(StepFact fact) => fact switch
    {
        StepFact.SnapshotTaken taken =>
            $"replaces its log, which ended at {Show(taken.Log)}, with the leader's snapshot up to {Show(taken.Snapshot)}",
        StepFact.SnapshotStarted started =>
            $"sends {nameOf(started.Follower)} a snapshot, because the entries up to {started.Through} are no longer in memory",
        StepFact.SnapshotSent sent =>
            $"the snapshot at {sent.Index} {(sent.Succeeded ? "reached" : "did not reach")} {nameOf(sent.Follower)}",
        _ => null,
    };

    private (string Kind, string Text) OfRest(StepFact fact) => fact switch
    {
        StepFact.TransferChanged { Target: 0 } => ("transfer", "cancels the leadership transfer"),
        StepFact.TransferChanged changed => ("transfer", $"hands leadership over to {nameOf(changed.Target)}"),
        StepFact.HandedOverStalled stalled => (
            "transfer",
            $"hands leadership over to {nameOf(stalled.Target)} because its own {(stalled.Stall == Stall.Log ? "log" : "store")} makes no progress"),
        StepFact.ToldToCampaign told => ("transfer", $"instructs {nameOf(told.Target)}, which has the whole log, to campaign immediately"),
        StepFact.EntriesDropped dropped => (
            "log",
            $"replaces its uncommitted entries {dropped.First} to {Show(dropped.Log)} "
            + $"with the leader's entries from {Show(dropped.Replacement)}"),
        StepFact.FollowerDiffers differs => (
            "log", $"{nameOf(differs.Follower)} does not have entry {differs.Rejected} of this log: retrying from {differs.Next}"),
        StepFact.StreamingStopped stopped => (
            "network", $"stops streaming to {nameOf(stopped.Follower)}, and probes it from {stopped.Next}"),
        StepFact.MessageDropped dropped => ("network", $"messages to {nameOf(dropped.Peer)} are dropped"),
        StepFact.ProposalsRefused refused => ("refusal", $"proposals refused: {Show(refused.Reason)}"),
        StepFact.ReadRefused refused => ("refusal", $"reads refused: {Show(refused.Reason)}"),
        StepFact.QuorumChecked { Silent.Length: 0 } => ("silence", "all members respond again"),
        StepFact.QuorumChecked heard => ("silence", $"no response for an election timeout: {Names(heard.Silent)}"),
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
