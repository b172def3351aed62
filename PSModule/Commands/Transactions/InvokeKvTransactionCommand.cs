using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Runs several operations atomically at one revision, depending on conditions.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "KvTransaction", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low,
    DefaultParameterSetName = "Parts")]
[OutputType(typeof(KvTransactionResult))]
public sealed class InvokeKvTransactionCommand : KvConnectedCommandBase, ICommented
{
    private readonly List<KvOperation> _then = [];

    /// <summary>The comparisons, from New-KvCompare. Without this parameter, the operations of -Then always
    /// run. An empty list is an error.</summary>
    [Parameter(ParameterSetName = "Parts")]
    [NotUnset]
    public KvCompare[] If { get; set; } = [];

    /// <summary>The operations to run if all comparisons are true, from New-KvOperation.</summary>
    [Parameter(Position = 0, ParameterSetName = "Parts", ValueFromPipeline = true)]
    [NotUnset]
    public KvOperation[] Then { get; set; } = [];

    /// <summary>The operations to run otherwise.</summary>
    [Parameter(ParameterSetName = "Parts")]
    [NotUnset]
    public KvOperation[] Else { get; set; } = [];

    /// <summary>The transaction in the format of etcdctl txn: the comparisons, an empty line, the operations to run if they are
    /// true, an empty line, and the operations to run otherwise.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Text", ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Text { get; set; } = string.Empty;

    /// <summary>Returns values as byte arrays.</summary>
    [Parameter]
    public SwitchParameter AsByteStream { get; set; }

    /// <summary>Parses values as JSON and returns the objects.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    /// <summary>Why the change is made, such as the id of a commit. Get-KvChange shows it.</summary>
    [Parameter]
    [CommentText]
    public string? Comment { get; set; }

    private ValueForm Form => AsJson ? ValueForm.Json : AsByteStream ? ValueForm.Bytes : ValueForm.Text;

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem()
    {
        if (ParameterSetName == "Parts")
        {
            _then.AddRange(Then);
            return;
        }

        Try(Text, () =>
        {
            var parts = TransactionText.Parse(Text);
            Invoke(parts.If, parts.Then, parts.Else);
        });
    }

    private protected override void EndCommand()
    {
        if (ParameterSetName != "Parts")
        {
            return;
        }

        if (If.Length == 0 && MyInvocation.BoundParameters.ContainsKey(nameof(If)))
        {
            End(
                KvValueException.InvalidArgument(
                    "-If has no comparison, so nothing was changed. To require that a key does not exist, "
                    + "use New-KvCompare -Absent. To run the operations without a condition, omit -If."),
                null);
        }

        Try(null, () => Invoke(If, [.. _then], Else));
    }

    private static string Description(KvCompare[] guards, KvOperation[] then, KvOperation[] otherwise) =>
        (guards.Length == 0 ? string.Empty : $"If {string.Join(" and ", (object[])guards)}: ")
        + string.Join(", ", (object[])then)
        + (otherwise.Length == 0 ? string.Empty : $"; else {string.Join(", ", (object[])otherwise)}");

    private void Invoke(KvCompare[] guards, KvOperation[] then, KvOperation[] otherwise)
    {
        if (AsJson && AsByteStream)
        {
            throw KvValueException.Conflict("-AsJson and -AsByteStream cannot be used together.");
        }

        UseOriginOf([then, otherwise]);
        foreach (var removal in then.Concat(otherwise).Where(static o => o.Type == KvOperationType.Remove))
        {
            this.RequireFolder(removal.Range);
        }

        var isWriting = then.Concat(otherwise).Any(static o => o.Type != KvOperationType.Get);
        if (isWriting && !ShouldProcess(Used.ToString(), Description(guards, then, otherwise)))
        {
            return;
        }

        List<KeyWrite> writes = [.. then.Concat(otherwise).Select(static o => o.Write).OfType<KeyWrite>()];
        Queue<PutRequest> puts =
            new(Send((client, call) => KeyWrite.PrepareAsync(client.Core, writes, call)));
        var request = new TxnRequest
        {
            Compare = [.. guards.Select(static g => g.Message)],
            Success = [.. then.Select(o => o.ToMessage(puts))],
            Failure = [.. otherwise.Select(o => o.ToMessage(puts))],
        };
        var answer = Send((client, call) => client.TxnAsync(request, call));
        var done = answer.Succeeded ? then : otherwise;
        WriteObject(new KvTransactionResult(
            answer.Succeeded,
            answer.Header.Revision,
            [.. done.Select((o, i) => new KvOperationResult(o, answer.Responses.ElementAtOrDefault(i) ?? new ResponseOp(), Form))]));
    }
}
