using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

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

    /// <summary>Removes several keys without confirmation.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the removed keys.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Why the change is made, such as the id of a commit. Get-KvChange shows it.</summary>
    [Parameter]
    [ValidateLength(0, ChangeCommandBase.CommentLengthMax)]
    public string? Comment { get; set; }

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if ((Selection == ByKey && Key is null) || (Selection == ByRange && From is null && To is null))
        {
            End(NothingNamed(), null);
        }

        foreach (var range in Ranges())
        {
            Try(range.Target, () => Remove(range));
        }
    }

    private void Remove(KeyRange range)
    {
        if (range.IsSingle)
        {
            RemoveSingle(range);
        }
        else if (range.Filter is null)
        {
            RemoveInterval(range);
        }
        else
        {
            RemoveMatching(range);
        }
    }

    private void RemoveSingle(KeyRange range)
    {
        if (ShouldProcess(range.Description, "Remove") && Delete(range.Start, null) == 0)
        {
            throw KeyAdvice.NotFound(range.Start, IsPiped(nameof(Key)));
        }
    }

    private void RemoveInterval(KeyRange range)
    {
        RequireFolder(range);
        var counting = range.ToRequest() with { CountOnly = true };
        var count = Send((client, call) => client.RangeAsync(counting, call)).Count;
        if (count > 0 && MayRemoveMany(range, count))
        {
            Delete(range.Start, range.End);
        }
    }

    private void RemoveMatching(KeyRange range)
    {
        var request = new RangeRequest { Key = range.Start, RangeEnd = range.End, KeysOnly = !PassThru };
        var rows = Rows(request).Where(row => range.Matches(row.Key)).ToList();
        if (rows.Count == 0 || !MayRemoveMany(range, rows.Count))
        {
            return;
        }

        var change = new KeyChange(rows.ConvertAll(static row => new Difference(row, null)))
        {
            IsUnconditional = true,
        };
        Send((client, call) => client.NewWriter(maySplit: true).WriteAsync(change, call));
        if (PassThru)
        {
            rows.ForEach(row => WriteObject(new KvKey(row, ValueForm.Text)));
        }
    }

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

    private long Delete(byte[] key, byte[]? end)
    {
        var request = new DeleteRangeRequest { Key = key, RangeEnd = end, PrevKv = PassThru };
        var response = Send((client, call) => client.DeleteRangeAsync(request, call));
        foreach (var row in response.PrevKvs)
        {
            WriteObject(new KvKey(row, ValueForm.Text));
        }

        return response.Deleted;
    }

    private static KvRequestException NothingNamed() =>
        new(ErrorCategory.InvalidArgument, "No key was specified. To remove all keys, use Remove-KvKey *.")
        {
            EndsCommand = true,
        };
}
