using System.Management.Automation;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Enables authentication.</summary>
[Cmdlet(VerbsLifecycle.Enable, "KvAuthentication", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class EnableKvAuthenticationCommand : KvClusterCommandBase
{
    private protected override void Act() =>
        ConfirmAndSend(Used.ToString(), "Enable authentication", new AuthEnableRequest());
}
