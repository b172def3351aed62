using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Copies keys with their values and leases.</summary>
[Cmdlet(VerbsCommon.Copy, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvKey))]
public sealed class CopyKvKeyCommand : KeyTransferCommandBase
{
    private protected override bool IsMove => false;
}
