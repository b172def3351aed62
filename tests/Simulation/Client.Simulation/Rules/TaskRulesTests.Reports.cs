using Xunit;

namespace Kv.ClientSimulation;

/// <summary>What reports and calls say about a task.</summary>
public sealed partial class TaskRulesTests
{
    private const string Earlier = "The last run did not succeed: no printer.";

    [Theory]
    [InlineData("Succeeded", "10 02:00", "Succeeded: ")]
    [InlineData("Succeeded", "11 01:00", "Due: ")]
    [InlineData("Failed", "11 02:00", "Failed: no printer.")]
    [InlineData("Failed", "11 02:01", $"Overdue: The occurrence 11T01:00 has not started. {Earlier}")]
    [InlineData("Failed", "12 01:00", $"Missed: The occurrence 11T01:00 did not run. {Earlier}")]
    [InlineData("Running", "10 02:00", "Running: The occurrence 10T01:00 is running on m.")]
    [InlineData("NotStarted", "10 01:10", "Due: m could not start the task: no printer.")]
    public void A_report_explains_its_state(string outcome, string now, string report)
    {
        Call("10 01:00", outcome: Enum.Parse<TaskOutcome>(outcome));

        Assert.Equal(report, Describe(now));
    }

    [Theory]
    [InlineData("Failed", "Running", "Running: The occurrence 11T01:00 is running on m.")]
    [InlineData("NotStarted", "Succeeded", "Missed: The occurrence 10T01:00 did not run.")]
    [InlineData("Succeeded", "NotStarted", "Due: m could not start the task: no printer.")]
    public void A_report_describes_the_newer_of_two_runs(string first, string second, string report)
    {
        Call("10 01:00", outcome: Enum.Parse<TaskOutcome>(first));
        Call("11 01:00", outcome: Enum.Parse<TaskOutcome>(second));

        Assert.Equal(report, Describe("11 01:10"));
    }

    [Fact]
    public void A_suspended_task_has_no_next_occurrence_and_still_shows_its_failure()
    {
        Call("10 01:00", outcome: TaskOutcome.Failed);

        Store(TaskChanges.Suspend(_task.Record!, new(Time("10 09:00"), "anna", Comment: null)));

        Assert.Equal($"Suspended: anna suspended the task at 10T09:00. {Earlier}", Describe("10 10:00"));
        Assert.Null(Report("10 10:00").Next);
    }

    [Theory]
    [InlineData("Succeeded", 2, "nothing. The occurrence 10T01:00 has succeeded on m.")]
    [InlineData("Running", 1, "nothing. The occurrence 10T01:00 is running on m.")]
    [InlineData("Running", 2, "nothing. The occurrence 10T01:00 is running on m.")]
    [InlineData("Failed", 1, "nothing. The occurrence 10T01:00 has failed on m, and has no attempts left.")]
    [InlineData("Interrupted", 1,
        "nothing. The occurrence 10T01:00 was interrupted on m, and has no attempts left.")]
    [InlineData("Failed", 2, "the occurrence 10T01:00.")]
    public void A_call_that_only_looks_says_what_it_would_do(string outcome, int attempts, string forecast)
    {
        Call("10 01:00", outcome: Enum.Parse<TaskOutcome>(outcome));

        var decision = Call("10 01:10", attempts: attempts);

        Assert.Equal($"This call would run {forecast}", Shorten(decision.Forecast));
    }

    [Fact]
    public void The_lock_of_another_client_blocks_a_run_and_does_not_keep_a_dead_one_alive()
    {
        Call("10 01:00", outcome: TaskOutcome.Running);
        _task = _task with { Claims = [Plans.Row("kv-tasks/job/9@9")] };

        Assert.Equal(TaskState.Interrupted, Report("10 01:10").State);
        Assert.Equal(TaskVerdict.NoAttemptsLeft, Call("10 01:10").Verdict);
        Assert.Equal("The task is locked by a client with lease 9.", Call("11 01:00").Reason);
    }

    [Theory]
    [InlineData("10 01:00", "10 01:00:04", true, true)]
    [InlineData("10 01:00", "10 01:00:05", true, false)]
    [InlineData("10 01:00", "10 01:00:04", false, false)]
    [InlineData("11 01:00", "11 01:00:04", true, false)]
    public void A_call_waits_for_a_fresh_run_of_an_occurrence_that_was_given_back(
        string started, string now, bool isRunning, bool waits)
    {
        Call("10 01:00", outcome: TaskOutcome.NotStarted);
        Call(started, outcome: isRunning ? TaskOutcome.Running : TaskOutcome.Failed);

        Assert.Equal(waits, TaskRules.MayBeGivenBack(_task, Time(now)));
    }

    /// <param name="known">The hours of the stored schedules, which were last seen at 10 01:00.</param>
    [Theory]
    [InlineData("1", "15 01:00", null, false)]
    [InlineData("2", "10 01:00", null, true)]
    [InlineData("1", "10 01:00:59", 5, false)]
    [InlineData("1", "10 01:01", 5, true)]
    [InlineData("2 1", "10 01:00:59", null, false)]
    [InlineData("2 1", "10 01:01", null, true)]
    [InlineData("1 2", "10 01:59", null, false)]
    [InlineData("1 2", "10 02:00", null, true)]
    public void A_call_that_runs_nothing_rarely_writes_its_schedule(
        string known, string now, int? deadline, bool writes)
    {
        var seen = Time("10 01:00");
        ScheduleNote[] notes =
            [.. known.Split(' ').Select(hour => new ScheduleNote($"0 {hour} * * *", "UTC", "m", seen, seen))];
        var call = new TaskCall("job", TaskSchedule.Of(Nightly, "UTC"), 1, new())
        {
            StartWithin = deadline is { } minutes ? TimeSpan.FromMinutes(minutes) : null,
        };

        Assert.Equal(writes, ScheduleNotes.IsOutdated(notes, call, Time(now)));
        Assert.False(notes[0].Describes(TaskSchedule.Of(notes[0].Cron, "Europe/Berlin")));
    }

    [Fact]
    public void A_listing_reads_only_the_records_and_the_claims()
    {
        var rows = Plans.Rows("kv-tasks/a/record kv-tasks/a/7@7 kv-tasks/a/output kv-tasks/b/7@7 other/x");

        var decisive = rows.FindAll(row => StoredTask.IsDecisive(row.Key, row.Lease));

        Assert.Equal(3, decisive.Count);
        Assert.Equal([("a", 1)], StoredTask.AllOf(rows).Select(task => (task.Name, task.Claims.Length)));
    }

    private static string Shorten(string text) => text
        .Replace("2027-01-", "", StringComparison.Ordinal).Replace(":00Z", "", StringComparison.Ordinal);

    private string Describe(string now) => Shorten($"{Report(now).State}: {Report(now).Detail}");
}
