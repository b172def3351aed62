using Xunit;
using static Kv.Client.Core.Calls.CallStep;

namespace Kv.ClientSimulation;

/// <summary>Checks <see cref="CallRules"/> for every sequence of up to four failed attempts, because a step
/// also depends on the attempts before it.</summary>
public sealed class CallSequenceTests
{
    private const int LengthMax = 4;

    /// <summary>The attempt fails before its request.</summary>
    private const string LostLogin = "lost login";

    /// <summary>The search finds no member.</summary>
    private const string NoMember = "no member";

    private const string Redirect = "redirect";
    private const string Moved = "moved";
    private const string LateOverload = "late overload";

    private static readonly string[] Events =
        [.. FailedAttempts.Names, LostLogin, NoMember, Redirect, Moved, LateOverload];

    /// <summary>After these events, the member may have applied the request.</summary>
    private static readonly string[] Doubtful =
        ["no response", "slow", "timed out", "too large", "unknown", Moved];

    private static readonly CallFacts Read = new(IsRepeatable: true, Links: 3) { CanLogIn = true };
    private static readonly CallFacts Write = Read with { IsRepeatable = false };
    private static readonly CallFacts Change = Read with { IsWrite = true };

    [Fact]
    public void A_write_ends_as_unknown_at_exactly_the_first_attempt_that_may_have_had_an_effect() =>
        AssertAlways(Write, run => run.MayHaveEffect == (run.Step == ReportUnknownOutcome));

    [Fact]
    public void A_change_is_in_doubt_from_the_first_attempt_that_may_have_had_an_effect() =>
        AssertAlways(Change, run => run.MayHaveEffect == run.State.IsInDoubt);

    [Fact]
    public void A_change_in_doubt_keeps_searching_for_a_member() => AssertAlways(
        Change, run => !run.MayHaveEffect || run.Events[^1] != NoMember || run.Step == Repeat);

    [Fact]
    public void A_read_never_has_an_unknown_outcome() =>
        AssertAlways(Read, run => !run.State.IsInDoubt && run.Step != ReportUnknownOutcome);

    [Fact]
    public void Other_errors_neither_use_up_nor_restore_the_logins_of_a_call() => AssertAlways(Read, run =>
    {
        var refusals = run.Events.Count(IsRefusedToken);
        var expected = refusals <= CallRules.LoginsMax ? RepeatWithNewLogin : ReportRefusal;
        return !IsRefusedToken(run.Events[^1]) || run.Step == expected;
    });

    [Theory]
    [InlineData("learner, not sent, learner", RepeatAtOtherMember)]
    [InlineData("learner, not sent, learner, old token, learner", ReportRefusal)]
    [InlineData("learner, learner, disk full", ReportUnavailable)]
    [InlineData("other cluster, learner, learner, learner", ReportUnavailable)]
    [InlineData("overloaded, overloaded, overloaded, learner", RepeatAtOtherMember)]
    [InlineData("not sent, not sent, no member", RepeatAfterInterval)]
    [InlineData("no member, not sent, no member", ReportUnavailable)]
    public void A_command_counts_each_kind_of_error_separately(string events, object last)
    {
        var run = new Run(Write with { IsCommand = true, Retries = 1 }, [], default, Repeat);
        foreach (var next in events.Split(", "))
        {
            Assert.False(run.HasEnded, $"{run}");
            run = run.After(next);
        }

        Assert.Equal(last, run.Step);
    }

    private static bool IsRefusedToken(string name) => name is "old token" or "signed out";

    private static void AssertAlways(CallFacts call, Func<Run, bool> holds)
    {
        CallFacts[] variants =
        [
            call with { NeedsLeader = true },
            call with { IsCommand = true, Retries = 1 },
            call with { IsCommand = true, IsForOneMember = true, Links = 1 },
        ];
        var runs = variants.SelectMany(variant => Continuations(new(variant, [], default, Repeat)));
        Assert.Null(runs.FirstOrDefault(run => !holds(run))?.ToString());
    }

    private static IEnumerable<Run> Continuations(Run run) => run.HasEnded || run.Events.Length == LengthMax
        ? []
        : Events.Select(run.After).SelectMany(next => Continuations(next).Prepend(next));

    private static AttemptOutcome OutcomeOf(string name) => name switch
    {
        LostLogin => FailedAttempts.Sent("no response") with { WasSent = false },
        Redirect => FailedAttempts.Sent("other cluster") with { IsRedirect = true },
        Moved => FailedAttempts.Sent("no response") with { WasMoved = true },
        LateOverload => FailedAttempts.Sent("overloaded") with { IsLate = true },
        _ => FailedAttempts.Sent(name),
    };

    /// <summary>A call after some events.</summary>
    private sealed record Run(CallFacts Call, string[] Events, CallState State, CallStep Step)
    {
        public bool HasEnded =>
            Step is ReportRefusal or ReportUnavailable or ReportWrongCluster or ReportUnknownOutcome;

        /// <summary>Unless the call requires a leader, a member may lose it after the proposal.</summary>
        public bool MayHaveEffect =>
            Events.Any(name => Doubtful.Contains(name) || (name == "no leader" && !Call.NeedsLeader));

        public Run After(string name)
        {
            var (state, step) = name == NoMember
                ? CallRules.AfterSearch(State, Call, isWrongCluster: false)
                : CallRules.AfterAttempt(State, Call, OutcomeOf(name));
            return new(Call, [.. Events, name], state, step);
        }

        public override string ToString() => $"{string.Join(", ", Events)}: {Step}, {State}, {Call}";
    }
}
