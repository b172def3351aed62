using System.Management.Automation;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Disables authentication.</summary>
[Cmdlet(VerbsLifecycle.Disable, "KvAuthentication", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class DisableKvAuthenticationCommand : KvClusterCommandBase
{
    private protected override void Act() =>
        ConfirmAndSend(Used.ToString(), "Disable authentication", new AuthDisableRequest());
}
