using System;
using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Encrypts all secrets with a new data key.</summary>
[Cmdlet(VerbsData.Update, "KvDataKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(void))]
public sealed class UpdateKvDataKeyCommand : KvClusterCommandBase
{
    private protected override void Act()
    {
        if (!ShouldProcess($"{Used}", "Replace the data key, and encrypt all secrets again"))
        {
            return;
        }

        var reply = Send(
            (client, call) => new SecretClient(client.Core, call).ReplaceDataKeyAsync(),
            GivenTimeout ?? SecretClient.ReplacementTimeout);
        WriteVerbose(FormattableString.Invariant(
            $"The data key {reply.DataKey} now encrypts all versions of secrets ({reply.Versions})."));
        if (reply.IsContinued)
        {
            WriteWarning(DataKeyFile.Continued);
        }

        if (reply.IsInBackup)
        {
            WriteWarning(DataKeyFile.InBackup);
        }

        WriteWarning(DataKeyFile.Outdated("Save-KvDataKey"));
    }
}
