namespace Kv.ClientSimulation;

/// <summary>A process that calls the task regularly, and may be killed at any moment. Its own time of day is
/// decades behind the cluster's.</summary>
internal sealed class TaskProcess(SimClient client, TaskScenario scenario) : Caller(client)
{
    private readonly Timetable _timetable = client.World.Chance.Pick(scenario.Timetables);

    public bool IsDead { get; private set; }

    public void Kill()
    {
        World.Loop.Trace?.Invoke($"{Client.Name} is killed");
        IsDead = true;
        Client.Runtime.Pause(TimeSpan.FromDays(1));
    }

    /// <param name="isQuick">Whether the script starts for certain, and ends at once.</param>
    public async Task CallAsync(bool isQuick)
    {
        var timetable = scenario.Rescheduled ?? _timetable;
        var attempts = scenario.MaxAttempts + (scenario.Bug == TaskBug.MakesAnExtraAttempt ? 1 : 0);
        var schedule = scenario.Bug == TaskBug.IgnoresTheTimeZone
            ? new(timetable.Cron, TaskSchedule.DefaultZone)
            : timetable.Schedule;
        var asked = new TaskCall(TaskScenario.Name, schedule, attempts, new() { Machine = Client.Name })
        {
            StartWithin = scenario.StartWithin,
            TimeLimit = scenario.TimeLimit,
        };
        var began = scenario.Ledger.NoteCall(timetable);
        if ((await TaskStart.TryAsync(Core, asked, Chance.Between(2, 5), default)).Turn is not { } turn)
        {
            return;
        }

        Execution? execution = null;
        try
        {
            await turn.RunAsync(Start, default);
        }
        catch (Exception problem) when (problem is ScriptException || problem.Is(FailureKind.TaskFailed))
        {
            // The call has recorded the failure, and passes it on.
        }

        execution?.IsReported = true;

        Task Start(CancellationToken ended)
        {
            if (!isQuick && Chance.Percent(scenario.BrokenPercent))
            {
                scenario.Orders.GivenBack.Add(turn.Run.Lease);
                throw new TaskNotStartedException("the script is missing");
            }

            execution = scenario.Ledger.Begin(this, turn, began);
            return WorkAsync(execution, turn, isQuick ? 1 : Chance.Pick([200, 200, 6_000]), ended);
        }
    }

    protected override Task StepAsync() => CallAsync(isQuick: false);

    protected override bool Expects(Failure failure) => base.Expects(failure)
        || failure is { Kind: FailureKind.LockLost }
            or { Kind: FailureKind.TaskRefused, Code: RpcCode.Unavailable };

    private async Task WorkAsync(Execution execution, TaskTurn turn, int longest, CancellationToken ended)
    {
        await Client.Runtime.Delay(Chance.Milliseconds(1, longest), ended)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (turn.Claim.HasEnded)
        {
            // A script that stops slowly makes its runner report while the next run is in progress.
            await SleepAsync(1, Chance.Pick([10, 3_000]));
            throw new OperationCanceledException(ended);
        }

        execution.Result = turn.IsOverTime || Chance.Percent(30) ? TaskOutcome.Failed : TaskOutcome.Succeeded;
        if (execution.Result == TaskOutcome.Failed && scenario.Bug != TaskBug.IgnoresTheExitCode)
        {
            throw new ScriptException();
        }
    }

    private sealed class ScriptException() : Exception("the script has failed");
}
