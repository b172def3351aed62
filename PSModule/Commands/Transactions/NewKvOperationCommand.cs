using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Creates an operation for a transaction. Sends nothing.</summary>
[Cmdlet(VerbsCommon.New, "KvOperation")]
[OutputType(typeof(KvOperation))]
public sealed class NewKvOperationCommand : KvCommandBase
{
    private bool _isValueTyped;

    /// <summary>The type of the operation: Get, Put or Remove.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [UnsetTransformation((KvOperationType)(-1))]
    [NotEmpty]
    public KvOperationType Type { get; set; }

    /// <summary>The key, or with -Prefix the prefix of the keys.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>The value to write. A SecureString is written as a secret.</summary>
    [Parameter(Position = 2, ValueFromPipelineByPropertyName = true)]
    [AllowNull]
    [AllowEmptyString]
    [AllowEmptyCollection]
    // PowerShell does not evaluate script blocks for parameters of the type object.
    public PSObject? Value { get; set; }

    /// <summary>The lease to attach the key to, or 0 for none.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [IdTransformation(IdTransformationAttribute.OfLease)]
    public long LeaseId { get; set; }

    /// <summary>Reads or removes all keys that begin with -Key.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>Stores the value as JSON.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    /// <summary>Writes text or bytes as a secret.</summary>
    [Parameter]
    public SwitchParameter Secret { get; set; }

    private protected override void BeginCommand()
    {
        _isValueTyped = MyInvocation.BoundParameters.ContainsKey(nameof(Value));

        // Piped keys are not bound yet. Their values and leases are not arguments of the user.
        string[] ofPut = [nameof(Value), nameof(LeaseId), nameof(AsJson), nameof(Secret)];
        var unused = Array.Find(ofPut, MyInvocation.BoundParameters.ContainsKey);
        if (Type != KvOperationType.Put && unused is not null)
        {
            End(
                KvValueException.Conflict(
                    $"-{unused} is only for Put. For a condition, pass New-KvCompare to -If of the "
                    + "transaction."),
                Key);
        }
    }

    private protected override void ProcessItem()
    {
        var isPut = Type == KvOperationType.Put;
        var hasValue = MyInvocation.BoundParameters.ContainsKey(nameof(Value));
        Try(Key, () =>
        {
            if (isPut && (Prefix || !hasValue))
            {
                throw new KvRequestException(
                    ErrorCategory.InvalidArgument, Prefix ? "Put writes one key; -Prefix is for Get and Remove." : "Put needs -Value.");
            }

            SavedRows.RequireValue(isPut && !_isValueTyped ? Engine.PipedItem(this) : null, Key);
            var isTyped = !MyInvocation.ExpectingInput;
            var keys = Prefix
                ? KeyRange.UserPrefix(Key, isTyped)
                : KeyRange.OneKey(Key, isTyped && !isPut, "For all keys with a prefix, add -Prefix.");
            var write = isPut ? KeyWrite.Of(keys.Start, Value, Secret, AsJson, KvValue.DepthDefault) : null;
            var operation =
                new KvOperation(Type, keys, write is null ? null : write with { Lease = LeaseId });
            if (Type != KvOperationType.Get)
            {
                // The put of a piped key is a copy, as with Set-KvKey.
                operation.SetOrigin(
                    KvClusterItem.OriginsOf(new[] { Key, isPut ? null : PipedItem }).FirstOrDefault());
            }

            WriteObject(operation);
        });
    }
}
