using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Adds permissions to roles.</summary>
[Cmdlet(VerbsSecurity.Grant, "KvPermission", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Key")]
[OutputType(typeof(void))]
public sealed class GrantKvPermissionCommand : PermissionCommandBase
{
    /// <summary>The access to grant.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    public KvAccess Access { get; set; }

    private protected override bool RefusesPatterns => true;

    /// <summary>A script must not hand out a role whose permission was refused as a pattern.</summary>
    private protected override bool IsPrecondition => true;

    private protected override void Change(string role, KeyRange keys)
    {
        if (keys.FolderName is { } name)
        {
            // A permission also covers the keys that others create later.
            throw KeyAdvice.BeyondFolder(name, "/", $"{name}-other");
        }

        var permission = new Permission
        {
            Type = Access.ToString().ToUpperInvariant(),
            Key = keys.Start,
            RangeEnd = keys.End,
        };
        var request = new RoleNameRequest(role, permission);
        ConfirmAndSend(
            $"role '{role}'", $"Grant {Access} on {keys.Description}", "/v3/auth/role/grant", request);
    }
}
