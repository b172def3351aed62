using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that change the permissions of roles.</summary>
public abstract class PermissionCommandBase : KvConnectedCommandBase
{
    private protected const string ByPermission = "InputObject";

    /// <summary>The names of the roles. For a piped permission, the default is its own role.</summary>
    [Parameter(ParameterSetName = "Key", Mandatory = true, Position = 0, ValueFromPipeline = true,
        ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = "Prefix", Mandatory = true, Position = 0, ValueFromPipeline = true,
        ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = "Range", Mandatory = true, Position = 0, ValueFromPipeline = true,
        ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = ByPermission, Position = 0)]
    [Alias("Name")]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvRoleCompleter))]
    [NameTransformation]
    public string[] Role { get; set; } = [];

    /// <summary>The key, or with -Prefix the prefix of the keys. A * at the end also means a prefix, and *
    /// alone means all keys.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = "Key")]
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = "Prefix")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>Selects all keys that begin with -Key.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Prefix")]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>The first key of the range.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Range")]
    [KeyTransformation]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string From { get; set; } = string.Empty;

    /// <summary>The first key after the range. By default, the range has no end.</summary>
    [Parameter(ParameterSetName = "Range")]
    [NotEmpty]
    [KeyTransformation]
    public string? To { get; set; }

    /// <summary>A permission from the property Permission of a role.</summary>
    [Parameter(ParameterSetName = ByPermission, Mandatory = true, ValueFromPipeline = true)]
    [AllowNull]
    [NotEmpty]
    public KvPermission? InputObject { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem()
    {
        if (InputObject is { } permission)
        {
            ForEach(Role.Length > 0 ? Role : [permission.Role], role => Change(role, permission.Keys));
            return;
        }

        var keys = Keys();
        ForEach(Role, role => Change(role, keys));
    }

    private protected abstract void Change(string role, KeyRange keys);

    private KeyRange Keys()
    {
        if (ParameterSetName == "Range")
        {
            return KeyRange.Interval(From, To);
        }

        var selection = Selection.Parse(Key);
        if (selection.Form == SelectionForm.Pattern || selection.HasQuestionMark)
        {
            throw KvValueException.InvalidArgument(
                $"A permission cannot cover a pattern such as '{Key}'. Nothing was changed. Name each "
                + "prefix separately, such as 'prod/shop/*' and 'test/shop/*'. If the * or ? is part of "
                + "the key, write a backtick before it.");
        }

        return Prefix || selection.HasStar
            ? KeyRange.UserPrefix(Key)
            : KeyRange.OneKey(Key, isTyped: true, "For the keys of the folder, add -Prefix.");
    }
}
