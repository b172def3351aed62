using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Creates a comparison for a transaction. Sends nothing.</summary>
[Cmdlet(VerbsCommon.New, "KvCompare", DefaultParameterSetName = "Value")]
[OutputType(typeof(KvCompare))]
public sealed class NewKvCompareCommand : KvCommandBase
{
    /// <summary>The key, or with -Prefix the prefix of the keys that must all meet the condition.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Value", ValueFromPipelineByPropertyName = true)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Version", ValueFromPipelineByPropertyName = true)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "CreateRevision", ValueFromPipelineByPropertyName = true)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "ModRevision", ValueFromPipelineByPropertyName = true)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "LeaseId", ValueFromPipelineByPropertyName = true)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Exists", ValueFromPipelineByPropertyName = true)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Absent", ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>Selects all keys that begin with -Key.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>The comparison operator.</summary>
    [Parameter]
    [UnsetTransformation((KvCompareOperator)(-1))]
    [NotEmpty]
    public KvCompareOperator Operator { get; set; }

    /// <summary>Compares the value.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Value")]
    [AllowNull]
    [AllowEmptyString]
    [AllowEmptyCollection]
    public object? Value { get; set; }

    /// <summary>Converts the given value to JSON.</summary>
    [Parameter(ParameterSetName = "Value")]
    public SwitchParameter AsJson { get; set; }

    /// <summary>Compares the number of writes since the key was created.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Version")]
    [Within(0, long.MaxValue)]
    public long Version { get; set; }

    /// <summary>Compares the revision at which the key was created.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "CreateRevision")]
    [Within(0, long.MaxValue)]
    public long CreateRevision { get; set; }

    /// <summary>Compares the revision of the last write.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "ModRevision")]
    [Within(0, long.MaxValue)]
    public long ModRevision { get; set; }

    /// <summary>Compares the lease of the key.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "LeaseId")]
    [IdTransformation(IdTransformationAttribute.OfLease)]
    public long LeaseId { get; set; }

    /// <summary>Requires that the key exists.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Exists")]
    public SwitchParameter Exists { get; set; }

    /// <summary>Requires that the key does not exist.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Absent")]
    public SwitchParameter Absent { get; set; }

    /// <summary>Requires that these keys have not changed since they were read.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Unchanged", ValueFromPipeline = true)]
    [AllowNull]
    [NotEmpty]
    public KvRow? Unchanged { get; set; }

    private protected override void ProcessItem()
    {
        var keys = Keys();
        Try(Key, () =>
        {
            var hasOperand = ParameterSetName is not ("Exists" or "Absent" or "Unchanged");
            if (!hasOperand && Operator != KvCompareOperator.Equal)
            {
                throw KvValueException.Conflict($"-Operator cannot be used with -{ParameterSetName}.");
            }

            if (Unchanged is not null && Prefix)
            {
                throw KvValueException.Conflict("-Prefix cannot be used with -Unchanged.");
            }

            WriteObject(ParameterSetName switch
            {
                "Version" => new KvCompare(keys, "Version", Operator, Version),
                "CreateRevision" => new KvCompare(keys, "Create", Operator, CreateRevision),
                "ModRevision" => new KvCompare(keys, "Mod", Operator, ModRevision),
                "LeaseId" => new KvCompare(keys, "Lease", Operator, LeaseId),
                "Exists" when Exists => new KvCompare(keys, "Create", KvCompareOperator.Greater, 0L),
                "Absent" when Absent => new KvCompare(keys, "Create", KvCompareOperator.Equal, 0L),
                "Exists" or "Absent" => throw KvValueException.Conflict(
                    $"-{ParameterSetName}:$false specifies no comparison. Use -Exists, -Absent, "
                    + "or another comparison such as -Value.",
                    endsCommand: true),
                "Unchanged" => new KvCompare(keys, "Mod", KvCompareOperator.Equal, Unchanged!.ModRevision),
                _ => new KvCompare(keys, "Value", Operator, KvValue.Write(Value, AsJson, KvValue.DepthDefault)),
            });
        });
    }

    private KeyRange Keys()
    {
        if (Unchanged is not null)
        {
            return KeyRange.Single(Unchanged.RawKey);
        }

        var isTyped = !MyInvocation.ExpectingInput;
        return Prefix
            ? KeyRange.UserPrefix(Key, isTyped)
            : KeyRange.OneKey(Key, isTyped, "For all keys with a prefix, add -Prefix.");
    }
}
