using System;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Shows what blocks a lock or election, without repeating a message.</summary>
internal sealed class WaitNotice(Cmdlet owner, string name) : IDisposable
{
    private readonly ProgressBar _progress = new(owner, $"Waiting for '{Printable.Line(name)}'", 0);
    private long _warnedAbout;
    private string? _shown;

    public void Dispose() => _progress.Dispose();

    /// <summary>Warns about the oldest key that is not a claim.</summary>
    public void Warn(LockState queue)
    {
        if (queue.Blockers.Count > 0 && queue.Blockers[0].CreateRevision != _warnedAbout)
        {
            _warnedAbout = queue.Blockers[0].CreateRevision;
            owner.WriteWarning(Printable.Line(queue.DescribeBlocker(queue.Blockers[0])));
        }
    }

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
