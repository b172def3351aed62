using System;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Shows what blocks a lock or election, without repeating a message.</summary>
internal sealed class WaitNotice(Cmdlet owner, string name) : IDisposable
{
    private readonly ProgressBar _progress = new(owner, $"Waiting for '{Printable.Line(name)}'", 0);
    private string? _shown;

    public void Dispose() => _progress.Dispose();

    public void Show(LockState queue)
    {
        var status = Printable.Line(queue.Holders.Count > 0
            ? $"held by {queue.DescribeHolders()}"
            : $"blocked by {queue.Blockers[0]}");
        if (status != _shown)
        {
            _shown = status;
            _progress.Show(status);
            owner.WriteInformation($"Waiting for '{Printable.Line(name)}', {status}", []);
        }
    }
}
