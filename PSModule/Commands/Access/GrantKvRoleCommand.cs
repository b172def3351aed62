using System.Management.Automation;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Grants roles to users.</summary>
[Cmdlet(VerbsSecurity.Grant, "KvRole", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(void))]
public sealed class GrantKvRoleCommand : RoleGrantCommandBase
{
    private protected override void Change(string user, string role) => ConfirmAndSend(
        $"user '{user}'", $"Grant role '{role}'", new UserGrantRequest(user, role));
}
