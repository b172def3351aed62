using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Searches the audit logs of all members, newest first.</summary>
[Cmdlet(VerbsCommon.Get, "KvAuditEvent")]
[OutputType(typeof(KvAuditEvent))]
public sealed class GetKvAuditEventCommand : KvConnectedCommandBase
{
    /// <summary>The key, or a folder if it ends in '/'. A * at the end selects all keys with this beginning.
    /// Without a key, the cmdlet also lists the calls that are not about keys.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string? Key { get; set; }

    /// <summary>The exact name of a user or a domain account, or the subject of an identity token.</summary>
    [Parameter]
    [Alias("User")]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    public string? UserName { get; set; }

    /// <summary>Leaves out earlier calls.</summary>
    [Parameter]
    [NotUnset]
    [TimeTransformation(AllowsNull = true)]
    public DateTime? Since { get; set; }

    /// <summary>Leaves out later calls.</summary>
    [Parameter]
    [NotUnset]
    [TimeTransformation(AllowsNull = true)]
    public DateTime? Until { get; set; }

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => Try(Key, () =>
    {
        var search = new AuditSearch(Used.Client.Core, NewRequest());
        while (Send((_, call) => search.NextAsync(call)) is { } batch)
        {
            batch.Failures.ForEach(failure => ReportGap(ClientError.NotAsked(failure), failure.Member));
            batch.Gaps.ForEach(WriteWarning);
            foreach (var record in batch.Records)
            {
                Array.ForEach(record.Entry.Operations, one => WriteObject(new KvAuditEvent(record, one)));
            }
        }
    });

    private SearchAuditRequest NewRequest()
    {
        var (since, until) = (Since?.ToUniversalTime(), Until?.ToUniversalTime());
        if (since > until)
        {
            throw KvValueException.InvalidArgument("-Since is later than -Until.");
        }

        // PowerShell converts a number such as 24 to a time in the year 1.
        if (Since is { Year: 1, Ticks: > 0 } || Until is { Year: 1 })
        {
            throw KvValueException.InvalidArgument(
                "-Since and -Until take a time, such as (Get-Date).AddDays(-1).");
        }

        var range = Key is null ? null : KeyRange.KeyOrFolder(Key, isTyped: !IsPiped(nameof(Key)));
        return new()
        {
            Key = range?.Start,
            RangeEnd = range?.End,
            User = UserName,
            Since = AuditTime.Of(since),
            Until = AuditTime.Of(until),
        };
    }
}
