using Kv.Core.Raft;
using Kv.Node.Recording;

namespace Kv.Node.Engine.Replication;

/// <summary>Recent leadership changes and their reasons, worded as in <c>kvnode replay</c>. Only steps that change
/// leadership are run a second time to collect events, so other steps have no overhead.</summary>
/// <param name="nameOf">Returns a member's name, or its id if it has no name.</param>
internal sealed class LeadershipHistory(Func<ulong, string> nameOf, TimeProvider clock)
{
    private const int EventsMax = 20;

    private readonly StepWords _words = new(nameOf);
    private readonly StepOutput _output = new() { RecordsEvents = true };
    private LeadershipEvent[] _events = [];

    /// <summary>Oldest first. Can be read from any thread.</summary>
    public IReadOnlyList<LeadershipEvent> Events => Volatile.Read(ref _events);

    /// <summary>Records a step that changed leadership. Called on the Raft loop.</summary>
    public void Add(RaftState before, Input input)
    {
        _output.Clear();
        var after = RaftMachine.Step(before, input, _output);
        var time = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var events = from fact in StepExplainer.Read(before, input, after, _output)
                     let line = _words.Describe(fact)
                     where line.Kind is "leader" or "election"
                     select new LeadershipEvent(time, after.Status.Term, line.Text, CauseOf(fact));
        Volatile.Write(ref _events, [.. _events.Concat(events).TakeLast(EventsMax)]);
        _output.Clear();
    }

    private static string? CauseOf(StepFact fact) => fact switch
    {
        StepFact.WonElection => "elected",
        StepFact.LostConnectionToLeader => "connection-lost",
        StepFact.AskedForPreVotes { Cause: Cause.LeaderSilent } or StepFact.AskedForVotes { Cause: Cause.LeaderSilent } => "leader-silent",
        StepFact.AskedForVotesAtOnce => "transferred",
        StepFact.SteppedDownUnheard or StepFact.SteppedDownBlocked or StepFact.SteppedDownForTerm
            or StepFact.SteppedDownAsNoVoter or StepFact.SteppedDown => "stepped-down",
        _ => null,
    };
}

/// <param name="Time">Milliseconds since 1970.</param>
/// <param name="Term">The term after the event.</param>
/// <param name="Text">The event and its reason.</param>
/// <param name="Cause">Identifies events by which the console explains a leader change; null for all others.</param>
internal sealed record LeadershipEvent(long Time, ulong Term, string Text, string? Cause);
