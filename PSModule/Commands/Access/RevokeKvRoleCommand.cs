using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Revokes roles from users.</summary>
[Cmdlet(VerbsSecurity.Revoke, "KvRole", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(void))]
public sealed class RevokeKvRoleCommand : RoleGrantCommandBase
{
    private protected override bool IsAnswer(KvException error) =>
        error.Message.Contains("role is not granted to the user");

    private protected override void Change(string user, string role)
    {
        var request = new UserRevokeRequest(user, role);
        ConfirmAndSend($"user '{user}'", $"Revoke role '{role}'", request);
    }
}
