using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Shows all stored changes to keys, oldest first.</summary>
[Cmdlet(VerbsCommon.Get, "KvKeyHistory")]
[OutputType(typeof(KvChange))]
public sealed class GetKvKeyHistoryCommand : KvConnectedCommandBase
{
    /// <summary>The exact names of the keys, which may be deleted ones.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("LiteralKey")]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string[] Key { get; set; } = [];

    /// <summary>Returns values as byte arrays.</summary>
    [Parameter]
    public SwitchParameter AsByteStream { get; set; }

    /// <summary>Parses values as JSON and returns the objects.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => ForEach(Key, key =>
    {
        var form = AsJson ? ValueForm.Json : AsByteStream ? ValueForm.Bytes : ValueForm.Text;
        var history =
            Send((client, call) => ChangeList.ReadHistoryAsync(client.Core, KvText.Encode(key), call));
        if (history.Count == 0 && Selection.Parse(key).Form != SelectionForm.Name && !IsPiped(nameof(Key)))
        {
            throw KvValueException.InvalidArgument(
                $"No key is named '{key}'. For the history of several keys, use Get-KvChange.");
        }

        foreach (var record in history)
        {
            try
            {
                var shown =
                    new PSObject(WithOrigin(new KvChange(record.Events[0], form) { Record = record }));
                shown.TypeNames.Insert(0, "Kv.PowerShell.Model.KvChange#History");
                WriteObject(shown);
            }
            catch (KvValueException failure)
            {
                Report(failure, key);
            }
        }
    });
}
