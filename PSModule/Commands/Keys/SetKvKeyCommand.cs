using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Writes keys. Piped keys go through a queue that writes many in one transaction. With a condition or -PassThru, each
/// write is a separate transaction, so that the output is exactly the written state.</summary>
[Cmdlet(VerbsCommon.Set, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low,
    DefaultParameterSetName = "Always")]
[OutputType(typeof(KvKey))]
public sealed class SetKvKeyCommand : KvConnectedCommandBase, ICommented
{
    private long _ownLease;
    private PipedWrites? _queue;
    private KvCall? _call;

    /// <summary>True if the key is a property of the piped object.</summary>
    private bool _isKeyPiped;
    private bool _isValuePiped;
    private bool _isLeasePiped;

    /// <summary>A piped value for a typed key. It waits for the end of the input, because a second value
    /// would replace it.</summary>
    private KeyWrite? _onlyPut;
    private int _valueCount;
    private bool _hasInput;
    private ValueForm _form;

    /// <summary>The key. No wildcards.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("Name")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string? Key { get; set; }

    /// <summary>The value: text, a number, a date or bytes, or any object with -AsJson. A SecureString is
    /// written as a secret. For a piped object, its property Value; if it has none and -Key is given, the
    /// object itself.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull]
    [AllowEmptyString]
    [AllowEmptyCollection]
    // PowerShell does not evaluate script blocks for parameters of the type object.
    public PSObject? Value { get; set; }

    /// <summary>The lease to attach the key to, or 0 for none.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [IdTransformation(IdTransformationAttribute.OfLease)]
    public long LeaseId { get; set; }

    /// <summary>Deletes the keys after this time, a time span, text like 5m, or seconds. All keys of the pipeline share one new
    /// lease.</summary>
    [Parameter]
    [SecondsTransformation]
    [TimeToLive]
    public System.TimeSpan? TimeToLive { get; set; }

    /// <summary>Writes the key only if it does not exist.</summary>
    [Parameter(ParameterSetName = "IfAbsent", Mandatory = true)]
    public SwitchParameter IfAbsent { get; set; }

    /// <summary>Writes the key only if this is the revision of its last write, or if it does not exist and this is 0.</summary>
    [Parameter(ParameterSetName = "IfModRevision", Mandatory = true)]
    [Within(0, long.MaxValue)]
    public long IfModRevision { get; set; }

    /// <summary>Writes text or bytes as a secret, which only Get-KvSecret returns.</summary>
    [Parameter]
    public SwitchParameter Secret { get; set; }

    /// <summary>When the secret should be rotated: a date, or a duration such as 90d. The date deletes
    /// nothing.</summary>
    [Parameter]
    [DueDateTransformation]
    public DateTime? RotateBy { get; set; }

    /// <summary>Stores the value as JSON.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    /// <summary>The maximum nesting depth for -AsJson.</summary>
    [Parameter]
    [Within(1, 128)]
    public int Depth { get; set; } = KvValue.DepthDefault;

    /// <summary>Writes up to this number of piped keys in one transaction, and waits up to a second for them. By default, a
    /// transaction has up to 128 keys, etcd's default limit, and is not delayed. With 1, each key is written
    /// separately.</summary>
    [Parameter(ParameterSetName = "Always")]
    [Within(1, 100_000)]
    public int Batch { get; set; }

    /// <summary>Returns the written key.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Why the change is made, such as the id of a commit. Get-KvChange shows it.</summary>
    [Parameter]
    [CommentText]
    public string? Comment { get; set; }

    /// <summary>True if the command names one key and receives its value.</summary>
    private bool HasOneTarget => _isValuePiped && IsTyped(nameof(Key));

    private bool IsGuarded => IfAbsent || ParameterSetName == "IfModRevision";

    /// <summary>Set if Import-Csv read the piped object from a file of Export-KvKey.</summary>
    private string? EscapeMark =>
        _isValuePiped && Value is { BaseObject: PSCustomObject } row
            ? row.Properties[FormulaEscape.Column]?.Value as string
            : null;

    private protected override void BeginCommand()
    {
        base.BeginCommand();

        // Piped keys also have a LeaseId, which -TimeToLive replaces; at this point only typed parameters are bound.
        if (TimeToLive is not null && MyInvocation.BoundParameters.ContainsKey(nameof(LeaseId)))
        {
            End(Contradiction("-LeaseId and -TimeToLive"), null);
        }

        if (Batch > 0 && PassThru)
        {
            End(Contradiction("-Batch and -PassThru"), null);
        }

        var typed = MyInvocation.BoundParameters;
        _isKeyPiped = !typed.ContainsKey(nameof(Key));
        _isValuePiped = !typed.ContainsKey(nameof(Value));
        _isLeasePiped = !typed.ContainsKey(nameof(LeaseId)) && TimeToLive is null;
        if (IsTyped(nameof(Key)) && Key!.IndexOfAny(['*', '?']) >= 0)
        {
            WriteWarning($"'{Key}' is written as a single key. Get-KvKey and Remove-KvKey use it as a pattern unless you specify -LiteralKey.");
        }

        if (MyInvocation.ExpectingInput && !IsGuarded && !PassThru && Batch != 1)
        {
            _call = NewCall(GivenTimeout ?? Used.OperationTimeout);
            var stops = !ToleratesErrors;
            var queue = new WriteQueue(
                Used.Client,
                _call,
                Batch > 0 ? Batch : WriteQueue.RowsDefault,
                Batch > 0 ? WriteQueue.TimeLimit : System.TimeSpan.Zero,
                _ => stops);
            _queue = new(
                this, Session, queue, (failure, key) => Report(WithAdvice(failure), KvText.Decode(key)));
        }
    }

    private protected override void ProcessItem() => TryWrite(() =>
    {
        _hasInput = true;
        _call?.Command!.IsEndless |= PipedItem is KvChange { Record: null };
        if (LeavesOut(PipedItem))
        {
            return;
        }

        if (_isValuePiped && PipedItem is KvRow { IsClaim: true } claim)
        {
            throw KvValueException.InvalidArgument(
                $"The key '{claim.KeyText}' is a claim on a lock or election, which only its client may "
                + "write.");
        }

        RefuseNamesake();

        // The changes of a watch are meant to replace each other.
        var isOnlyValue = HasOneTarget && PipedItem is not KvChange;
        if (isOnlyValue && ++_valueCount > 1)
        {
            throw KvValueException.InvalidArgument(
                $"Several values were piped to the key '{Key}', so nothing was written. To store a file, use "
                + "Get-Content -Raw. To store a list, pass it as -Value with -AsJson.");
        }

        var value = GivenValue();
        _form = AsJson ? ValueForm.Json : KvValue.Plain(value) is byte[]? ValueForm.Bytes : ValueForm.Text;
        var key = KvText.Encode(_isKeyPiped ? FormulaEscape.RemoveFromKey(Key!, EscapeMark) : Key!);
        var put = KvValue.Plain(value) is KvSecretValue copied
            ? new KeyWrite(key, copied.ReferenceFor(Used))
            : KeyWrite.Of(key, value, Secret, AsJson, Depth);
        put = put with { Lease = LeaseId, RotateBy = RotationOf(put) };
        if (isOnlyValue)
        {
            _onlyPut = put;
        }
        else
        {
            Write(put);
        }
    });

    private protected override void EndCommand()
    {
        if (HasOneTarget && !_hasInput)
        {
            var message = $"No value was piped to the key '{Key}', so nothing was written. An empty file has "
                + "no content to pipe. To store it as empty text, write -Value \"$(Get-Content FILE -Raw)\".";
            Report(KvValueException.InvalidArgument(message), Key);
        }

        if (_onlyPut is not null)
        {
            TryWrite(() => Write(_onlyPut));
        }

        _queue?.Complete();
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _queue?.Dispose();
        }

        base.Dispose(disposing);
    }

    private void TryWrite(System.Action write)
    {
        try
        {
            write();
        }
        catch (KvConflictException conflict)
        {
            Report(conflict, (object?)conflict.Current ?? Key);
        }
        catch (KvException failure)
        {
            Report(WithAdvice(failure), Key);
        }
    }

    /// <summary>The lease of a piped key may have expired, or may belong to another cluster.</summary>
    private KvException WithAdvice(KvException failure)
    {
        if (_isLeasePiped && failure.ErrorId == KvErrorId.LeaseNotFound)
        {
            failure.Advice = "The piped key expires with this lease, so it was not written. "
                + "To copy it, add -TimeToLive, or -LeaseId 0 for a permanent key.";
        }

        return failure;
    }

    /// <summary>A key that is piped with its value is a copy. With another value, the caller may mean either
    /// cluster.</summary>
    private void RefuseNamesake()
    {
        var isKeyTyped = IsTyped(nameof(Key));
        if (Connection is null
            && (isKeyTyped || !_isValuePiped)
            && KvClusterItem.OriginsOf(isKeyTyped ? Key : PipedItem).FirstOrDefault() is { } origin
            && !origin.HasSameCluster(Used))
        {
            throw OriginChoice.Ambiguous(
                $"The key '{Key}' comes from {origin}, but the default connection is {Used}.");
        }
    }

    private long RotationOf(KeyWrite write)
    {
        if (RotateBy is not { } date)
        {
            return 0;
        }

        return write.SecretType is null
            ? throw KvValueException.Conflict("-RotateBy needs a new secret: a SecureString, or -Secret.")
            : new DateTimeOffset(date).ToUnixTimeMilliseconds();
    }

    /// <summary>The typed or piped value.</summary>
    private object? GivenValue()
    {
        if (!_isValuePiped || Value is null)
        {
            return Value;
        }

        if (Value.BaseObject is not string && Value.Properties["Value"] is { } member)
        {
            SavedRows.RequireValue(Value, Key!);
            RefuseDroppedProperties(Value);
            return member.Value is string text ? FormulaEscape.RemoveFromValue(text, EscapeMark) : member.Value;
        }

        if (_isKeyPiped)
        {
            throw new KvValueException(KvErrorId.ValueNotText, ErrorCategory.InvalidArgument, "The piped object has no property Value.");
        }

        return Value;
    }

    /// <summary>With -Key and -AsJson, the caller may expect the whole object to be stored, unless it is another key.</summary>
    private void RefuseDroppedProperties(PSObject piped)
    {
        if (!AsJson || _isKeyPiped || piped.BaseObject is KvRow)
        {
            return;
        }

        var others = piped.Properties.Select(static p => p.Name).Except([nameof(Value)], System.StringComparer.OrdinalIgnoreCase).ToList();
        if (others.Count > 0)
        {
            throw new KvValueException(
                KvErrorId.ValueNotText,
                ErrorCategory.InvalidArgument,
                $"The object for '{Key}' has the property Value, and also {string.Join(", ", others)}. "
                + "Add -Value { $_ } to store the whole object, or -Value { $_.Value } for that property.");
        }
    }

    private void Write(KeyWrite write)
    {
        if (!ShouldProcess($"key '{Key}'", "Set"))
        {
            return;
        }

        if (TimeToLive is { } life)
        {
            _ownLease = _ownLease != 0
                ? _ownLease
                : Send((client, call) => client.LeaseGrantAsync(life, 0, call)).Id;
            write = write with { Lease = _ownLease };
        }

        if (_queue is not null)
        {
            _queue.Add(write);
            return;
        }

        var put = Send((client, call) => KeyWrite.PrepareAsync(client.Core, [write], call))[0];
        if (IsGuarded || PassThru)
        {
            WriteInTransaction(put);
        }
        else
        {
            Send((client, call) => client.PutAsync(put, call));
        }
    }

    private static KvRequestException Contradiction(string both) =>
        new(ErrorCategory.InvalidArgument, $"{both} cannot be used together.") { EndsCommand = true };

    private void WriteInTransaction(PutRequest put)
    {
        var read = new RequestOp { Range = new RangeRequest { Key = put.Key } };
        var request = new TxnRequest
        {
            Compare = IsGuarded ? [Guard(put.Key)] : [],
            Success = PassThru ? [new RequestOp { Put = put }, read] : [new RequestOp { Put = put }],
            Failure = IsGuarded ? [read] : [],
        };
        var response = Send((client, call) => client.TxnAsync(request, call));
        if (response.Succeeded)
        {
            if (PassThru)
            {
                WriteObject(Row(response, 1, _form));
            }

            return;
        }

        var current = WithOrigin(Row(response, 0, ValueForm.Text));
        throw new KvConflictException(ConflictText(current), current) { IsExpected = true };
    }

    private Compare Guard(byte[] key) => IfAbsent
        ? Compare.CreatedAt(key, 0)
        : Compare.ModifiedAt(key, IfModRevision);

    private static KvKey? Row(TxnResponse response, int index, ValueForm form) =>
        index < response.Responses.Length && response.Responses[index].Range is { Kvs.Length: > 0 } range
            ? new KvKey(range.Kvs[0], form)
            : null;

    private string ConflictText(KvKey? current)
    {
        if (current is null)
        {
            return $"The key '{Key}' does not exist, so it is not at the expected revision. Nothing was written.";
        }

        return IfAbsent
            ? $"The key '{Key}' exists. Nothing was written."
            : System.FormattableString.Invariant(
                $"The key '{Key}' is at revision {current.ModRevision}, not {IfModRevision}. Nothing was written.");
    }
}
