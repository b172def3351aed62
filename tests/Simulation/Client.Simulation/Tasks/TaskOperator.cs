namespace Kv.ClientSimulation;

/// <summary>An administrator who restarts, suspends and resumes the task. Its last step resumes the
/// task.</summary>
internal sealed class TaskOperator(SimClient client, TaskScenario scenario) : Caller(client)
{
    private TaskStore Store => new(Core, TaskScenario.Name);

    protected override async Task StepAsync()
    {
        var task = await Store.ReadAsync(default);
        if (!task.Exists)
        {
            return;
        }

        if (IsLastStep || (task.Record!.Suspension is not null && Chance.Percent(40)))
        {
            scenario.Orders.BeginResume();
            await Store.ResumeAsync(default);
        }
        else if (scenario.Suspends && Chance.Percent(30))
        {
            scenario.Orders.BeginSuspend();
            await Store.SuspendAsync("operator", default);
            scenario.Orders.EndSuspend();
        }
        else if (scenario.Restarts && task.Record.Runs.Length > 0)
        {
            var request = scenario.Orders.BeginRestart(Chance.Pick(task.Record.Runs).Occurrence);
            await Store.RequestAsync(request.Occurrence, default);
            request.IsAccepted = true;
        }
    }

    protected override bool Expects(Failure failure) =>
        base.Expects(failure) || failure.Kind is FailureKind.TaskRefused or FailureKind.OutcomeUnknown;
}
