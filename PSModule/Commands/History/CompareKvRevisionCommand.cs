using System.Collections.Generic;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Compares the keys at two revisions. Reads both in parallel, sorted by key and page by page, so that memory stays
/// bounded.</summary>
[Cmdlet(VerbsData.Compare, "KvRevision")]
[OutputType(typeof(KvDifference))]
public sealed class CompareKvRevisionCommand : KvConnectedCommandBase
{
    /// <summary>The first revision.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("ModRevision")]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>The second revision. By default, the current one.</summary>
    [Parameter(Position = 1)]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long ToRevision { get; set; }

    /// <summary>Compares only keys with this prefix.</summary>
    [Parameter]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Prefix { get; set; } = "*";

    /// <summary>Returns values as byte arrays.</summary>
    [Parameter]
    public SwitchParameter AsByteStream { get; set; }

    /// <summary>Also shows the plain values that look like passwords. Secrets are never shown.</summary>
    [Parameter]
    public SwitchParameter ShowValue { get; set; }

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => Try(Revision, Compare);

    private void Compare()
    {
        var form = AsByteStream ? ValueForm.Bytes : ValueForm.Text;
        var pairs = Difference.Pairs(Rows(Revision), Rows(ToRevision));
        foreach (var (before, after) in pairs.Where(static one => one.ChangesContent))
        {
            WriteObject(new KvDifference(before, after, form, ShowValue));
        }
    }

    private IEnumerable<KeyValue> Rows(long revision)
    {
        var range = KeyRange.UserPrefix(Prefix);
        return this.Rows(range.ToRequest() with { Revision = revision });
    }
}
