using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that grant and revoke roles.</summary>
public abstract class RoleGrantCommandBase : KvConnectedCommandBase
{
    private protected const string ByName = "Name";
    private const string ByRole = "InputObject";

    /// <summary>The names of the roles. By default, the roles of a piped user.</summary>
    [Parameter(ParameterSetName = ByName, Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvRoleCompleter))]
    public string[] Role { get; set; } = [];

    /// <summary>The names of the users.</summary>
    [Parameter(ParameterSetName = ByName, Mandatory = true, Position = 1, ValueFromPipeline = true,
        ValueFromPipelineByPropertyName = true)]
    [Parameter(ParameterSetName = ByRole, Mandatory = true)]
    [Alias("Name")]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    [NameTransformation]
    public string[] UserName { get; set; } = [];

    /// <summary>Roles from Get-KvRole.</summary>
    [Parameter(ParameterSetName = ByRole, Mandatory = true, ValueFromPipeline = true)]
    [ValidateNotNull]
    public KvRole[]? InputObject { get; set; }

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (PipedItem is KvRole piped && IsPiped(nameof(UserName)))
        {
            End(KvValueException.Conflict("The pipeline has roles, so name the user with -UserName."), piped);
        }

        var roles = InputObject is null ? Role : Array.ConvertAll(InputObject, static role => role.Name);
        ForEach(UserName, user => ForEach(roles, role => Change(user, role)));
    }

    private protected abstract void Change(string user, string role);
}
