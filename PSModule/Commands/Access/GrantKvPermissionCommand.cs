using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Adds permissions to roles.</summary>
[Cmdlet(VerbsSecurity.Grant, "KvPermission", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Key")]
[OutputType(typeof(void))]
public sealed class GrantKvPermissionCommand : PermissionCommandBase
{
    /// <summary>The access to grant. For a piped permission, the default is its own access.</summary>
    [Parameter(ParameterSetName = "Key", Mandatory = true, Position = 2)]
    [Parameter(ParameterSetName = "Prefix", Mandatory = true, Position = 2)]
    [Parameter(ParameterSetName = "Range", Mandatory = true, Position = 2)]
    [Parameter(ParameterSetName = ByPermission)]
    [UnsetTransformation((KvAccess)(-1))]
    [NotEmpty]
    public KvAccess Access { get; set; }

    private protected override void Change(string role, KeyRange keys)
    {
        if (keys.FolderName is { } name)
        {
            // A permission also covers the keys that others create later.
            throw KeyAdvice.BeyondFolder(name, "/", $"{name}-other");
        }

        var access = InputObject is null || IsTyped(nameof(Access)) ? Access : InputObject.Access;
        var permission = new Permission
        {
            Type = access.ToString().ToUpperInvariant(),
            Key = keys.Start,
            RangeEnd = keys.End,
        };
        var request = new RoleGrantRequest(role, permission);
        ConfirmAndSend(
            $"role '{role}'", $"Grant {access} on {keys.Description}", request);
    }
}
