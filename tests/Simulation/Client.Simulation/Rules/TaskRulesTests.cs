using System.Globalization;
using Xunit;

namespace Kv.ClientSimulation;

/// <summary>Applies the rules of tasks to a record in memory. Times are days and hours in January 2027, in
/// UTC.</summary>
public sealed class TaskRulesTests
{
    private const string Nightly = "0 1 * * *";

    private StoredTask _task = new("job", TaskRecord.Empty, 0, []);
    private long _lease;

    [Theory]
    [InlineData("", "UTC", "five fields")]
    [InlineData("0 1 * *", "UTC", "five fields")]
    [InlineData("0 24 * * *", "UTC", "Hours")]
    [InlineData("0 1 * * FUN", "UTC", "Days of week")]
    [InlineData("H 1 * * *", "UTC", "is invalid")]
    [InlineData("@often", "UTC", "is invalid")]
    [InlineData("0 0 30 2 *", "UTC", "never occurs")]
    [InlineData(Nightly, "Europe/Berln", "'Europe/Berln' is unknown")]
    [InlineData(Nightly, "", "'' is unknown")]
    public void An_invalid_schedule_names_the_mistake(string cron, string zone, string mistake) =>
        Assert.Contains(mistake, Assert.Throws<FormatException>(() => new TaskSchedule(cron, zone)).Message);

    [Fact]
    public void The_Windows_name_of_a_zone_means_the_same_as_its_IANA_name() =>
        Assert.Equal("Europe/Berlin", new TaskSchedule(Nightly, "W. Europe Standard Time").Zone);

    [Theory]
    [InlineData("30 2 * * *", "Europe/Berlin")]
    [InlineData("0,30 2,3 * * *", "Europe/Berlin")]
    [InlineData("*/20 * * * *", "Europe/Berlin")]
    [InlineData("30 1-3 * * *", "America/New_York")]
    [InlineData("0 0 * * *", "America/Santiago")]
    [InlineData("15 2 * * *", "Australia/Lord_Howe")]
    public void When_the_clocks_change_the_due_occurrence_is_the_one_that_was_next(string cron, string zone)
    {
        var (schedule, rules) = (new TaskSchedule(cron, zone), TimeZoneInfo.FindSystemTimeZoneById(zone));
        var due = schedule.After(Time("01 00:00"));
        for (var time = due; time.Year == 2027; time = time.AddMinutes(10))
        {
            due = schedule.After(due) is var next && next <= time ? next : due;
            if (rules.GetUtcOffset(time.AddDays(-2)) != rules.GetUtcOffset(time.AddDays(2)))
            {
                Assert.Equal((time, due), (time, schedule.DueAt(time)));
            }
        }
    }

    [Theory]
    [InlineData(Nightly, "10 01:00", "0 2 * * *", "11 02:00")]
    [InlineData("0 2 * * *", "10 02:00", Nightly, "11 01:00")]
    [InlineData("0 23 * * *", "10 23:00", Nightly, "12 01:00")]
    [InlineData("0 * * * *", "10 20:00", Nightly, "11 01:00")]
    [InlineData("0 1 10 1 *", "10 01:00", "0 * * * *", "10 02:00")]
    public void A_run_also_counts_for_the_nearest_time_of_a_new_schedule(
        string old, string ran, string changed, string next)
    {
        Call(ran, old);

        Assert.Equal(Time(next), Occurrences.FirstOpen(_task.Record!, new(changed, "UTC")));
    }

    [Theory]
    [InlineData("Succeeded", "10 23:00", "Succeeded")]
    [InlineData("Succeeded", "11 01:59", "Due")]
    [InlineData("Succeeded", "11 02:01", "Overdue")]
    [InlineData("Succeeded", "12 01:00", "Missed")]
    [InlineData("Failed", "11 01:30", "Failed")]
    [InlineData("Interrupted", "10 01:30", "Interrupted")]
    [InlineData("Running", "10 23:00", "Running")]
    [InlineData("Running", "11 02:01", "Overdue")]
    public void The_state_follows_from_the_last_run_and_the_time(string outcome, string now, string state)
    {
        Call("10 01:00", outcome: Enum.Parse<TaskOutcome>(outcome));

        Assert.Equal(state, $"{Report(now).State}");
    }

    [Theory]
    [InlineData("Running", "12 01:30", "Missed")]
    [InlineData("Succeeded", "12 01:59", "Missed")]
    [InlineData("Succeeded", "12 02:01", "Succeeded")]
    public void A_missed_occurrence_stays_visible_for_the_grace_period_after_the_next_start(
        string outcome, string now, string state)
    {
        Call("10 01:00");
        Call("12 01:00", outcome: Enum.Parse<TaskOutcome>(outcome));

        Assert.Equal(state, $"{Report(now).State}");
    }

    [Fact]
    public void A_missed_occurrence_that_has_run_on_request_is_no_longer_reported()
    {
        Call("10 01:00");
        Call("12 01:00");
        _task = _task with { Record = _task.Record! with { Requests = [Time("11 01:00")] } };

        Call("12 01:10");

        Assert.Equal(TaskState.Succeeded, Report("12 01:20").State);
    }

    [Fact]
    public void A_run_that_spans_the_next_occurrence_blocks_it_and_does_not_count_for_it()
    {
        Call("10 01:00", outcome: TaskOutcome.Running);
        Assert.Equal(TaskVerdict.Busy, Call("11 01:05").Verdict);

        _task = _task with { Claims = [] };

        Assert.Equal(Time("11 01:00"), Call("11 01:10").Occurrence);
        Assert.Equal("10 Interrupted, 11 Succeeded", Runs("11 01:10"));
    }

    [Fact]
    public void A_long_gap_keeps_the_earlier_runs_and_says_when_it_began()
    {
        Call("01 01:00");
        Call("31 01:00");

        var runs = Report("31 01:00").Runs;
        Assert.Equal(2 + Occurrences.MissedMax, runs.Length);
        Assert.Contains("since 2027-01-02T01:00:00Z", runs[1].Error);
    }

    [Fact]
    public void A_new_schedule_has_missed_nothing_before_its_first_call_and_shows_as_a_conflict_for_a_day()
    {
        Call("01 01:00", "0 1 1 * *");
        Call("01 02:00", "0 1 1 * *");
        Call("20 01:00");
        Assert.Equal("01 Succeeded, 20 Succeeded", Runs("20 02:00"));

        Call("20 03:00", "0 2 * * *");

        Assert.Contains("'0 2 * * *' (UTC) on m, '0 1 * * *' (UTC) on m", Report("20 03:00").Detail);
        Assert.Empty(Report("21 03:00").OtherSchedules);
    }

    [Fact]
    public void A_request_allows_exactly_one_more_attempt_and_does_not_reopen_later_occurrences()
    {
        Call("10 01:00");
        Call("12 01:00");
        _task = _task with { Record = _task.Record! with { Requests = [Time("11 01:00")] } };

        Call("12 02:00", outcome: TaskOutcome.Failed, attempts: 3);

        Assert.Equal(TaskVerdict.AlreadyDone, Call("12 03:00", attempts: 3).Verdict);
        Assert.Equal("10 Succeeded, 11 Missed, 12 Succeeded, 11 Failed", Runs("12 03:00"));
    }

    [Fact]
    public void A_full_record_keeps_the_run_of_the_latest_occurrence()
    {
        Call("10 01:00");
        Call("11 01:00");
        for (var count = 0; count < 2 * TaskRules.RunsMax; count++)
        {
            _task = _task with { Record = _task.Record! with { Requests = [Time("10 01:00")] } };
            Call("11 02:00");
        }

        Assert.Equal(TaskRules.RunsMax, _task.Record!.Runs.Length);
        Assert.Equal(TaskVerdict.AlreadyDone, Call("11 03:00").Verdict);
    }

    [Theory]
    [InlineData("a; outcome=Succeeded\nrun; at=1")]
    [InlineData("100%25 %3B \r ü 🙂")]
    public void An_error_stays_text_in_the_record(string error)
    {
        Call("10 01:00");
        var run = _task.Record!.Runs[0] with { Outcome = TaskOutcome.Failed, Error = error };

        Assert.Equal(
            [run], TaskRecordText.Parse(TaskRecordText.Write(_task.Record with { Runs = [run] }))!.Runs);
    }

    [Theory]
    [InlineData("")]
    [InlineData("kv-task 2\nschedule; cron=@daily; zone=UTC; machine=m; first=1; seen=1")]
    [InlineData("kv-task 1")]
    [InlineData(
        "kv-task 1\nschedule; cron=@daily; zone=UTC; machine=m; first=1; seen=1\nrun; at=1; outcome=9")]
    [InlineData("kv-task 1\nschedule; cron=@daily; zone=Mars; machine=m; first=1; seen=1")]
    public void A_record_that_cannot_be_evaluated_is_not_healthy(string value)
    {
        _task = StoredTask.Of("job", [new() { Key = TaskKeys.Record("job"), Value = value.Bytes() }]);

        Assert.Equal((TaskState.Unknown, false), (Report("10 01:00").State, Report("10 01:00").IsHealthy));
    }

    private static DateTime Time(string text) =>
        DateTimeOffset.Parse($"2027-01-{text}Z", CultureInfo.InvariantCulture).UtcDateTime;

    private TaskReport Report(string now) => TaskReport.Of(_task, Time(now), TaskReport.DefaultGrace);

    private string Runs(string now) =>
        string.Join(", ", Report(now).Runs.Select(run => $"{run.Occurrence:dd} {run.Outcome}"));

    private TaskDecision Call(
        string time, string cron = Nightly, TaskOutcome outcome = TaskOutcome.Succeeded, int attempts = 1)
    {
        var (now, call) =
            (Time(time), new TaskCall("job", new(cron, "UTC"), attempts, new() { Machine = "m" }));
        var decision = TaskRules.Decide(_task, call, call.Schedule.DueAt(now));
        if (decision.Verdict != TaskVerdict.Run)
        {
            var notes = ScheduleNotes.With(_task.Record!.Schedules, call, now);
            _task = _task with { Record = _task.Record with { Schedules = notes } };
            return decision;
        }

        var started = TaskRules.Start(_task, call, decision, ++_lease, now, now);
        var ended = TaskRules.Finish(started, started.Last! with { Outcome = outcome })!;
        KeyValue[] claims = outcome == TaskOutcome.Running ? [new() { Lease = _lease }] : [];
        _task = new("job", TaskRecordText.Parse(TaskRecordText.Write(ended)), _lease, claims);
        return decision;
    }
}
