using Xunit;

namespace Kv.ClientSimulation;

/// <summary>An administrator's requests to run an occurrence again.</summary>
public sealed partial class TaskRulesTests
{
    [Theory]
    [InlineData("Succeeded", null, "12 01:00", null)]
    [InlineData("Succeeded", "11 01:00", "11 01:00", null)]
    [InlineData("Succeeded", "11 02:00", "11 02:00", "does not have that occurrence")]
    [InlineData("Running", null, "12 01:00", "cannot run again yet")]
    [InlineData("Running", "10 01:00", "10 01:00", null)]
    public void A_request_repeats_an_occurrence_of_the_record_that_is_not_running(
        string outcome, string? named, string chosen, string? reason)
    {
        Call("10 01:00");
        Call("12 01:00", outcome: Enum.Parse<TaskOutcome>(outcome));

        var (occurrence, refusal) =
            TaskRules.ChooseRepetition(_task, named is null ? null : Time(named), Time("12 01:30"));

        Assert.Equal((Time(chosen), reason is null), (occurrence, refusal is null));
        Assert.Contains(reason ?? "", refusal ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_for_a_task_that_has_never_run_takes_the_latest_occurrence()
    {
        Call("10 12:00");

        Assert.Equal((Time("10 01:00"), null), TaskRules.ChooseRepetition(_task, null, Time("10 13:00")));
    }

    [Fact]
    public void A_request_needs_a_schedule_that_this_machine_understands()
    {
        var record = TaskRecord.Empty with { Schedules = [new(Nightly, "Mars", "m", default, default)] };

        var (_, refusal) = TaskRules.ChooseRepetition(_task with { Record = record }, null, Time("10 13:00"));

        Assert.Contains("Mars", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(TaskChanges.RunsKept - 1, false)]
    [InlineData(TaskChanges.RunsKept, true)]
    public void The_waiting_requests_are_limited(int waiting, bool isRefused)
    {
        Call("10 01:00");
        DateTime[] requests = [.. Enumerable.Range(1, waiting).Select(day => Time("10 01:00").AddDays(-day))];
        var task = _task with { Record = _task.Record! with { Requests = requests } };

        Assert.Equal(isRefused, TaskRules.ChooseRepetition(task, null, Time("10 13:00")).Refusal is not null);
    }

    [Fact]
    public void A_due_occurrence_runs_before_a_request()
    {
        Call("10 01:00");
        Request("10 01:00");

        Assert.Equal(Time("11 01:00"), Call("11 01:00").Occurrence);
        Assert.Equal(Time("10 01:00"), Call("11 01:01").Occurrence);
    }

    [Fact]
    public void A_failed_repetition_of_a_successful_run_gets_no_further_attempts()
    {
        Call("10 01:00", attempts: 5);
        Request("10 01:00");
        Call("10 01:10", outcome: TaskOutcome.Failed, attempts: 5);

        Assert.Equal(TaskVerdict.NoAttemptsLeft, Call("10 01:20", attempts: 5).Verdict);
        Call("11 01:00", outcome: TaskOutcome.Failed, attempts: 5);
        Assert.Equal(2, Call("11 01:10", attempts: 5).Attempt);
    }

    [Fact]
    public void A_report_shows_a_waiting_request()
    {
        Call("10 01:00");
        Request("10 01:00");

        Assert.Equal("Due: Requested to run again: 10T01:00.", Describe("10 02:00"));
    }
}
