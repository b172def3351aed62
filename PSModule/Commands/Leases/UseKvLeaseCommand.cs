using System;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Runs a script with a lease, renews the lease while the script runs, and revokes it afterwards.</summary>
[Cmdlet(VerbsOther.Use, "KvLease", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(PSObject))]
public sealed class UseKvLeaseCommand : KvConnectedCommandBase
{
    /// <summary>How long the lease remains if the session ends unexpectedly, as a time span, text like 5m, or seconds.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SecondsTransformation]
    [TimeToLive]
    public TimeSpan TimeToLive { get; set; }

    /// <summary>The script to run. It receives the lease as its first parameter.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [AllowNull]
    [NotEmpty]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>On by default: stops the script and its programs as soon as the lease is lost. With
    /// -StopOnLoss:$false, the script keeps running, and you get a warning.</summary>
    [Parameter]
    public SwitchParameter StopOnLoss { get; set; } = true;

    private protected override void ProcessItem()
    {
        if (!ShouldProcess($"lease of {TimeToLive}", "Grant, and run the script block"))
        {
            return;
        }

        LeaseKeeper keeper;
        try
        {
            if (StopOnLoss)
            {
                LeasedScript.RequireStoppable();
            }

            keeper = Send(
                (client, call) =>
                    LeaseKeeper.GrantAsync(client.Core, Durations.WholeSeconds(TimeToLive), call));
        }
        catch (KvException failure)
        {
            Report(failure, null);
            return;
        }

        var lease = WithOrigin(new KvLease(keeper.Lease));
        var wasKept = false;
        try
        {
            new LeasedScript(this, () => keeper.HasEnded, CheckAsync)
                .Run(ScriptBlock!, lease, StopOnLoss, $"The lease {lease}");
            wasKept = !keeper.HasEnded && Send((_, call) => keeper.ConfirmAsync(call));
        }
        finally
        {
            keeper.Release(WriteVerbose, Stop);
        }

        if (!wasKept)
        {
            var message = $"The lease {lease} ended while the script was running, and its keys were deleted.";
            Report(KvConnectionException.LeaseLost(message), lease);
        }

        // For a warning, the next renewal is early enough.
        Task CheckAsync() =>
            StopOnLoss ? keeper.ConfirmAsync(new KvCall(Used.OperationTimeout, Stop)) : Task.CompletedTask;
    }
}
