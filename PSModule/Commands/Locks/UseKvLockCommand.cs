using System.Management.Automation;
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
    [Alias("S")]
    [ValidateNotNull]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>Stops the script and its programs as soon as the lock is lost. Its finally blocks
    /// run.</summary>
    [Parameter]
    public SwitchParameter StopOnLoss { get; set; }

    private protected override bool IsPrecondition => StopOnLoss;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (!ShouldProcess($"lock '{Name}'", "Take, and run the script block"))
        {
            return;
        }

        KvLock? held = null;
        Require(Name, () =>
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
            var (claim, timeout) = (held.Claim, Used.OperationTimeout);
            new LeasedScript(this, () => claim.HasEnded, () => claim.IsHeldAsync(new KvCall(timeout, Stop)))
                .Run(ScriptBlock!, held, StopOnLoss, $"The lock '{Name}'");
            wasHeld = Send((_, call) => held.Claim.IsHeldAsync(call));
        }
        finally
        {
            held.Claim.Release(WriteVerbose, Stop);
        }

        if (!wasHeld)
        {
            Report(
                new KvConnectionException(
                    KvErrorId.LeaseLost, ErrorCategory.ResourceUnavailable, $"The lock '{Name}' was lost while the script was running.")
                {
                    EndsCommand = StopOnLoss && !ToleratesErrors,
                    RecommendedAction = "Guard the script's writes with the lock's key (New-KvCompare -Exists), so that they fail if the lock is lost.",
                },
                held);
        }
    }
}
