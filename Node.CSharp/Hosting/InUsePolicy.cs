using Kv.Common.Platform;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;

namespace Kv.Node.Hosting;

/// <summary>Handles a <see cref="FileInUse"/>: a starting node waits until it is closed, and a running node never waits.</summary>
internal sealed class InUsePolicy(ILogger logger, CancellationToken stop)
{
    private const long WarningMilliseconds = 60_000;

    private long _nextWarning;
    private volatile bool _isStarting = true;

    public void EndStart() => _isStarting = false;

    /// <summary>Logs the failure, at most once a minute, and returns true if the operation should be repeated.</summary>
    public bool Retries(DiskFailureException failure)
    {
        if (Environment.TickCount64 >= Volatile.Read(ref _nextWarning))
        {
            Volatile.Write(ref _nextWarning, Environment.TickCount64 + WarningMilliseconds);
            logger.FileInUse(failure.Message);
        }

        if (!_isStarting)
        {
            return false;
        }

        stop.ThrowIfCancellationRequested();
        Thread.Sleep(FileInUse.RetryInterval);
        return true;
    }
}
