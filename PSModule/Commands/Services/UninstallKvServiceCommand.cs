using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Removes the service from this machine, and keeps its settings and data.</summary>
[Cmdlet(VerbsLifecycle.Uninstall, "KvService", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class UninstallKvServiceCommand : ServiceCommandBase
{
    /// <summary>A service returned by Install-KvService; only its name is used.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [NotUnset]
    public KvService? InputObject { get; set; }

    private protected override void ProcessItem()
    {
        Name = InputObject?.Name ?? Name;
        Try(ServiceName, () =>
        {
            if (ShouldProcess(ServiceName, "Uninstall the service, but keep its settings and data"))
            {
                RunScript([new("Uninstall", null)]);
            }
        });
    }
}
