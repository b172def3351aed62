namespace Kv.ClientSimulation;

/// <summary>What a script has really done.</summary>
internal sealed class Execution(TaskProcess process, TaskTurn turn)
{
    public TaskRun Run => turn.Run;

    /// <summary>How the script has ended; null if it has not.</summary>
    public TaskOutcome? Result { get; set; }

    /// <summary>Whether the call has reported that result to its caller.</summary>
    public bool IsReported { get; set; }

    public bool IsActive => Result is null && !process.IsDead && !turn.Claim.HasEnded;

    public override string ToString() => $"attempt {Run.Attempt} at {Run.Occurrence:s} on {Run.Machine}";
}

/// <summary>Checks each run when its script starts, and compares the record with the scripts at the
/// end.</summary>
internal sealed class TaskLedger(World world, TaskScenario scenario)
{
    private readonly List<Execution> _executions = [];

    /// <summary>The leases whose claims an operator has removed. Their scripts may overlap with the
    /// next.</summary>
    public HashSet<long> Removed { get; } = [];

    public int Count => _executions.Count;

    public Execution Begin(TaskProcess process, TaskTurn turn)
    {
        var (execution, time) = (new Execution(process, turn), turn.Run.Occurrence);
        world.Loop.Trace?.Invoke($"{execution} starts at {scenario.Now:s}");
        var earlier = _executions.FindAll(one => one.Run.Occurrence == time);
        var active = _executions.Find(one => one.IsActive && !Removed.Contains(one.Run.Lease));
        var isScheduled = Array.Exists(scenario.Timetables, one => one.Between(time, time).Count > 0);
        Require(time <= scenario.Now, "task-early", $"{execution} has started at {scenario.Now:s}");
        Require(isScheduled, "task-schedule", $"{execution} is in no schedule");
        // The runner may not know yet that its claim was removed, and that a later attempt has begun.
        var isRemoved = Removed.Contains(turn.Run.Lease);
        Require(active is null || isRemoved, "task-overlap", $"{execution} overlaps {active}");
        Require(earlier.Count < scenario.MaxAttempts, "task-attempts", $"{execution} exceeds the limit");
        Require(
            isRemoved || !earlier.Exists(one => one is { IsReported: true, Result: TaskOutcome.Succeeded }),
            "task-once",
            $"{execution} repeats a success");
        var isSecondToday = Array.TrueForAll(scenario.Timetables, one => one.IsDaily)
            && _executions.Exists(
                one => one.Run.Occurrence != time && DayOf(one.Run.Occurrence) == DayOf(time));
        Require(!isSecondToday, "task-once", $"{execution} is the second occurrence of its day");
        _executions.Add(execution);
        return execution;
    }

    /// <summary>Checks a report from a time when all calls have ended.</summary>
    public void Check(TaskReport report, DateTime asked)
    {
        var runs = report.Runs;
        Array.ForEach(runs, CheckRun);
        var successes = runs.Where(run => run.Outcome == TaskOutcome.Succeeded).ToList();
        Require(
            successes.DistinctBy(run => run.Occurrence).Count() == successes.Count,
            "task-once",
            "an occurrence has succeeded twice");
        Require(runs.Length > 0, "task-record", "the record is empty");
        var isFull = runs.Length >= TaskRules.RunsMax;
        var recent = _executions.Where(one => !isFull || one.Run.Occurrence > runs[0].Occurrence);
        foreach (var execution in recent)
        {
            var isRecorded = Array.Exists(runs, run => run.Lease == execution.Run.Lease);
            Require(isRecorded, "task-record", $"{execution} is not in the record");
        }

        if (scenario.Timetables is [var only] && runs.Length > 0)
        {
            CheckOccurrences(report, only.Between(runs[0].Occurrence, asked));
        }
    }

    private static DateTime DayOf(DateTime time) =>
        TimeZoneInfo.ConvertTimeFromUtc(time, Timetable.Zone).Date;

    private void CheckRun(TaskRun run)
    {
        var execution = _executions.Find(one => one.Run.Lease == run.Lease);
        var isTrue = run.Outcome switch
        {
            TaskOutcome.Missed => !_executions.Exists(one => one.Run.Occurrence == run.Occurrence),
            TaskOutcome.Interrupted => execution is not { IsReported: true },
            TaskOutcome.Running => false,
            _ => execution?.Result == run.Outcome,
        };
        Require(
            isTrue, "task-record", $"the record has {run}, but the script's result is {execution?.Result}");
        Require(run.Attempt <= scenario.MaxAttempts, "task-attempts", $"the record has {run}");
    }

    /// <summary>Only the latest occurrence may still wait for its run.</summary>
    private void CheckOccurrences(TaskReport report, List<DateTime> scheduled)
    {
        foreach (var time in scheduled.SkipLast(1))
        {
            var entry = Array.Find(report.Runs, run => run.Occurrence >= time);
            var isCovered =
                entry?.Occurrence == time || entry is { Outcome: TaskOutcome.Missed, Error: not null };
            Require(isCovered, "task-record", $"the occurrence {time:s} has no state");
        }

        var isGood = report.Runs[^1].Outcome == TaskOutcome.Succeeded;
        Require(
            isGood || !report.IsHealthy, "task-record", $"the state {report.State} hides {report.Runs[^1]}");
    }

    private void Require(bool holds, string rule, string details)
    {
        if (!holds)
        {
            world.Loop.Fail(rule, details);
        }
    }
}
