// A data directory must open again after any crash. A member may refuse to start only if the disk currently fails or
// misreads data.
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

internal static class RestartSafety
{
    /// <summary>Called when a process cannot start.</summary>
    /// <exception cref="Violation">It should have started.</exception>
    public static void OnFailed(SimMember member, Exception error)
    {
        var isExcused = member.Disk.Misreads > 0 || error is DiskFailureException or SnapshotNotWrittenException or OptionsException
            || (error is LogFullException && member.Disk.IsFull);
        member.Disk.Misreads = 0;
        if (!isExcused)
        {
            throw new Violation("start", $"{member.Name} failed to start: {error.Message}");
        }
    }
}
