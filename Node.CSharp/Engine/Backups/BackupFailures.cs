using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Backups;

/// <summary>Logs and counts the failures of one task of the backup.</summary>
internal sealed class BackupFailures(NodeContext node, FaultBarrier barrier)
{
    /// <summary>Pause between log messages about the same problem.</summary>
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private long _warnedAt;

    /// <summary>The last failure; empty if there was none since <see cref="Clear"/>.</summary>
    public string Problem { get; private set; } = "";

    public void Clear() => Problem = "";

    public void Report(Exception problem)
    {
        if (node.Stopping.IsCancellationRequested)
        {
            return;
        }

        // Other exceptions are bugs, which are logged with their stack trace.
        if (problem is BackupStoreException or InvalidDataException or DiskFailureException or DamagedValueException or EtcdException or OperationCanceledException)
        {
            barrier.Count();
        }
        else
        {
            barrier.Report(problem);
        }

        if (Problem != problem.Message || node.Clock.GetElapsedTime(_warnedAt) >= WarningInterval)
        {
            (Problem, _warnedAt) = (problem.Message, node.Clock.GetTimestamp());
            node.Logger.BackupFailed(problem.Message);
        }
    }
}
