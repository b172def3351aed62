using System;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Releases a lock or a leadership that a thread job or a parallel iteration leaves behind. The
/// process would otherwise renew it forever.</summary>
internal static class ClaimOwner
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CollectIntervalMax = TimeSpan.FromMinutes(1);

    /// <summary>Call this on the thread of the command that acquired the claim.</summary>
    public static void Monitor(Claim claim)
    {
        if (claim.Keeper is { } keeper)
        {
            _ = MonitorAsync(claim, keeper, Runspace.DefaultRunspace, Engine.RunningPipeline);
        }
    }

    private static async Task MonitorAsync(
        Claim claim, LeaseKeeper keeper, Runspace runspace, object pipeline)
    {
        // ForEach-Object -Parallel reuses its runspaces. In others, a later command may release the claim.
        var isIteration = runspace.Name.StartsWith("PSTask:", StringComparison.Ordinal)
            && Engine.Get(pipeline, "IsNested") is false;
        var variables = Engine.Globals(runspace);
        while (IsRunning(pipeline)
            || (!isIteration && runspace.RunspaceStateInfo.State is RunspaceState.Opened or RunspaceState.Closing))
        {
            await Task.Delay(CheckInterval).ConfigureAwait(false);
            if (keeper.IsLost)
            {
                return;
            }
        }

        if (!isIteration)
        {
            // A job object keeps the variables of its closed runspace alive.
            foreach (var variable in variables.Values.Where(static one => one.GetType() == typeof(PSVariable)))
            {
                if (variable.Options == ScopedItemOptions.None
                    && KvValue.Plain(variable.Value) is KvLock or KvCandidacy)
                {
                    variable.Attributes.Clear();
                    variable.Value = null;
                }
            }
        }

        // A job that succeeded may have returned the claim to its caller.
        _ = Engine.StateOf(pipeline) == PSInvocationState.Completed
            ? AbandonWhenUnusedAsync(new WeakReference(claim), keeper)
            : keeper.AbandonAsync();
    }

    private static bool IsRunning(object pipeline) =>
        Engine.StateOf(pipeline) is PSInvocationState.Running or PSInvocationState.Stopping;

    private static async Task AbandonWhenUnusedAsync(WeakReference claim, LeaseKeeper keeper)
    {
        for (var pause = CheckInterval; claim.IsAlive; pause = pause < CollectIntervalMax ? pause + pause : pause)
        {
            var collections = GC.CollectionCount(GC.MaxGeneration);
            await Task.Delay(pause).ConfigureAwait(false);
            if (keeper.IsLost)
            {
                return;
            }

            // A script that only waits causes no collection.
            if (collections == GC.CollectionCount(GC.MaxGeneration))
            {
                GC.Collect();
            }
        }

        await keeper.AbandonAsync().ConfigureAwait(false);
    }
}
