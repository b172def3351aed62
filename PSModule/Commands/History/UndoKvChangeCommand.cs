using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Reverts changes as one new change, if their keys have the values that the changes
/// left.</summary>
[Cmdlet(VerbsCommon.Undo, "KvChange", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvDifference))]
public sealed class UndoKvChangeCommand : ChangeCommandBase
{
    private readonly List<KvChangeSet> _changes = [];

    /// <summary>A change from Get-KvChange. Several piped changes are undone together.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [AllowNull]
    [NotEmpty]
    public KvChangeSet? InputObject { get; set; }

    /// <summary>Also reverts an undo, a change that reaches beyond the keys that were listed, or all
    /// changes that were listed.</summary>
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
        "Also select the later changes of these keys, or use Restore-KvKey.";

    private protected override void ProcessItem() => _changes.Add(InputObject!);

    private protected override void EndCommand()
    {
        // A rollback that has found nothing must not look like a success.
        if (_changes.Count == 0)
        {
            End(KvValueException.InvalidArgument("No change was piped, so nothing was undone."), null);
        }

        // A forgotten Select-Object must not undo the whole history.
        if (_changes.Count > 1 && _changes.Count == _changes[0].ListedCount?.Value && !Force)
        {
            var message = $"All {_changes.Count} listed changes were piped, so nothing was undone. Select "
                + "some with Select-Object -First or Where-Object. To undo all of them, add -Force.";
            End(KvValueException.InvalidArgument(message), null);
        }

        UseOriginOf([.. _changes]);
        try
        {
            Undo([.. _changes.OrderByDescending(static change => change.Revision)]);
        }
        catch (KvException failure)
        {
            End(failure, _changes[0]);
        }
    }

    private static string Describe(KvChangeSet change) =>
        change.Comment.Length > 0 ? $"{change.Revision} ({change.CommentText})" : $"{change.Revision}";

    private void Undo(List<KvChangeSet> undone)
    {
        if (undone.Find(change => !change.Origin!.HasSameCluster(Used)) is { } foreign)
        {
            throw new KvConnectionException(
                KvErrorId.ClusterMismatch,
                ErrorCategory.InvalidArgument,
                $"The change was made in {foreign.Origin}, so it cannot be undone in {Used}.");
        }

        var (newest, oldest) = (undone[0], undone[undone.Count - 1]);
        var subject = $"revision {Describe(newest)}";
        DefaultComment = $"Undo revision {newest.Revision}";
        if (undone.Count > 1)
        {
            subject = $"{undone.Count} changes, from {subject} back to revision {Describe(oldest)}";
            DefaultComment += $" and {undone.Count - 1} more, back to revision {oldest.Revision}";
        }

        var commands = undone.ConvertAll(static one => new ListedCommand(one.Revision, one.Listed));
        var change = PlanChange(new UndoIntent(commands) { IsForced = Force });
        var target = $"the state before revision {undone.Min(static one => one.FirstRevision)}";
        Apply(new(change, target, change.Differences.Count, PassThru, ShowValue)
        {
            WhenDone = $"Undid {subject}",
            WhenEmpty = $"There is nothing to do: the keys are already as they were before {subject}.",
        });
    }
}
