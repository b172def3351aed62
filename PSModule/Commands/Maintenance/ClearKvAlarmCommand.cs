using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Clears alarms. An alarm is raised again if its cause remains.</summary>
[Cmdlet(VerbsCommon.Clear, "KvAlarm", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(void))]
public sealed class ClearKvAlarmCommand : KvConnectedCommandBase
{
    /// <summary>The alarms to clear, from Get-KvAlarm. By default, all active alarms.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [NotUnset]
    public KvAlarm[]? InputObject { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => ForEach(InputObject ?? All(), alarm =>
    {
        var request = new AlarmClearRequest(alarm.MemberId, alarm.Type);
        ConfirmAndSend(alarm.ToString(), "Clear", request);
    });

    private KvAlarm[] All() => EndOnFailure(Used, () => Send(GetKvAlarmCommand.ReadAsync));
}
