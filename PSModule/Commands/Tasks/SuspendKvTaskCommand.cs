using System.Management.Automation;
using Kv.Client.Core.Messages;

namespace Kv.PowerShell.Commands;

/// <summary>Keeps all machines from starting a scheduled task.</summary>
[Cmdlet(VerbsLifecycle.Suspend, "KvTask", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(void))]
public sealed class SuspendKvTaskCommand : TaskChangeCommandBase
{
    private protected override string Action => "Suspend on all machines";

    private protected override Task<Response?> ChangeAsync(TaskStore store, Call call) =>
        store.SuspendAsync(Used.UserName, call);
}
