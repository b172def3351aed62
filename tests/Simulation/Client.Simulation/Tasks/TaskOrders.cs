namespace Kv.ClientSimulation;

/// <summary>A call that asks to run an occurrence again.</summary>
internal sealed record Restart(DateTime Occurrence, TimeSpan Began)
{
    public bool IsAccepted { get; set; }
}

/// <summary>Knows what the administrator has ordered, and checks each stored change of the record against
/// that and against the scripts.</summary>
internal sealed class TaskOrders(World world, TaskScenario scenario)
{
    private readonly List<Restart> _restarts = [];
    private readonly List<(TaskRun Run, TimeSpan Stored)> _starts = [];
    private readonly List<(DateTime From, DateTime To)> _suspensions = [];
    private TaskRun[] _stored = [];

    /// <summary>Null unless the task is certainly suspended.</summary>
    private DateTime? _suspended;

    /// <summary>The leases of the runs that their own runners give back.</summary>
    public HashSet<long> GivenBack { get; } = [];

    public bool MayHaveSuspended { get; private set; }

    public int RestartsOf(DateTime occurrence) => _restarts.Count(one => one.Occurrence == occurrence);

    public Restart BeginRestart(DateTime occurrence)
    {
        _restarts.Add(new(occurrence, world.Loop.Now));
        return _restarts[^1];
    }

    public void BeginSuspend() => MayHaveSuspended = true;

    public void EndSuspend() => _suspended ??= scenario.Now;

    public void BeginResume()
    {
        if (_suspended is { } from)
        {
            _suspensions.Add((from, scenario.Now - TaskScenario.LagMax));
        }

        _suspended = null;
    }

    /// <summary>Call this after each transaction.</summary>
    public void Observe(Cluster cluster)
    {
        var rows = cluster.Store.Read(KeyRange.Below(TaskKeys.Root + TaskScenario.Name));
        var runs = StoredTask.Of(TaskScenario.Name, rows).Record!.Runs;
        foreach (var running in _stored.Where(run => run.Outcome == TaskOutcome.Running))
        {
            CheckEnd(running, Array.Find(runs, run => run.Lease == running.Lease));
        }

        foreach (var run in runs.Where(run => run.Outcome == TaskOutcome.Running))
        {
            if (!_starts.Exists(start => start.Run.Lease == run.Lease))
            {
                CheckStart(run, runs);
                _starts.Add((run, world.Loop.Now));
            }
        }

        _stored = runs;
    }

    /// <summary>Checks a report from a time when all calls have ended, and no request waits.</summary>
    public void Check(TaskReport report)
    {
        foreach (var restart in _restarts.Where(one => one.IsAccepted))
        {
            var hasRun = _starts.Exists(
                start => start.Run.Occurrence == restart.Occurrence && start.Stored >= restart.Began);
            world.Require(hasRun, "task-restart", $"{restart} has never run");
        }

        foreach (var missed in report.Runs.Where(run => run.Outcome == TaskOutcome.Missed))
        {
            var time = missed.Occurrence;
            var isSuspended = _suspensions.Exists(one => one.From < time && time <= one.To);
            world.Require(!isSuspended, "task-suspended", $"the suspended task has {missed}");
        }
    }

    private void CheckStart(TaskRun run, TaskRun[] runs)
    {
        world.Require(_suspended is null, "task-suspended", $"the suspended task has started {run}");
        var restarts = RestartsOf(run.Occurrence);
        if (restarts == 0)
        {
            return;
        }

        // Each start beyond the attempts, and each start after a success, needs a restart of its own.
        var earlier = _starts.FindAll(start => start.Run.Occurrence == run.Occurrence);
        var success = earlier.FindIndex(start =>
            Array.Exists(runs, one => one.Lease == start.Run.Lease && one.Outcome == TaskOutcome.Succeeded));
        var scheduled = success < 0 ? scenario.MaxAttempts : Math.Min(success + 1, scenario.MaxAttempts);
        world.Require(earlier.Count < scheduled + restarts, "task-restart", $"no restart is left for {run}");
    }

    /// <summary>Only a run's own runner may record its result, or give it back.</summary>
    private void CheckEnd(TaskRun running, TaskRun? ended)
    {
        if (ended is null && GivenBack.Contains(running.Lease))
        {
            _starts.RemoveAll(start => start.Run.Lease == running.Lease);
            return;
        }

        var isTrue = ended?.Outcome is TaskOutcome.Running or TaskOutcome.Interrupted
            || (ended is not null && scenario.Ledger.ResultOf(running.Lease) == ended.Outcome);
        world.Require(isTrue, "task-successor", $"another runner has changed {running} to {ended}");
    }
}
