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
    private readonly Dictionary<Timetable, DateTime> _firstCalls = [];

    /// <summary>The leases whose claims an operator has removed. Their scripts may overlap with the
    /// next.</summary>
    public HashSet<long> Removed { get; } = [];

    public int Count => _executions.Count;

    public TaskOutcome? ResultOf(long lease) => _executions.Find(one => one.Run.Lease == lease)?.Result;

    /// <summary>Returns the earliest time that the cluster may report to a call that begins now.</summary>
    public DateTime NoteCall(Timetable timetable)
    {
        var began = scenario.Now - TaskScenario.LagMax;
        _firstCalls.TryAdd(timetable, began);
        return began;
    }

    public Execution Begin(TaskProcess process, TaskTurn turn, DateTime began)
    {
        var (execution, time) = (new Execution(process, turn), turn.Run.Occurrence);
        world.Loop.Trace?.Invoke($"{execution} starts at {scenario.Now:s}");
        var active = _executions.Find(one => one.IsActive && !Removed.Contains(one.Run.Lease));
        var isScheduled = Array.Exists(scenario.Timetables, one => one.Between(time, time).Count > 0);
        Require(time <= scenario.Now, "task-early", $"{execution} has started at {scenario.Now:s}");
        Require(isScheduled, "task-schedule", $"{execution} is in no schedule");
        // The runner may not know yet that its claim was removed, and that a later attempt has begun.
        var isRemoved = Removed.Contains(turn.Run.Lease);
        Require(active is null || isRemoved, "task-overlap", $"{execution} overlaps {active}");
        if (!IsRestarted(turn.Run))
        {
            CheckScheduled(execution, began, isRemoved);
        }

        _executions.Add(execution);
        return execution;
    }

    /// <summary>Checks a report from a time when all calls have ended.</summary>
    public void Check(TaskReport report, DateTime asked)
    {
        var runs = Array.FindAll(report.Runs, run => run.Outcome != TaskOutcome.NotStarted);
        Array.ForEach(runs, CheckRun);
        var successes = runs.Where(run => run.Outcome == TaskOutcome.Succeeded && !IsRestarted(run)).ToList();
        Require(
            successes.DistinctBy(run => run.Occurrence).Count() == successes.Count,
            "task-once",
            "an occurrence has succeeded twice");
        var isFull = runs.Length >= TaskChanges.RunsKept;
        foreach (var execution in _executions)
        {
            var isOld = isFull && execution.Run.Number < runs[1].Number;
            var isRecorded = Array.Exists(runs, run => run.Lease == execution.Run.Lease);
            Require(isOld || isRecorded, "task-record", $"{execution} is not in the record");
        }

        if (runs is [.., var last])
        {
            var isGood = last.Outcome == TaskOutcome.Succeeded;
            Require(isGood || !report.IsHealthy, "task-record", $"the state {report.State} hides {last}");
        }

        var first = Array.Find(runs, run => !IsRestarted(run));
        if (scenario.Timetables is [var only] && first is not null && !scenario.Orders.MayHaveSuspended)
        {
            CheckOccurrences(runs, only.Between(first.Occurrence, asked));
        }
    }

    private static DateTime DayOf(DateTime time) =>
        TimeZoneInfo.ConvertTimeFromUtc(time, Timetable.Zone).Date;

    /// <summary><see cref="TaskOrders"/> checks how often such an occurrence runs.</summary>
    private bool IsRestarted(TaskRun run) => scenario.Orders.RestartsOf(run.Occurrence) > 0;

    private void CheckScheduled(Execution execution, DateTime began, bool isRemoved)
    {
        var time = execution.Run.Occurrence;
        var earlier = _executions.FindAll(one => one.Run.Occurrence == time);
        Require(earlier.Count < scenario.MaxAttempts, "task-attempts", $"{execution} exceeds the limit");
        Require(
            isRemoved || !earlier.Exists(one => one is { IsReported: true, Result: TaskOutcome.Succeeded }),
            "task-once",
            $"{execution} repeats a success");
        var isSecondToday = Array.TrueForAll(scenario.Timetables, one => one.IsDaily)
            && _executions.Exists(one => one.Run.Occurrence != time && !IsRestarted(one.Run)
                && DayOf(one.Run.Occurrence) == DayOf(time));
        Require(!isSecondToday, "task-once", $"{execution} is the second occurrence of its day");
        Require(!(began - time > scenario.StartWithin), "task-late", $"{execution} starts after {began:s}");
        var isRecent = _firstCalls.Any(
            call => call.Value - time <= TaskReport.DefaultGrace && call.Key.Between(time, time).Count > 0);
        Require(isRecent, "task-stale", $"{execution} is older than its schedule");
    }

    private void CheckRun(TaskRun run)
    {
        var execution = _executions.Find(one => one.Run.Lease == run.Lease);
        var isTrue = run.Outcome switch
        {
            TaskOutcome.Missed => !_executions.Exists(one => one.Run.Occurrence == run.Occurrence
                && (run.Number == 0 || one.Run.Number < run.Number)),
            TaskOutcome.Interrupted => execution is not { IsReported: true },
            TaskOutcome.Running => false,
            _ => execution?.Result == run.Outcome,
        };
        Require(
            isTrue, "task-record", $"the record has {run}, but the script's result is {execution?.Result}");
        var attempts = scenario.MaxAttempts + scenario.Orders.RestartsOf(run.Occurrence);
        Require(run.Attempt <= attempts, "task-attempts", $"the record has {run}");
    }

    /// <summary>Only the latest occurrence may still wait for its run.</summary>
    private void CheckOccurrences(TaskRun[] runs, List<DateTime> scheduled)
    {
        foreach (var time in scheduled.SkipLast(1))
        {
            var entry = runs.Where(run => run.Occurrence >= time).MinBy(run => run.Occurrence);
            var isCovered = entry?.Occurrence == time || Array.Exists(
                runs, run => run.Occurrence == entry?.Occurrence && IsGap(run));
            Require(isCovered, "task-record", $"the occurrence {time:s} has no state");
        }

        static bool IsGap(TaskRun run) => run is { Outcome: TaskOutcome.Missed, Error: not null };
    }

    private void Require(bool holds, string rule, string details) => world.Require(holds, rule, details);
}
