using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Removes keys. Removing several keys at once asks for confirmation, like a cmdlet of high
/// impact.</summary>
[Cmdlet(VerbsCommon.Remove, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = ByKey)]
[OutputType(typeof(KvKey))]
public sealed class RemoveKvKeyCommand : KeySelectionCommandBase, ICommented
{
    private bool _yesToAll;
    private bool _noToAll;
    private PipedWrites? _queue;
    private KvConnection? _queuedFor;

    /// <summary>Removes several keys without confirmation.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the removed keys.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Why the change is made, such as the id of a commit. Get-KvChange shows it.</summary>
    [Parameter]
    [CommentText]
    public string? Comment { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem()
    {
        if ((SelectingSet == ByKey && Key is null) || (SelectingSet == ByRange && From is null && To is null))
        {
            End(NothingNamed(), null);
        }

        var ranges = Ranges();
        if (SelectingSet == ByRow)
        {
            ranges = [.. ranges.Where((_, at) => !LeavesOut(InputObject![at]))];
        }
        else if (LeavesOut(PipedItem))
        {
            return;
        }

        foreach (var range in ranges)
        {
            // A watch may pause for a long time after a key, and a failure would wait for the next key.
            if (range.IsSingle && MyInvocation.ExpectingInput && !PassThru && PipedItem is not KvChange)
            {
                Enqueue(range);
            }
            else
            {
                _queue?.Complete();
                Try(range.Target, () => Emit(range.IsSingle ? RemoveSingle(range) : RemoveMany(range)));
            }
        }
    }

    private protected override void EndCommand() => _queue?.Complete();

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _queue?.Dispose();
        }

        base.Dispose(disposing);
    }

    private static KvNotFoundException Absent(byte[] key, bool isPiped)
    {
        var absent = KeyAdvice.NotFound(key, isPiped);
        absent.IsExpected = true;
        return absent;
    }

    /// <summary>Piped keys share transactions, because a request for each would take a sync of the
    /// disk.</summary>
    private void Enqueue(KeyRange range)
    {
        if (!ShouldProcess(range.Description, "Remove"))
        {
            return;
        }

        if (_queue is null || _queuedFor != Used)
        {
            _queue?.Complete();
            _queue?.Dispose();
            var (call, isPiped) = (NewCall(GivenTimeout ?? Used.OperationTimeout), IsPiped(nameof(Key)));
            var (stops, stopsIfAbsent) = (!ToleratesErrors, StopsAtExpectedErrors);
            var queue = new WriteQueue(
                Used.Client,
                call,
                WriteQueue.RowsDefault,
                TimeSpan.Zero,
                failure => failure.ErrorId == KvErrorId.KeyNotFound ? stopsIfAbsent : stops);
            _queuedFor = Used;
            _queue = new(this, Session, queue, (failure, key) => Report(
                failure.ErrorId == KvErrorId.KeyNotFound ? Absent(key, isPiped) : failure,
                KvText.Decode(key)));
        }

        _queue.Add(new(range.Start, []) { IsRemoval = true });
    }

    private KeyValue[] RemoveSingle(KeyRange range)
    {
        if (!ShouldProcess(range.Description, "Remove"))
        {
            return [];
        }

        var request = new DeleteRangeRequest { Key = range.Start, PrevKv = PassThru };
        var response = Send((client, call) => client.DeleteRangeAsync(request, call));
        return response.Deleted > 0 ? response.PrevKvs : throw Absent(range.Start, IsPiped(nameof(Key)));
    }

    private KeyValue[] RemoveMany(KeyRange range)
    {
        this.RequireFolder(range);
        var intent = new RemoveIntent(range.ToRequest())
        {
            Filter = range.Filter is null ? null : range.Matches,
            ReturnsKeys = PassThru,
        };
        var writer = Used.Client.NewWriter(maySplit: true);
        var removal = Send((_, call) => writer.PlanRemovalAsync(intent, call));
        return removal.Count > 0 && MayRemoveMany(range, removal.Count)
            ? Send((_, call) => writer.RemoveAsync(removal, call)).PrevKvs
            : [];
    }

    private void Emit(KeyValue[] removed) =>
        Array.ForEach(removed, row => WriteObject(new KvKey(row, ValueForm.Text)));

    /// <summary>ShouldProcess has medium impact, as is right for single keys. This adds the confirmation of a high impact, if the
    /// user's preferences require it.</summary>
    private bool MayRemoveMany(KeyRange range, long count)
    {
        var target = FormattableString.Invariant($"{range.Description} ({count} {(count == 1 ? "key" : "keys")})");
        if (!ShouldProcess(target, "Remove"))
        {
            return false;
        }

        var isAnswered = Force || MyInvocation.BoundParameters.ContainsKey("Confirm")
            || SessionState.PSVariable.GetValue("ConfirmPreference") is not ConfirmImpact.High;
        return isAnswered || ShouldContinue(
            Printable.Text($"Remove {target} in {Used}?"), "Remove many keys", ref _yesToAll, ref _noToAll);
    }

    private static KvRequestException NothingNamed() =>
        new(ErrorCategory.InvalidArgument, "No key was specified. To remove all keys, use Remove-KvKey *.")
        {
            EndsCommand = true,
        };
}
