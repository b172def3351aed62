using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Renames keys, each in one transaction.</summary>
[Cmdlet(VerbsCommon.Rename, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvKey))]
public sealed class RenameKvKeyCommand : KeyTransferCommandBase
{
    private protected override bool IsMove => true;
}
