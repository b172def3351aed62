namespace Kv.ClientSimulation;

/// <summary>Repeats an operation during the faults. Afterwards, the operation must succeed at the first
/// try.</summary>
internal abstract class Caller(SimClient client) : Actor(client)
{
    private bool _isDone;

    public override bool IsDone => _isDone;

    /// <summary>Whether the faults have ended, and all calls that they affected have timed out.</summary>
    protected bool IsLastStep { get; private set; }

    public override async Task RunAsync()
    {
        while (World.HasFaults)
        {
            await SleepAsync(20, 1_500);
            await TryAsync(StepAsync);
        }

        while (World.Loop.Now < World.CalmTime)
        {
            await SleepAsync(1_000, 4_000);
        }

        IsLastStep = true;
        try
        {
            await StepAsync();
            _isDone = true;
        }
        catch (ClientException problem) when (!Client.MustReconnect)
        {
            World.Loop.Fail("progress", $"{this} has failed without faults: {problem.Message}");
        }
    }

    protected abstract Task StepAsync();
}
