namespace Kv.ClientSimulation;

/// <summary>An activity of a client.</summary>
internal abstract class Actor(SimClient client)
{
    /// <summary>Whether the actor has done all that it must do once the faults have ended.</summary>
    public abstract bool IsDone { get; }

    public SimClient Client => client;

    protected World World => client.World;

    protected Chance Chance => client.World.Chance;

    protected ClusterClient Core => client.Core;

    public abstract Task RunAsync();

    public override string ToString() => $"the {GetType().Name} of {client.Name}";

    protected Task SleepAsync(int millisecondsMin, int millisecondsMax) =>
        client.Runtime.Delay(Chance.Milliseconds(millisecondsMin, millisecondsMax), default);

    /// <summary>Returns whether the faults of this run can cause an error.</summary>
    protected virtual bool Expects(Failure failure) => client.Expects(failure);

    /// <summary>Runs a step that may fail, and returns whether it has succeeded.</summary>
    protected async Task<bool> TryAsync(Func<Task> step)
    {
        var running = step();
        // Exceptions take most of a run's time, so this avoids throwing one again.
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (running.IsCompletedSuccessfully)
        {
            return true;
        }

        var problem = running.Exception?.InnerException;
        World.Loop.Trace?.Invoke($"{this} got {problem?.AsFailure()?.Kind}: {problem?.Message}");
        if (problem?.AsFailure() is not { } failure)
        {
            World.Loop.Fail("no-crash", $"{this} got {problem?.ToString() ?? "a cancellation"}");
        }
        else if (!Expects(failure))
        {
            World.Loop.Fail("documented-error", $"{this} got {failure.Kind}: {failure.Message}");
        }

        return false;
    }
}
