using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Reverts one change as a new change, if none of its keys has changed since.</summary>
[Cmdlet(VerbsCommon.Undo, "KvChange", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvDifference))]
public sealed class UndoKvChangeCommand : ChangeCommandBase
{
    private KvChangeSet? _change;

    /// <summary>One change from Get-KvChange.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [AllowNull]
    [NotEmpty]
    public KvChangeSet? InputObject { get; set; }

    /// <summary>Also reverts an undo, or a change that reaches beyond the keys that were listed.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the added, changed and removed keys. -WhatIf always does.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Also shows the plain values that look like passwords. Secrets are never shown.</summary>
    [Parameter]
    public SwitchParameter ShowValue { get; set; }

    private protected override bool AwaitsConnection => true;

    private protected override string ConflictAdvice =>
        "To go back further than the newest change, use Restore-KvKey -Revision.";

    /// <summary>Only collects, so that a forgotten Select-Object does not undo the whole history.</summary>
    private protected override void ProcessItem()
    {
        if (_change is not null)
        {
            const string Message = "Several changes were piped, so nothing was undone. Select one with "
                + "Select-Object -First 1. To go back further, use Restore-KvKey.";
            End(KvValueException.InvalidArgument(Message), InputObject);
        }

        _change = InputObject;
    }

    private protected override void EndCommand()
    {
        // A rollback that has found nothing must not look like a success.
        if (_change is not { } undone)
        {
            End(KvValueException.InvalidArgument("No change was piped, so nothing was undone."), null);
            return;
        }

        UseOriginOf([undone]);
        try
        {
            Undo(undone);
        }
        catch (KvException failure)
        {
            End(failure, undone);
        }
    }

    private void Undo(KvChangeSet undone)
    {
        if (!undone.Origin!.HasSameCluster(Used))
        {
            throw new KvConnectionException(
                KvErrorId.ClusterMismatch,
                ErrorCategory.InvalidArgument,
                $"The change was made in {undone.Origin}, so it cannot be undone in {Used}.");
        }

        DefaultComment = $"Undo revision {undone.Revision}";
        var change = PlanChange(new UndoIntent(undone.Revision, undone.Listed) { IsForced = Force });
        var target = $"the state before revision {undone.FirstRevision}";
        Apply(new(change, target, change.Differences.Count, PassThru, ShowValue));
    }
}
