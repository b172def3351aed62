using System.Management.Automation;
using Kv.Client.Core.Messages;

namespace Kv.PowerShell.Commands;

/// <summary>Lets a suspended task run again.</summary>
[Cmdlet(VerbsLifecycle.Resume, "KvTask", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(void))]
public sealed class ResumeKvTaskCommand : TaskChangeCommandBase
{
    private protected override string Action => "Resume on all machines";

    private protected override Task<Response?> ChangeAsync(TaskStore store, Call call) =>
        store.ResumeAsync(call);
}
