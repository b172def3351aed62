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

    protected override async Task StepAsync()
    {
        var attempts = scenario.MaxAttempts + (scenario.Bug == TaskBug.MakesAnExtraAttempt ? 1 : 0);
        var schedule = scenario.Bug == TaskBug.IgnoresTheTimeZone
            ? new(_timetable.Cron, TaskSchedule.DefaultZone)
            : _timetable.Schedule;
        var asked = new TaskCall(TaskScenario.Name, schedule, attempts, new() { Machine = Client.Name });
        if ((await TaskStart.TryAsync(Core, asked, Chance.Between(2, 5), default)).Turn is not { } turn)
        {
            return;
        }

        Execution? execution = null;
        try
        {
            await turn.RunAsync(
                lost => WorkAsync(execution = scenario.Ledger.Begin(this, turn), lost), default);
        }
        catch (ScriptException)
        {
            // The call has recorded the failure, and passes it on.
        }

        execution!.IsReported = true;
    }

    protected override bool Expects(Failure failure) => base.Expects(failure)
        || failure is { Kind: FailureKind.LockLost }
            or { Kind: FailureKind.TaskRefused, Code: RpcCode.Unavailable };

    private async Task WorkAsync(Execution execution, CancellationToken lost)
    {
        await Client.Runtime.Delay(Chance.Milliseconds(1, Chance.Pick([200, 200, 6_000])), lost);
        execution.Result = Chance.Percent(30) ? TaskOutcome.Failed : TaskOutcome.Succeeded;
        if (execution.Result == TaskOutcome.Failed && scenario.Bug != TaskBug.IgnoresTheExitCode)
        {
            throw new ScriptException();
        }
    }

    private sealed class ScriptException() : Exception("the script has failed");
}
