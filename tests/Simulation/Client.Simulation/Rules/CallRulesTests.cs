using Xunit;
using static Kv.Client.Core.Calls.CallStep;
using static Kv.ClientSimulation.FailedAttempts;

namespace Kv.ClientSimulation;

public sealed class CallRulesTests
{
    private static readonly CallFacts Read = new(IsRepeatable: true, Links: 3) { CanLogIn = true };
    private static readonly CallFacts Write = Read with { IsRepeatable = false };

    [Theory]
    [InlineData("not sent", RepeatAtOtherMember, RepeatAtOtherMember)]
    [InlineData("no response", RepeatAtOtherMember, ReportUnknownOutcome)]
    [InlineData("slow", Repeat, ReportUnknownOutcome)]
    [InlineData("no ticket", RepeatAtOtherMember, RepeatAtOtherMember)]
    [InlineData("bad password", ReportRefusal, ReportRefusal)]
    [InlineData("no leader", RepeatAtOtherMember, ReportUnknownOutcome)]
    [InlineData("timed out", RepeatAtOtherMember, ReportUnknownOutcome)]
    [InlineData("old token", RepeatWithNewLogin, RepeatWithNewLogin)]
    [InlineData("signed out", RepeatWithNewLogin, RepeatWithNewLogin)]
    [InlineData("disk full", RepeatAtOtherMember, RepeatAtOtherMember)]
    [InlineData("overloaded", RepeatAtOtherMember, RepeatAtOtherMember)]
    [InlineData("too large", ReportRefusal, ReportUnknownOutcome)]
    [InlineData("no lease", ReportRefusal, ReportRefusal)]
    [InlineData("unknown", ReportRefusal, ReportUnknownOutcome)]
    [InlineData("learner", RepeatAtOtherMember, RepeatAtOtherMember)]
    [InlineData("other cluster", RepeatAtOtherMember, RepeatAtOtherMember)]
    public void A_write_is_repeated_only_if_it_had_no_effect(string error, object read, object write)
    {
        Assert.Equal(read, StepOf(Read, Sent(error)));
        Assert.Equal(write, StepOf(Write, Sent(error)));
    }

    [Fact]
    public void A_write_is_repeated_if_it_has_failed_before_its_request() =>
        Assert.Equal(RepeatAtOtherMember, StepOf(Write, Sent("no response") with { WasSent = false }));

    [Fact]
    public void A_write_that_requires_a_leader_is_repeated_if_there_was_none() =>
        Assert.Equal(RepeatAtOtherMember, StepOf(Write with { NeedsLeader = true }, Sent("no leader")));

    [Fact]
    public void An_overload_is_reported_as_a_refusal_when_the_time_is_almost_over() =>
        Assert.Equal(ReportRefusal, StepOf(Write, Sent("overloaded") with { IsLate = true }));

    [Fact]
    public void A_redirected_write_is_repeated_with_a_new_login() =>
        Assert.Equal(RepeatWithNewLogin, StepOf(Write, Sent("other cluster") with { IsRedirect = true }));

    [Fact]
    public void A_read_follows_the_client_to_its_next_member() =>
        Assert.Equal(Repeat, StepOf(Read, Sent("no response") with { WasMoved = true }));

    [Fact]
    public void A_client_without_credentials_reports_a_refused_token() =>
        Assert.Equal(ReportRefusal, StepOf(Read with { CanLogIn = false }, Sent("old token")));

    [Theory]
    [InlineData("no response", ReportUnavailable)]
    [InlineData("disk full", ReportUnavailable)]
    [InlineData("learner", ReportRefusal)]
    [InlineData("overloaded", Repeat)]
    public void A_call_for_one_member_tries_no_other(string error, object expected) =>
        Assert.Equal(expected, StepOf(Read with { IsForOneMember = true }, Sent(error)));

    [Theory]
    [InlineData("old token", false, 4, ReportRefusal)]
    [InlineData("other cluster", false, 15, ReportWrongCluster)]
    [InlineData("learner", false, 3, ReportRefusal)]
    [InlineData("disk full", true, 3, ReportUnavailable)]
    [InlineData("no ticket", true, 3, ReportUnavailable)]
    [InlineData("overloaded", true, 100, RepeatAtOtherMember)]
    [InlineData("disk full", false, 100, RepeatAtOtherMember)]
    [InlineData("no ticket", false, 100, RepeatAtOtherMember)]
    public void A_lasting_error_is_reported_unless_an_application_can_wait_for_its_end(
        string error, bool isCommand, int attempts, object last)
    {
        var (state, step) = (default(CallState), Repeat);
        for (var attempt = 0; attempt < attempts; attempt++)
        {
            Assert.True(step is Repeat or RepeatWithNewLogin or RepeatAtOtherMember);
            (state, step) = CallRules.AfterAttempt(state, Write with { IsCommand = isCommand }, Sent(error));
        }

        Assert.Equal(last, step);
    }

    [Theory]
    [InlineData(false, 9, false, Repeat)]
    [InlineData(false, 0, true, ReportWrongCluster)]
    [InlineData(true, 1, false, RepeatAfterInterval)]
    [InlineData(true, 2, false, ReportUnavailable)]
    [InlineData(true, 0, true, ReportWrongCluster)]
    public void Only_a_command_limits_its_searches(bool isCommand, int searches, bool isWrong, object step)
    {
        var call = Read with { IsCommand = isCommand, Retries = 2 };

        Assert.Equal(step, CallRules.AfterSearch(new() { Searches = searches }, call, isWrong).Step);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 40)]
    [InlineData(10, 200)]
    [InlineData(50, 200)]
    public void The_pause_grows_from_the_second_failure_to_the_tenth(int failures, double milliseconds) =>
        Assert.Equal(milliseconds, CallRules.PauseOf(new() { Failures = failures }, 20).TotalMilliseconds);

    private static CallStep StepOf(CallFacts call, AttemptOutcome outcome) =>
        CallRules.AfterAttempt(default, call, outcome).Step;
}
