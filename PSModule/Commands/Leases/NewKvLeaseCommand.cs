using System;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Grants a lease, which expires unless it is renewed.</summary>
[Cmdlet(VerbsCommon.New, "KvLease", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvLease))]
public sealed class NewKvLeaseCommand : KvConnectedCommandBase
{
    /// <summary>The time to live after each renewal, as a time span, text like 5m, or seconds. The server may extend it.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SecondsTransformation]
    [TimeToLive]
    public TimeSpan TimeToLive { get; set; }

    /// <summary>The id of the new lease. By default, the server chooses one.</summary>
    [Parameter]
    [IdTransformation(IdTransformationAttribute.OfLease)]
    public long LeaseId { get; set; }

    private protected override void ProcessItem()
    {
        if (!ShouldProcess($"lease of {TimeToLive}", "Grant"))
        {
            return;
        }

        Try(LeaseId == 0 ? null : LeaseId, () =>
        {
            WriteObject(new KvLease(Send((client, call) => client.LeaseGrantAsync(TimeToLive, LeaseId, call))));
        });
    }
}
