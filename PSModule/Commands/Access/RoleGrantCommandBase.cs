using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that grant and revoke roles.</summary>
public abstract class RoleGrantCommandBase : KvConnectedCommandBase
{
    /// <summary>The names of the roles. By default, a piped role, or the roles of a piped user.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias(nameof(KvRole.RoleName))]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotUnset]
    [ArgumentCompleter(typeof(KvRoleCompleter))]
    public string[] Role { get; set; } = [];

    /// <summary>The names of the users.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("Name")]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    [NameTransformation]
    public string[] UserName { get; set; } = [];

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem()
    {
        if (PipedItem is KvRole piped && IsPiped(nameof(UserName)))
        {
            End(KvValueException.Conflict("The pipeline has roles, so name the user with -UserName."), piped);
        }

        // A piped user may have no roles.
        if (Role.Length == 0 && IsTyped(nameof(Role)))
        {
            End(KvValueException.InvalidArgument("The list of roles is empty."), null);
        }

        ForEach(UserName, user => ForEach(Role, role => Change(user, role)));
    }

    private protected abstract void Change(string user, string role);
}
