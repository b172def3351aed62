using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Waits until a key meets a condition. Reads the key and then watches it from that revision, so that no change is
/// missed.</summary>
[Cmdlet(VerbsLifecycle.Wait, "KvKey", DefaultParameterSetName = "Exists")]
[OutputType(typeof(KvKey), typeof(Job))]
public sealed class WaitKvKeyCommand : KvStreamingCommandBase
{
    private static readonly object TooLate = new();

    /// <summary>The key. A star or a final slash is refused, unless a backtick precedes it.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>Waits until the key has this value.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Value")]
    [ValueTextTransformation]
    [AllowNull, AllowEmptyString]
    [NotUnset]
    public string? Value { get; set; }

    /// <summary>Waits until this script returns true. It receives the key as $_ and as its first parameter.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Condition")]
    [AllowNull]
    [NotEmpty]
    public ScriptBlock? Condition { get; set; }

    /// <summary>Waits until the key does not exist.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Absent")]
    public SwitchParameter Absent { get; set; }

    /// <summary>Creates the script again for the job: bound to this runspace, it would have to wait for it.</summary>
    private protected override void PrepareJob(IDictionary<string, object> parameters)
    {
        if (Condition is not null)
        {
            parameters[nameof(Condition)] = ScriptBlock.Create(Condition.ToString());
        }
    }

    private protected override void Take() => Try(Key, () =>
    {
        var elapsed = Stopwatch.StartNew();
        var isLate = false;
        var key = KeyRange.OneKey(Key, !IsPiped(nameof(Key)), "To follow several keys, use Watch-KvKey.");
        var request = new WatchCreateRequest { Key = key.Start, ProgressNotify = true };
        using var watch = new StateWatch(Used.Client.Core, request, ReloadAfter.Compaction)
        {
            OutageLimit = OutageLimit,
        };
        if (IsMet(Send((_, call) => watch.NextAsync(call))))
        {
            return;
        }

        var updates =
            Produce(_ => watch, async (keys, call) => [await keys.NextAsync(call).ConfigureAwait(false)]);
        Pump([updates, LimitAsync], item =>
        {
            isLate = ReferenceEquals(item, TooLate);
            return !isLate && !IsMet((StateUpdate)item);
        });
        if (isLate)
        {
            throw new KvTimeoutException(FormattableString.Invariant(
                $"The key '{Key}' did not reach the expected state within {TimeoutSec} s."));
        }

        async Task LimitAsync(Action<object> emit, CancellationToken stop)
        {
            if (GivenTimeout is { } time)
            {
                await Task.Delay(Durations.Clamp(time - elapsed.Elapsed), stop).ConfigureAwait(false);
                emit(TooLate);
            }
        }
    });

    /// <summary>Unlike a wait that has run out, an outage says nothing about the key.</summary>
    private protected override bool EndsScript(KvException failure) =>
        failure is { IsUnanswered: true, Failure: not null };

    private bool IsMet(StateUpdate update) => update.Page is { } rows
        ? IsMet(rows.FirstOrDefault())
        : update.Changes.Any(change => IsMet(change.Type == EventType.Put ? change.Kv : null));

    /// <summary>Tests the condition. If it is met, emits the key, if any.</summary>
    private bool IsMet(KeyValue? row)
    {
        var key = row is null ? null : new KvKey(row, ValueForm.Text);
        var isMet = ParameterSetName switch
        {
            "Absent" when Absent => key is null,
            "Value" when key?.Secret is { } secret => throw secret.Refusal(),
            "Value" => key is not null && string.Equals((string?)key.Value, Value, StringComparison.Ordinal),
            "Condition" => key is not null && LanguagePrimitives.IsTrue(Condition!.InvokeWithContext(
                null, [new PSVariable("_", key)], key).LastOrDefault()),
            _ => key is not null,
        };
        if (isMet && key is not null)
        {
            WriteObject(key);
        }

        return isMet;
    }
}
