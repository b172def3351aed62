using System.Globalization;
using System.Text;
using Xunit;

namespace Kv.ClientSimulation;

/// <summary>Applies the rules of tasks to a record in memory. Times are days and hours in January 2027, in
/// UTC.</summary>
public sealed partial class TaskRulesTests
{
    private const string Nightly = "0 1 * * *";

    private StoredTask _task = new("job", TaskRecord.Empty, 0, []);
    private readonly SortedDictionary<string, byte[]> _keys = [];
    private long _lease;
    private int _bytesWritten;
    private TimeSpan? _startWithin;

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

        var record = _task.Record!;
        Assert.Equal(Time(next), new Occurrences(record, record.Schedules[0], new(changed, "UTC")).AfterRuns);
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
        Request("11 01:00");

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
        Request("11 01:00");

        Call("12 02:00", outcome: TaskOutcome.Failed, attempts: 3);

        Assert.Equal(TaskVerdict.AlreadyDone, Call("12 03:00", attempts: 3).Verdict);
        Assert.Equal("10 Succeeded, 11 Missed, 12 Succeeded, 11 Failed", Runs("12 03:00"));
    }

    [Fact]
    public void A_full_record_keeps_the_run_of_the_latest_occurrence()
    {
        Call("10 01:00");
        Call("11 01:00");
        for (var count = 0; count < 2 * TaskChanges.RunsKept; count++)
        {
            Request("10 01:00");
            Call("11 02:00");
        }

        Assert.InRange(_task.Record!.Runs.Length, TaskChanges.RunsKept, TaskChanges.RunsKept + 10);
        Assert.InRange(_keys.Count, 2, TaskKeys.CountMax - 2);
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
    [InlineData("kv-task 3\nschedule; cron=@daily; zone=UTC; machine=m; first=1; seen=1")]
    [InlineData("kv-task 1")]
    [InlineData(
        "kv-task 1\nschedule; cron=@daily; zone=UTC; machine=m; first=1; seen=1\nrun; at=1; outcome=9")]
    [InlineData("kv-task 1\nschedule; cron=@daily; zone=Mars; machine=m; first=1; seen=1")]
    public void A_record_that_cannot_be_evaluated_is_not_healthy(string value)
    {
        _task = StoredTask.Of("job", [new() { Key = TaskKeys.Record("job"), Value = value.Bytes() }]);

        Assert.Equal((TaskState.Unknown, false), (Report("10 01:00").State, Report("10 01:00").IsHealthy));
    }

    [Theory]
    [InlineData("0 3 * * SUN#2", "26 15:00", "NotDue")]
    [InlineData("0 0 31 12 *", "05 09:00", "NotDue")]
    [InlineData(Nightly, "10 02:01", "NotDue")]
    [InlineData(Nightly, "10 02:00", "Run")]
    public void A_new_task_runs_only_an_occurrence_of_the_last_hour(
        string cron, string time, string verdict) =>
        Assert.Equal(verdict, $"{Call(time, cron).Verdict}");

    [Fact]
    public void A_new_task_is_healthy_until_its_first_occurrence_is_overdue_and_then_still_runs_it()
    {
        Call("10 15:00");

        Assert.Equal(("", TaskState.Scheduled), (Runs("10 16:00"), Report("10 16:00").State));
        Assert.Equal(TaskState.Overdue, Report("11 09:00").State);
        Assert.Equal(TaskState.Missed, Report("12 01:00").State);
        Assert.Equal(TaskVerdict.Run, Call("11 09:00").Verdict);
    }

    [Fact]
    public void The_occurrences_that_pass_during_a_slow_first_call_are_missed()
    {
        var call = new TaskCall("job", new(Nightly, "UTC"), 1, new());
        var (began, now) = (Time("10 01:00"), Time("12 01:00"));

        Store(TaskChanges.Start(_task, call, TaskRules.Decide(_task, call, began), lease: 1, began, now));

        Assert.Equal("10 Interrupted, 11 Missed", Runs("12 01:00"));
    }

    [Fact]
    public void Moving_a_monthly_task_to_a_day_that_has_passed_does_not_run_it_again()
    {
        Call("01 01:00", "0 1 1 * *");

        Assert.Equal(TaskVerdict.NotDue, Call("20 12:00", "0 1 18 * *").Verdict);
        Assert.Equal(TaskVerdict.NotDue, Call("20 12:05", "0 1 18 * *").Verdict);
        Assert.Equal(("01 Succeeded", TaskState.Succeeded), (Runs("21 00:00"), Report("21 00:00").State));
    }

    [Fact]
    public void A_new_schedule_does_not_hide_an_overdue_occurrence_of_the_old_one()
    {
        Call("10 01:00");

        Assert.Equal(TaskVerdict.NotDue, Call("11 09:00", "0 2 * * *").Verdict);

        Assert.Equal("10 Succeeded, 11 Missed", Runs("11 09:05"));
        Assert.Equal(TaskState.Missed, Report("11 09:05").State);
    }

    [Fact]
    public void Running_now_takes_the_latest_occurrence_and_leaves_the_next_one_due()
    {
        Assert.Equal(1, Call("10 23:00", runsNow: true).Attempt);
        Assert.Equal(2, Call("10 23:30", runsNow: true).Attempt);
        Call("11 01:00");

        Assert.Equal("10 Succeeded, 10 Succeeded, 11 Succeeded", Runs("11 01:00"));
    }

    [Fact]
    public void An_occurrence_or_another_attempt_after_the_deadline_is_missed_unless_it_is_requested()
    {
        _startWithin = TimeSpan.FromMinutes(30);
        Call("10 01:30", outcome: TaskOutcome.Failed, attempts: 2);
        Assert.Equal(TaskVerdict.TooLate, Call("10 01:31", attempts: 2).Verdict);

        Assert.Equal(TaskVerdict.TooLate, Call("11 01:31").Verdict);
        Assert.Equal(TaskState.Missed, Report("11 01:31").State);
        Assert.Equal(Time("12 01:00"), Report("11 01:31").Next);

        Request("11 01:00");
        Call("11 09:00");
        Assert.Equal(("10 Failed, 11 Succeeded", true), (Runs("11 09:00"), Report("11 09:00").IsHealthy));
    }

    [Theory]
    [InlineData("12 01:05", "Failed")]
    [InlineData("14 01:05", "Missed")]
    public void A_missed_occurrence_does_not_hide_the_error_of_a_run(string now, string state)
    {
        Call("10 01:00");
        Call("12 01:00", outcome: TaskOutcome.Failed);

        Assert.Equal(state, $"{Report(now).State}");
        Assert.Contains("no printer", Report(now).Detail);
        Assert.Contains("did not run", Report(now).Detail);
    }

    [Fact]
    public void An_attempt_that_is_given_back_stays_due_and_pushes_no_run_out_of_the_record()
    {
        Call("09 01:00");
        for (var minute = 0; minute < 60; minute++)
        {
            Call($"11 01:{minute:00}", outcome: TaskOutcome.NotStarted);
        }

        Assert.Contains("m could not start the task: no printer", Report("11 01:59").Detail);
        Assert.Equal(1, Call("11 02:00").Attempt);
        Assert.Equal("09 Succeeded, 10 Missed, 11 NotStarted, 11 Succeeded", Runs("11 02:00"));
    }

    [Theory]
    [InlineData("20 01:30", "Run", "10 Succeeded, 11 Missed, 20 Succeeded")]
    [InlineData("20 09:00", "NotDue", "10 Succeeded, 11 Missed")]
    public void A_suspended_task_runs_and_misses_nothing(string resumed, string verdict, string runs)
    {
        Call("10 01:00");
        Store(TaskChanges.Suspend(_task.Record!, new(Time("12 01:10"), "anna on web1", "ticket 7")));

        Assert.Equal(TaskVerdict.Suspended, Call("15 01:00").Verdict);
        Assert.Equal((TaskState.Suspended, true), (Report("19 09:00").State, Report("19 09:00").IsHealthy));
        Assert.StartsWith(
            "anna on web1 suspended the task at 2027-01-12T01:10:00Z: ticket 7.", Report("19 09:00").Detail);

        Store(TaskChanges.Resume(_task.Record!, Time(resumed)));
        Assert.Equal(verdict, $"{Call(resumed).Verdict}");
        Assert.Equal(runs, Runs(resumed));
    }

    [Fact]
    public void The_last_occurrence_of_a_suspension_is_neither_overdue_nor_missed()
    {
        Call("10 01:00", "0 */2 * * *");
        Store(TaskChanges.Suspend(_task.Record!, new(Time("10 01:10"), "anna on web1", null)));

        Store(TaskChanges.Resume(_task.Record!, Time("11 02:59")));

        Assert.Equal(TaskState.Due, Report("11 03:30").State);
        Call("11 04:00", "0 */2 * * *");
        Assert.Equal("10 Succeeded, 11 Succeeded", Runs("11 04:00"));
    }

    [Fact]
    public void A_run_writes_a_small_part_of_a_full_record()
    {
        for (var count = 0; count < 200; count++)
        {
            Call($"{(count / 24) + 1:00} {count % 24:00}:00", "@hourly");
        }

        Assert.InRange(_bytesWritten / 200, 500, 1_500);
    }

    [Fact]
    public void A_record_of_release_0_7_0_keeps_its_runs_and_its_ambiguous_schedule()
    {
        var first = TaskTimes.ToMilliseconds(Time("01 00:00"));
        var lines = Enumerable.Range(0, 50).Select(hour => first + (hour * 3_600_000L)).Select(
            time => $"\nrun; at={time}; outcome=Succeeded; attempt=1; next={time + 3_600_000}; machine=old");
        var value = $"kv-task 1\nschedule; cron=0 * 1-31 * 0-6; zone=UTC; machine=old; first={first}; seen=1"
            + string.Concat(lines);
        _task = StoredTask.Of("job", [new() { Key = TaskKeys.Record("job"), Value = value.Bytes() }]);
        Assert.Equal(TaskState.Succeeded, Report("03 01:30").State);

        Assert.Equal(TaskVerdict.AlreadyDone, Call("03 01:30", "@hourly").Verdict);
        Call("03 02:00", "@hourly");

        Assert.Equal(
            Enumerable.Range(0, 51).Select(hour => Time("01 00:00").AddHours(hour)),
            Report("03 02:00").Runs.Select(run => run.Occurrence));
    }

    [Theory]
    [InlineData("10 01:05", "Run", "10 Succeeded")]
    [InlineData("10 01:06", "NotDue", "")]
    public void A_new_task_has_not_missed_an_occurrence_whose_deadline_had_passed(
        string first, string verdict, string runs)
    {
        _startWithin = TimeSpan.FromMinutes(5);

        Assert.Equal(verdict, $"{Call(first).Verdict}");

        Assert.Equal((true, runs), (Report("10 12:00").IsHealthy, Runs("10 12:00")));
    }

    [Fact]
    public void The_output_keeps_its_last_whole_characters()
    {
        var output = new OutputTail();
        output.AddLine("first");
        output.AddLine(new string('€', 2_000) + "end!!");

        Assert.Equal(new string('€', 1_363) + "end!!\n", Encoding.UTF8.GetString(output.ToArray()));
    }

    private static DateTime Time(string text) =>
        DateTimeOffset.Parse($"2027-01-{text}Z", CultureInfo.InvariantCulture).UtcDateTime;

    /// <summary>Also checks that a listing, which reads no pages, shows the same.</summary>
    private TaskReport Report(string now)
    {
        var report = TaskReport.Of(_task, Time(now), TaskReport.DefaultGrace);
        if (_keys.TryGetValue("kv-tasks/job/record", out var value))
        {
            var decisive = _task with { Record = TaskRecordText.Parse(value) };
            var listed = TaskReport.Of(decisive, Time(now), TaskReport.DefaultGrace);
            Assert.Equal(
                (report.State, report.Detail, report.Last, report.Next),
                (listed.State, listed.Detail, listed.Last, listed.Next));
        }

        return report;
    }

    private string Runs(string now) =>
        string.Join(", ", Report(now).Runs.Select(run => $"{run.Occurrence:dd} {run.Outcome}"));

    private void Request(string occurrence) => Store(TaskChanges.Request(_task.Record!, Time(occurrence)));

    private TaskDecision Call(
        string time, string cron = Nightly, TaskOutcome outcome = TaskOutcome.Succeeded, int attempts = 1,
        bool runsNow = false)
    {
        var now = Time(time);
        var call = new TaskCall("job", TaskSchedule.Of(cron, "UTC"), attempts, new() { Machine = "m" })
        {
            StartWithin = _startWithin,
            RunsNow = runsNow,
        };
        var decision = TaskRules.Decide(_task, call, now);
        if (decision.Verdict != TaskVerdict.Run)
        {
            if (ScheduleNotes.IsOutdated(_task.Record!.Schedules, call, now))
            {
                Store(TaskChanges.Note(_task, call, now));
            }

            return decision;
        }

        var wasRequested = _task.Record!.Requests.Contains(decision.Occurrence);
        Store(TaskChanges.Start(_task, call, decision, ++_lease, now, now));
        var ended = _task.Record!.Last! with { Outcome = outcome, End = now };
        ended = outcome == TaskOutcome.Succeeded ? ended : ended with { Error = "no printer" };
        Store(outcome == TaskOutcome.NotStarted
            ? TaskChanges.GiveBack(_task.Record, ended with { Attempt = 0 }, wasRequested)!
            : TaskChanges.Finish(_task.Record, ended)!);
        _task = _task with { Claims = outcome == TaskOutcome.Running ? [new() { Lease = _lease }] : [] };
        return decision;
    }

    private void Store(TaskRecord record)
    {
        foreach (var write in _task.WritesFor(record))
        {
            _keys.Remove((write.Put?.Key ?? write.DeleteRange!.Key).Text());
            if (write.Put is { } put)
            {
                _keys[put.Key.Text()] = put.Value;
                _bytesWritten += put.Key.Length + put.Value.Length;
            }
        }

        var rows = _keys.Select(key => new KeyValue { Key = key.Key.Bytes(), Value = key.Value });
        _task = StoredTask.Of("job", [.. rows]) with { Claims = _task.Claims };
    }
}
