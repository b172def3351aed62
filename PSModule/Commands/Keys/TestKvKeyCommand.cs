using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Tests whether keys exist.</summary>
[Cmdlet(VerbsDiagnostic.Test, "KvKey", DefaultParameterSetName = ByKey)]
[OutputType(typeof(bool))]
public sealed class TestKvKeyCommand : KeySelectionCommandBase
{
    /// <summary>Tests at this revision.</summary>
    [Parameter]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>Reads from the contacted member without asking the leader. The result may be stale.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Serializable { get; set; }

    private protected override void ProcessItem() =>
        ForEach(Ranges(), range => WriteObject(Exists(ExpandPiped(range, Revision, Serializable))));

    /// <summary>A test without a result would count as false.</summary>
    private protected override bool EndsScript(KvException failure) => true;

    private bool Exists(KeyRange range)
    {
        var request = range.ToRequest() with
        {
            Revision = Revision,
            Serializable = Serializable,
            KeysOnly = true,
        };
        return this.Rows(request, range.Filter is null ? 1 : 0).Any(row => range.Matches(row.Key));
    }
}
