using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that select keys: by wildcard, exact name, prefix or range, or from the pipeline.</summary>
public abstract class KeySelectionCommandBase : KvConnectedCommandBase
{
    internal const string ByKey = "Key";
    internal const string ByLiteral = "Literal";
    internal const string ByPrefix = "Prefix";
    internal const string ByRange = "Range";
    internal const string ByRow = "InputObject";

    /// <summary>The keys, with the wildcards * and ?, or with -Prefix their prefixes. Case-sensitive. For
    /// piped keys, see about_Kv.</summary>
    [Parameter(ParameterSetName = ByKey, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = ByPrefix, Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotUnset]
    public virtual string[]? Key { get; set; }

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
    public virtual SwitchParameter Prefix { get; set; }

    /// <summary>The first key of the range. By default, the first key of the store.</summary>
    [Parameter(ParameterSetName = ByRange, ValueFromPipelineByPropertyName = true)]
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

    /// <summary>Keys from Get-KvKey or Watch-KvKey. They select exactly these keys, even if their names contain wildcard
    /// characters.</summary>
    [Parameter(ParameterSetName = ByRow, Position = 0, Mandatory = true, ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvRow[]? InputObject { get; set; }

    /// <summary>The parameter set that selects the keys. PowerShell also chooses the set of -Prefix for
    /// -Prefix:$false.</summary>
    private protected string SelectingSet =>
        ParameterSetName == ByPrefix && !Prefix ? ByKey : ParameterSetName;

    /// <summary>True if the current pipeline item is an empty line, as at the end of files. It does not name a key.</summary>
    private bool IsBlankLine => IsPiped(nameof(Key)) && Key is { Length: 1 } keys && keys[0] is "";

    /// <summary>The selections of the current pipeline item. An invalid one ends the command before it acts
    /// on any of them.</summary>
    private protected List<KeyRange> Ranges() => EndOnFailure(Key, () => Select().ToList());

    private IEnumerable<KeyRange> Select()
    {
        var isKeyGiven = MyInvocation.BoundParameters.ContainsKey(nameof(Key));
        if (isKeyGiven && Key?.Contains(null) != false)
        {
            throw KvValueException.InvalidArgument("The key is null. To select all keys, use *.");
        }

        if (Prefix && IsBlankLine)
        {
            WriteWarning("Ignored an empty line from the pipeline: as a prefix it would select all keys. "
                + "To select all keys, use *.");
        }

        var isTyped = !IsPiped(nameof(Key));
        return SelectingSet switch
        {
            ByLiteral => LiteralKey!.Select(KeyRange.Single),
            ByRange => [KeyRange.Interval(From, To)],
            ByRow => InputObject!.Select(static row => KeyRange.Single(row.RawKey)),
            _ when IsBlankLine => [],
            _ when Prefix => (Key ?? [string.Empty]).Select(prefix => KeyRange.UserPrefix(prefix, isTyped)),
            _ when isTyped => (Key ?? ["*"]).Select(KeyRange.Pattern),
            _ => Key!.Select(KeyRange.Single),
        };
    }
}
