using Kv.Client.Core.Host;

namespace Kv.Client.Transport;

internal static class Background
{
    /// <summary>Starts work that may block, without the thread pool.</summary>
    public static Task RunOnThread(Action work)
    {
        using var flow = ExecutionContext.SuppressFlow();
        return Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Observed();
    }
}
