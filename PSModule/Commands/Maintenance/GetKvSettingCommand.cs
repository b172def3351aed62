using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets the settings of all members that differ from the defaults.</summary>
[Cmdlet(VerbsCommon.Get, "KvSetting")]
[OutputType(typeof(KvSetting))]
public sealed class GetKvSettingCommand : KvClusterCommandBase
{
    private protected override bool IsLookup => true;

    private protected override void Act()
    {
        var (settings, failures) = Send(static (client, call) => SettingsReview.ReadAsync(client.Core, call));
        settings.ForEach(setting => WriteObject(new KvSetting(setting)));
        failures.ForEach(failure => ReportGap(ClientError.NotAsked(failure), failure.Member));
    }
}
