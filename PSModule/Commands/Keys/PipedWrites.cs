using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>A cmdlet's use of a <see cref="WriteQueue"/>: reports its failures on the pipeline thread, and
/// makes other requests of the runspace wait for it.</summary>
internal sealed class PipedWrites : IDisposable
{
    private readonly KvConnectedCommandBase _command;
    private readonly KvSession _session;
    private readonly WriteQueue _queue;
    private readonly Action<KvException, byte[]> _report;

    /// <param name="report">Receives the failure of each key.</param>
    public PipedWrites(
        KvConnectedCommandBase command,
        KvSession session,
        WriteQueue queue,
        Action<KvException, byte[]> report)
    {
        (_command, _session, _queue, _report) = (command, session, queue, report);
        session.FlushWrites();
        session.Add(queue);
    }

    public void Add(KeyWrite write)
    {
        do
        {
            ReportFailures();
        }
        while (!_queue.TryAdd(write));
    }

    /// <summary>Returns when each write has succeeded or has been reported.</summary>
    public void Complete()
    {
        do
        {
            _queue.Flush();
        }
        while (ReportFailures());
    }

    /// <summary>Writes the keys received before another command of the pipeline failed, as if there were no
    /// queue.</summary>
    public void Dispose()
    {
        if (!_command.Stop.IsCancellationRequested)
        {
            _queue.Flush();
            if (_queue.FindFailure() is { } failure)
            {
                // After break or throw in an earlier command, the pipeline has no error stream.
                _command.Host.UI.WriteErrorLine($"Not all piped keys were written: {failure.Message}");
            }
        }

        _session.Remove(_queue);
    }

    /// <summary>Returns true if there were any failures.</summary>
    private bool ReportFailures()
    {
        _command.WriteNotes(_queue.Call);
        var isAny = false;
        while (_queue.TryTakeFailure(out var writes, out var failure))
        {
            isAny = true;
            Array.ForEach(writes, write => _report(failure!, write.Key));
        }

        return !_command.Stop.IsCancellationRequested ? isAny : throw new PipelineStoppedException();
    }
}
