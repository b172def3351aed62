using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Reads or counts keys, and emits them page by page.</summary>
[Cmdlet(VerbsCommon.Get, "KvKey", DefaultParameterSetName = ByKey)]
[OutputType(typeof(KvKey), typeof(long))]
public sealed class GetKvKeyCommand : KeySelectionCommandBase
{
    private long _revision;
    private KvConnection? _resolvedFor;
    private ClusterBackups? _backups;

    /// <summary>The keys, with the wildcards * and ?, or with -Prefix their prefixes. Case-sensitive. For
    /// piped keys, see about_Kv.</summary>
    [Parameter(ParameterSetName = ByKey, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = ByPrefix, Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = nameof(GivenConnection), Position = 0)]
    [SupportsWildcards]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotUnset]
    public override string[]? Key { get; set; }

    /// <summary>Selects all keys that begin with -Key.</summary>
    [Parameter(ParameterSetName = ByPrefix, Mandatory = true)]
    [Parameter(ParameterSetName = nameof(GivenConnection))]
    [UnsetTransformation(false)]
    public override SwitchParameter Prefix { get; set; }

    /// <summary>Reads the keys at this revision.</summary>
    [Parameter]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>Reads the keys at this time, with a precision of one second. Kv members record times for at least a day and a
    /// half; etcd does not.</summary>
    [Parameter]
    [TimeTransformation]
    public DateTime AsOf { get; set; }

    /// <summary>Reads from the contacted member without asking the leader. The result may be stale.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Serializable { get; set; }

    /// <summary>The maximum number of keys for each selection.</summary>
    [Parameter]
    [Alias("Limit")]
    [Within(1, int.MaxValue)]
    public int First { get; set; }

    /// <summary>The field that the server sorts by.</summary>
    [Parameter]
    [UnsetTransformation((KvSortKey)(-1))]
    [NotEmpty]
    public KvSortKey SortBy { get; set; }

    /// <summary>Sorts in descending order.</summary>
    [Parameter]
    public SwitchParameter Descending { get; set; }

    /// <summary>Does not read the values.</summary>
    [Parameter]
    public SwitchParameter KeysOnly { get; set; }

    /// <summary>Returns only the number of keys for each selection.</summary>
    [Parameter]
    public SwitchParameter CountOnly { get; set; }

    /// <summary>Returns values as byte arrays.</summary>
    [Parameter]
    public SwitchParameter AsByteStream { get; set; }

    /// <summary>Parses values as JSON and returns the objects.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    /// <summary>A connection from the pipeline.</summary>
    [Parameter(ParameterSetName = nameof(GivenConnection), Mandatory = true, ValueFromPipeline = true)]
    [AllowNull]
    [NotEmpty]
    [ConnectionTransformation]
    public KvConnection? GivenConnection { get; set; }

    private protected override bool IsLookup => true;

    private protected override bool AwaitsConnection => MyInvocation.ExpectingInput || GivenConnection is not null;

    private protected override void ProcessItem()
    {
        Use(GivenConnection);
        if (_resolvedFor != Used)
        {
            (_revision, _resolvedFor) = (ResolveRevision(), Used);
        }

        foreach (var range in Ranges())
        {
            try
            {
                var selection = ExpandPiped(range, _revision, Serializable);
                if (CountOnly)
                {
                    WriteObject(Count(selection));
                }
                else
                {
                    Read(selection);
                }
            }
            catch (KvException failure)
            {
                PointToBackup(failure, range);
                Report(failure, range.Target);
            }
        }
    }

    /// <summary>After a refused read, the next command of the pipeline would take the keys for complete. A
    /// sync would even remove keys after a mistyped name, so only Ignore marks a key as optional.</summary>
    private protected override bool EndsScript(KvException failure)
    {
        var isLast = MyInvocation.PipelinePosition >= MyInvocation.PipelineLength;
        var isRefused = failure.Failure is not null && failure.ErrorId != KvErrorId.KeyNotFound;
        var isOptional = MyInvocation.BoundParameters.TryGetValue("ErrorAction", out var action)
            && action is ActionPreference.Ignore;
        return base.EndsScript(failure)
            || (isRefused && !isLast)
            || (Session.CompleteInputs > 0 && !isOptional);
    }

    private long ResolveRevision()
    {
        try
        {
            return !MyInvocation.BoundParameters.ContainsKey(nameof(AsOf)) ? Revision
                : Revision == 0 ? Send((client, call) => client.RevisionAtAsync(AsOf, call))
                : throw KvValueException.Conflict("-AsOf and -Revision cannot be used together.");
        }
        catch (KvException failure)
        {
            PointToBackup(failure, null);
            End(failure, AsOf);
            throw;
        }
    }

    private void PointToBackup(KvException failure, KeyRange? range)
    {
        if (MyInvocation.BoundParameters.ContainsKey(nameof(AsOf))
            && failure.ErrorId is KvErrorId.TimeUnknown or KvErrorId.RevisionCompacted)
        {
            _backups = ClusterBackups.Of(this, _backups);
            failure.Advice = _backups.AdviceFor(AsOf, range ?? Ranges().FirstOrDefault()).ForRead();
        }
    }

    private void Read(KeyRange range)
    {
        // With a filter, the server does not know which keys match, so the limit applies here.
        var rows = this.Rows(Request(range), range.Filter is null ? First : 0);
        var written = 0;
        foreach (var row in rows.Where(row => range.Matches(row.Key)))
        {
            WriteRow(row, range.IsSingle);
            if (++written == First)
            {
                return;
            }
        }

        if (range.IsSingle && written == 0)
        {
            throw KeyAdvice.NotFound(range.Start);
        }
    }

    private void WriteRow(KeyValue row, bool isNamed)
    {
        var form = KeysOnly ? ValueForm.None : AsJson ? ValueForm.Json : AsByteStream ? ValueForm.Bytes : ValueForm.Text;
        try
        {
            WriteObject(new KvKey(row, form) { IsNamed = isNamed });
        }
        catch (KvValueException failure)
        {
            Report(failure, KvText.Decode(row.Key));
        }
    }

    private long Count(KeyRange range)
    {
        var request = Request(range);
        if (range.Filter is null)
        {
            request.CountOnly = true;
            return Send((client, call) => client.RangeAsync(request, call)).Count;
        }

        request.KeysOnly = true;
        request.SortOrder = default;
        request.SortTarget = default;
        return this.Rows(request).LongCount(row => range.Matches(row.Key));
    }

    private RangeRequest Request(KeyRange range)
    {
        // The store is already in ascending key order; requesting this order would prevent paging.
        var isSorted = SortBy != KvSortKey.Key || Descending;
        var order = Descending ? SortOrder.Descend : SortOrder.Ascend;
        return range.ToRequest() with
        {
            Revision = _revision,
            Serializable = Serializable,
            KeysOnly = KeysOnly,
            SortOrder = isSorted ? order : SortOrder.None,
            SortTarget = SortBy switch
            {
                KvSortKey.Version => SortTarget.Version,
                KvSortKey.CreateRevision => SortTarget.Create,
                KvSortKey.ModRevision => SortTarget.Mod,
                KvSortKey.Value => SortTarget.Value,
                _ => SortTarget.Key,
            },
        };
    }
}
