using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Emits changes to keys until stopped. Each selection has its own watch, which reconnects independently; all share one
/// queue.</summary>
[Cmdlet(VerbsCommon.Watch, "KvKey", DefaultParameterSetName = ByKey)]
[OutputType(typeof(KvChange), typeof(Job))]
public sealed class WatchKvKeyCommand : KvStreamingCommandBase
{
    private const string ByKey = KeySelectionCommandBase.ByKey;
    private const string ByLiteral = KeySelectionCommandBase.ByLiteral;
    private const string ByPrefix = KeySelectionCommandBase.ByPrefix;
    private const string ByRange = KeySelectionCommandBase.ByRange;

    private readonly List<KeyRange> _ranges = [];
    private ChangeBurst? _burst;
    private int _emitted;

    /// <summary>The keys, with wildcards unless -Prefix is given. Case-sensitive. For piped keys, see about_Kv.</summary>
    [Parameter(ParameterSetName = ByKey, Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = ByPrefix, Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowEmptyString]
    [SupportsWildcards]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string[]? Key { get; set; }

    /// <summary>The exact names of the keys, without wildcards.</summary>
    [Parameter(ParameterSetName = ByLiteral, Mandatory = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string[]? LiteralKey { get; set; }

    /// <summary>Selects all keys that begin with -Key.</summary>
    [Parameter(ParameterSetName = ByPrefix, Mandatory = true)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>The first key of the range.</summary>
    [Parameter(ParameterSetName = ByRange, Mandatory = true, ValueFromPipelineByPropertyName = true)]
    [AllowEmptyString]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string? From { get; set; }

    /// <summary>The first key after the range. By default, the range has no end.</summary>
    [Parameter(ParameterSetName = ByRange, ValueFromPipelineByPropertyName = true)]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string? To { get; set; }

    /// <summary>Starts with the changes of this revision, which may be in the past.</summary>
    [Parameter]
    [RevisionTransformation]
    [ValidateRange(1, long.MaxValue)]
    public long FromRevision { get; set; }

    /// <summary>Emits the current keys first, with the type Snapshot.</summary>
    [Parameter]
    public SwitchParameter IncludeSnapshot { get; set; }

    /// <summary>Includes the state of the key before each change.</summary>
    [Parameter]
    public SwitchParameter IncludePrevious { get; set; }

    /// <summary>Emits only these types of changes: Put, Delete.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public KvChangeType[] Event { get; set; } = [KvChangeType.Put, KvChangeType.Delete];

    /// <summary>Ends after this number of objects.</summary>
    [Parameter]
    [ValidateRange(1, int.MaxValue)]
    public int First { get; set; }

    /// <summary>Returns values as byte arrays.</summary>
    [Parameter]
    public SwitchParameter AsByteStream { get; set; }

    /// <summary>Parses values as JSON and returns the objects.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    /// <summary>Collects changes until there is none for this time, or for at most ten times as long. Then
    /// emits one array with the last change of each key.</summary>
    [Parameter]
    [SecondsTransformation]
    [ValidateTimeToLive]
    public TimeSpan? QuietPeriod { get; set; }

    private ValueForm Form => AsJson ? ValueForm.Json : AsByteStream ? ValueForm.Bytes : ValueForm.Text;

    private protected override void Take() => Try(Key, () =>
    {
        List<KeyRange> ranges = [.. ParameterSetName switch
        {
            ByLiteral => LiteralKey!.Select(KeyRange.Single),
            ByPrefix when Prefix => Key!.Select(KeyRange.Prefix),
            ByRange => [KeyRange.Interval(From, To)],
            _ when IsPiped(nameof(Key)) => Key!.Select(key => ExpandPiped(KeyRange.Single(key))),
            _ => Key!.Select(KeyRange.Pattern),
        }];
        _ranges.AddRange(ranges);
        if (Key is not null && !Prefix)
        {
            // A watch of such a key would never emit anything and give no hint.
            Key.Where((_, i) => ranges[i].IsSingle).Select(KeyAdvice.ForOne).OfType<string>()
                .ToList().ForEach(WriteWarning);
        }
    });

    private protected override void TakeForJob() => Take();

    /// <summary>Without an explicit revision, the job emits all changes made after this command, even those made before its watch
    /// starts.</summary>
    private protected override void PrepareJob(IDictionary<string, object> parameters)
    {
        if (FromRevision == 0 && !IncludeSnapshot && _ranges.Count > 0)
        {
            var probe = new RangeRequest { Key = _ranges[0].Start, RangeEnd = _ranges[0].End, CountOnly = true };
            parameters[nameof(FromRevision)] = (Send((client, call) => client.RangeAsync(probe, call)).Header?.Revision ?? 0) + 1;
        }
    }

    private protected override void Finish()
    {
        var producers = new List<Func<OutputQueue, CancellationToken, Task>>();
        if (QuietPeriod is { } quiet && _ranges.Count > 0)
        {
            _burst = new ChangeBurst(quiet);
            producers.Add(_burst.TickAsync);
        }

        foreach (var range in _ranges)
        {
            try
            {
                var from = IncludeSnapshot ? WriteSnapshot(range) + 1 : FromRevision;
                if (First > 0 && _emitted == First)
                {
                    return;
                }

                var source = new WatchSource(Used.Client, Request(range, from), GivenTimeout);
                producers.Add((queue, stop) => source.RunAsync(new OutputSink(queue, range), stop));
            }
            catch (KvException failure)
            {
                End(failure, range.Description);
            }
        }

        Pump(producers, item => item is WatchEvent change
            ? Emit(() => new KvChange(change, Form))
            : !_burst!.IsOver || Write(_burst.Take()));
    }

    /// <summary>Emits the current keys, and returns their revision.</summary>
    private long WriteSnapshot(KeyRange range)
    {
        var request = new RangeRequest { Key = range.Start, RangeEnd = range.End, Revision = FromRevision };
        var pager = new RangePager(Used.Client, request, 0);
        while (Send((_, call) => pager.NextAsync(call)) is { } page)
        {
            foreach (var row in page)
            {
                if (range.Matches(row.Key) && !Emit(() => new KvChange(KvChangeType.Snapshot, row, null, Form)))
                {
                    return pager.Revision;
                }
            }
        }

        return FromRevision > 0 ? FromRevision : pager.Revision;
    }

    /// <summary>Emits one object. Returns false when -First is reached.</summary>
    private bool Emit(Func<KvChange> make)
    {
        KvChange change;
        try
        {
            change = make();
        }
        catch (KvValueException failure)
        {
            Report(failure, null);
            return true;
        }

        _burst?.Add(WithOrigin(change));
        return _burst is not null || Write(change);
    }

    private bool Write(object output)
    {
        _emitted++;
        WriteObject(output);
        return First == 0 || _emitted < First;
    }

    private WatchCreateRequest Request(KeyRange range, long from) => new()
    {
        Key = range.Start,
        RangeEnd = range.End,
        StartRevision = from,
        PrevKv = IncludePrevious,
        ProgressNotify = true,
        Filters = Filters(),
    };

    private string[]? Filters()
    {
        var filters = new List<string>();
        if (!Event.Contains(KvChangeType.Put))
        {
            filters.Add("NOPUT");
        }

        if (!Event.Contains(KvChangeType.Delete))
        {
            filters.Add("NODELETE");
        }

        return filters.Count == 0 ? null : [.. filters];
    }
}
