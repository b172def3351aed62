namespace Kv.Client;

/// <summary>Work that runs on one instance of an application at each scheduled time.</summary>
public interface IKvScheduledTask
{
    /// <summary>Runs one occurrence. An exception makes the run fail.</summary>
    /// <param name="run">The scheduled time, and the condition for fencing writes.</param>
    /// <param name="stop">Canceled when the task's lock is lost or the application stops.</param>
    Task RunAsync(KvTaskRun run, CancellationToken stop);
}
