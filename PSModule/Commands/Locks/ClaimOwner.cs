using System;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Threading.Tasks;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Releases a lock or a leadership that a thread job or a parallel iteration leaves behind, unless
/// the job has succeeded and may have returned it. The process would otherwise renew it forever.</summary>
internal static class ClaimOwner
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Call this on the thread of the command that acquired the claim, before the command writes
    /// its output.</summary>
    public static void Monitor(Claim claim)
    {
        if (claim.Keeper is { } keeper)
        {
            _ = MonitorAsync(new WeakReference(claim), keeper, Runspace.DefaultRunspace, Invocation.Current);
        }
    }

    private static async Task MonitorAsync(
        WeakReference claim, LeaseKeeper keeper, Runspace runspace, Invocation job)
    {
        var mayBeReturned = job.WatchOutput();
        // ForEach-Object -Parallel reuses its runspaces. In others, a later command may release the claim.
        var isIteration = runspace.Name.StartsWith("PSTask:", StringComparison.Ordinal) && !job.IsNested;
        while (!keeper.HasEnded && !HasEnded())
        {
            await Task.Delay(CheckInterval).ConfigureAwait(false);
        }

        // This method ends here, because its references to the job would keep the claim reachable.
        if (!keeper.HasEnded)
        {
            _ = job.State == PSInvocationState.Completed && mayBeReturned()
                ? AbandonWhenUnreachableAsync(claim, keeper)
                : keeper.ReleaseAsync(TimeSpan.Zero);
        }

        bool HasEnded() =>
            job.State is not (PSInvocationState.Running or PSInvocationState.Stopping)
            && (isIteration
                || runspace.RunspaceStateInfo.State is not (RunspaceState.Opened or RunspaceState.Closing));
    }

    private static async Task AbandonWhenUnreachableAsync(WeakReference claim, LeaseKeeper keeper)
    {
        while (claim.IsAlive)
        {
            await Task.Delay(CheckInterval).ConfigureAwait(false);
            if (keeper.HasEnded)
            {
                return;
            }
        }

        await keeper.ReleaseAsync(TimeSpan.Zero).ConfigureAwait(false);
    }
}
