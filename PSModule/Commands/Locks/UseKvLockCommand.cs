using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Runs a script while holding a lock, and releases the lock afterwards.</summary>
[Cmdlet(VerbsOther.Use, "KvLock")]
[OutputType(typeof(PSObject))]
public sealed class UseKvLockCommand : LockCommandBase
{
    /// <summary>The script to run. It receives the lock as its first parameter.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [ValidateNotNull]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        KvLock held;
        try
        {
            held = Take(0);
        }
        catch (KvException failure)
        {
            Report(failure, Name);
            return;
        }

        var wasHeld = false;
        try
        {
            ScriptScope.Run(this, ScriptBlock!, held);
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
                    RecommendedAction = "Guard the script's writes with the lock's key (New-KvCompare -Exists), so that they fail if the lock is lost.",
                },
                held);
        }
    }
}
