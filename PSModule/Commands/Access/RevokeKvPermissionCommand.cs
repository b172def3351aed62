using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Revokes permissions that were granted for exactly these keys.</summary>
[Cmdlet(VerbsSecurity.Revoke, "KvPermission", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Key")]
[OutputType(typeof(void))]
public sealed class RevokeKvPermissionCommand : PermissionCommandBase
{
    private protected override void Change(string role, KeyRange keys) => ConfirmAndSend(
        $"role '{role}'",
        $"Revoke the permission on {keys.Description}",
        new RoleRevokeRequest(role, keys.Start, keys.End));
}
