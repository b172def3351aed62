using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Runs a script while holding a lock, and releases the lock afterwards.</summary>
[Cmdlet(VerbsOther.Use, "KvLock", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(PSObject))]
public sealed class UseKvLockCommand : LockCommandBase
{
    /// <summary>The script to run. It receives the lock as its first parameter.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [AllowNull]
    [NotEmpty]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>On by default: stops the script and its programs as soon as the lock is lost. With
    /// -StopOnLoss:$false, the script keeps running, but still cannot write keys.</summary>
    [Parameter]
    public SwitchParameter StopOnLoss { get; set; } = true;

    private protected override void ProcessItem()
    {
        CheckArguments();
        if (!ShouldProcess($"lock '{Name}'", "Take, and run the script block"))
        {
            return;
        }

        KvLock? held = null;
        Try(Name, () =>
        {
            if (StopOnLoss)
            {
                LeasedScript.RequireStoppable();
            }

            held = WithOrigin(Take(0));
        });
        if (held is null)
        {
            return;
        }

        var wasHeld = false;
        try
        {
            wasHeld = RunGuarded(held);
        }
        finally
        {
            held.Claim.Release(WriteVerbose, Stop);
        }

        if (!wasHeld)
        {
            var message = $"The lock '{Name}' was lost while the script was running.";
            Report(KvConnectionException.LeaseLost(message), held);
        }
    }

    /// <summary>Runs the script, and returns whether the lock is still held.</summary>
    private bool RunGuarded(KvLock held)
    {
        var (claim, holder) = (held.Claim, Used);
        var script = new LeasedScript(
            this, () => claim.HasEnded, () => claim.IsHeldAsync(new KvCall(holder.OperationTimeout, Stop)));
        using var guard = new LockGuard(claim, holder.HasSameCluster, script.HandleLoss);
        try
        {
            script.Run(ScriptBlock!, held, StopOnLoss, $"The lock '{Name}'");
        }
        finally
        {
            // A later command of the pipeline may have queued writes that carry the guard.
            Session.FlushWrites();
        }

        return Send((_, call) => claim.IsHeldAsync(call));
    }
}
