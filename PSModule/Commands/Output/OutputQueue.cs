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

    /// <summary>Returns the context of a producer, whose messages pass through this queue.</summary>
    public KvCall CallOf(KvClient client) => new(client.Options.OperationTimeout, stop, note => Add(note));

    public void Fail(KvException failure) => _queue.Add(failure, stop);

    public void Complete() => _queue.CompleteAdding();

    /// <summary>Waits for the next item. Returns false if there are no more.</summary>
    /// <exception cref="System.OperationCanceledException">The command was stopped.</exception>
    public bool TryTake(out object item) => _queue.TryTake(out item, Timeout.Infinite, stop);
}
