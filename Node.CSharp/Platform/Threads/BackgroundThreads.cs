using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Kv.Node.Protocol;

namespace Kv.Node.Platform.Threads;

/// <summary>Threads with a queue for work that takes long or waits for the disk, and would delay short work on the thread pool. They have
/// normal priority, because otherwise users could not log in while another program uses all CPU time.</summary>
internal sealed class BackgroundThreads : IDisposable
{
    private readonly BlockingCollection<Action> _work;

    /// <param name="waitingMax">Maximum number of queued work items.</param>
    public BackgroundThreads(string name, int waitingMax, int count = 1)
    {
        _work = new BlockingCollection<Action>(waitingMax);
        for (var i = 0; i < count; i++)
        {
            new Thread(Run) { IsBackground = true, Name = name }.Start();
        }
    }

    /// <summary>True if the work can be part of the response to a write. A full queue must then not report
    /// "too many requests", because clients would repeat the write.</summary>
    public bool FollowsWrites { get; init; }

    /// <summary>Queues work and completes with its result.</summary>
    /// <param name="token">Checked before the work starts.</param>
    /// <exception cref="EtcdException">The queue is full.</exception>
    public Task<T> RunAsync<T>(Func<T> work, CancellationToken token)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isQueued = !_work.IsAddingCompleted && _work.TryAdd(() =>
        {
            if (token.IsCancellationRequested)
            {
                done.TrySetCanceled(token);
                return;
            }

            try
            {
                done.TrySetResult(work());
            }
            catch (Exception error)
            {
                done.TrySetException(error);
            }
        });
        if (!isQueued)
        {
            throw FollowsWrites ? EtcdErrors.ResponseQueueFull : EtcdErrors.TooManyRequests;
        }

        return done.Task;
    }

    public void Dispose() => _work.CompleteAdding();

    private void Run()
    {
        while (TryRunNext())
        {
        }
    }

    /// <summary>A method of its own, so that a waiting thread does not refer to its last work. That would keep a whole state in
    /// memory, and the files of its values on disk.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool TryRunNext()
    {
        var isTaken = _work.TryTake(out var work, Timeout.Infinite);
        work?.Invoke();
        return isTaken;
    }
}
