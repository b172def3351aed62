// The bounded queue between the background producers of a streaming cmdlet and the pipeline thread. Producers wait while it is
// full.

using System;
using System.Collections.Concurrent;
using System.Threading;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

internal sealed class OutputQueue(CancellationToken stop) : IDisposable
{
    private const int QueueLength = 1024;

    private readonly BlockingCollection<object> _queue = new(QueueLength);

    public void Dispose() => _queue.Dispose();

    public void Add(object item) => _queue.Add(item, stop);

    public void Note(KvNoteKind kind, string text) => _queue.Add(new KvNote(kind, text), stop);

    public void Fail(KvException failure) => _queue.Add(failure, stop);

    public void Complete() => _queue.CompleteAdding();

    /// <summary>Waits for the next item. Returns false if there are no more.</summary>
    /// <exception cref="System.OperationCanceledException">The command was stopped.</exception>
    public bool TryTake(out object item) => _queue.TryTake(out item, Timeout.Infinite, stop);
}

/// <summary>Receives the events of a watch and passes those that match to the pipeline thread, in order.</summary>
internal class OutputSink(OutputQueue queue, KeyRange range) : IWatchSink
{
    protected OutputQueue Queue => queue;

    protected KeyRange Range => range;

    public virtual void Change(WatchEvent change)
    {
        if (range.Matches(change.Kv.Key))
        {
            queue.Add(change);
        }
    }

    public void Verbose(string text) => queue.Note(KvNoteKind.Verbose, text);

    public void Warn(string text) => queue.Note(KvNoteKind.Warning, text);
}
