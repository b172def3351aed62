using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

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

    /// <summary>The keys, with the wildcards * and ?, or with -Prefix their prefixes. Case-sensitive. For
    /// piped keys, see about_Kv.</summary>
    [Parameter(ParameterSetName = ByKey, Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = ByPrefix, Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotUnset]
    public string[]? Key { get; set; }

    /// <summary>The exact names of the keys, without wildcards.</summary>
    [Parameter(ParameterSetName = ByLiteral, Mandatory = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string[]? LiteralKey { get; set; }

    /// <summary>Selects all keys that begin with -Key.</summary>
    [Parameter(ParameterSetName = ByPrefix, Mandatory = true)]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>The first key of the range.</summary>
    [Parameter(ParameterSetName = ByRange, Mandatory = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string? From { get; set; }

    /// <summary>The first key after the range. By default, the range has no end.</summary>
    [Parameter(ParameterSetName = ByRange, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string? To { get; set; }

    /// <summary>Starts with the changes of this revision, which may be in the past.</summary>
    [Parameter]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long FromRevision { get; set; }

    /// <summary>Emits the current keys first, with the type Snapshot. After a restore of the cluster,
    /// emits the restored keys and continues.</summary>
    [Parameter]
    public SwitchParameter IncludeSnapshot { get; set; }

    /// <summary>Includes the state of the key before each change.</summary>
    [Parameter]
    public SwitchParameter IncludePrevious { get; set; }

    /// <summary>Emits only these types of changes: Put, Delete.</summary>
    [Parameter]
    [NotEmpty]
    public KvChangeType[] Event { get; set; } = [KvChangeType.Put, KvChangeType.Delete];

    /// <summary>Ends after this number of objects.</summary>
    [Parameter]
    [Within(1, int.MaxValue)]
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
    [TimeToLive]
    public TimeSpan? QuietPeriod { get; set; }

    private ValueForm Form => AsJson ? ValueForm.Json : AsByteStream ? ValueForm.Bytes : ValueForm.Text;

    private protected override void Take() => Try(Key, () =>
    {
        List<KeyRange> ranges = [.. ParameterSetName switch
        {
            ByLiteral => LiteralKey!.Select(KeyRange.Single),
            ByPrefix when Prefix => Key!.Select(prefix => KeyRange.UserPrefix(prefix, !IsPiped(nameof(Key)))),
            ByRange => [KeyRange.Interval(From, To)],
            _ when IsPiped(nameof(Key)) => Key!.Select(key => ExpandPiped(KeyRange.Single(key))),
            _ => Key!.Select(KeyRange.Pattern),
        }];
        _ranges.AddRange(ranges);
    });

    private protected override void TakeForJob() => Take();

    /// <summary>Without an explicit revision, the job emits all changes made after this command, even those made before its watch
    /// starts.</summary>
    private protected override void PrepareJob(IDictionary<string, object> parameters)
    {
        if (FromRevision == 0 && !IncludeSnapshot && _ranges.Count > 0)
        {
            var probe = _ranges[0].ToRequest() with { CountOnly = true };
            var current = Send((client, call) => client.RangeAsync(probe, call)).Header.Revision;
            parameters[nameof(FromRevision)] = current + 1;
        }
    }

    private protected override void Finish()
    {
        var producers = new List<Producer>();
        if (QuietPeriod is { } quiet && _ranges.Count > 0)
        {
            _burst = new ChangeBurst(quiet);
            producers.Add(_burst.TickAsync);
        }

        foreach (var range in _ranges)
        {
            producers.Add(EndOnFailure(
                range.Description, () => IncludeSnapshot ? WriteSnapshot(range) : WatchChanges(range)));
            if (First > 0 && _emitted == First)
            {
                return;
            }
        }

        Pump(producers, item => item switch
        {
            WatchEvent change => Emit(() => new KvChange(change, Form)),
            KeyValue row => EmitSnapshot(row),
            _ => !_burst!.IsOver || Write(_burst.Take()),
        });
    }

    private Producer WatchChanges(KeyRange range)
    {
        var (client, request) = (Used.Client.Core, Request(range));
        return Produce(
            call => new WatchStream(client, request, call) { OutageLimit = OutageLimit },
            async (watch, _) => (await watch.NextChangesAsync().ConfigureAwait(false))
                .Where(change => range.Matches(change.Kv.Key) && IsWanted(change)));
    }

    /// <summary>Emits the current keys, and returns the producer of their changes.</summary>
    private Producer WriteSnapshot(KeyRange range)
    {
        var watch = new StateWatch(Used.Client.Core, Request(range), ReloadAfter.Restore)
        {
            OutageLimit = OutageLimit,
        };
        var output = new SnapshotOutput(range);
        for (var needsMore = true; needsMore;)
        {
            var update = Send((_, call) => watch.NextAsync(call));
            needsMore = output.ItemsOf(update).Cast<KeyValue>().All(EmitSnapshot) && !update.IsLastPage;
        }

        return Produce(
            _ => watch,
            async (keys, call) =>
                output.ItemsOf(await keys.NextAsync(call).ConfigureAwait(false)).Where(IsWanted));
    }

    private bool IsWanted(object item) => item is not WatchEvent change
        || Event.Contains(change.Type == EventType.Delete ? KvChangeType.Delete : KvChangeType.Put);

    private bool EmitSnapshot(KeyValue row) =>
        Emit(() => new KvChange(KvChangeType.Snapshot, row, null, Form));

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

    private WatchCreateRequest Request(KeyRange range) => new()
    {
        Key = range.Start,
        RangeEnd = range.End,
        StartRevision = FromRevision,
        PrevKv = IncludePrevious,
        ProgressNotify = true,
    };
}
