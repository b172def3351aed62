namespace Kv.Node.Platform.Threads;

/// <summary>Queues small work items that a thread runs after its current callback. Waking another thread would cost more
/// than most of these items, and running them immediately could delay others that wait for this thread's locks.</summary>
internal sealed class DeferredWork
{
    [ThreadStatic]
    private static DeferredWork? _ofThread;

    private readonly Queue<(Action<object?> Work, object? State)> _next = new();
    private (Action<object?> Work, object? State)? _last;
    private bool _isOpen;

    /// <summary>Whether this thread accepts deferred work.</summary>
    public static bool IsOpen => _ofThread is { _isOpen: true };

    /// <summary>Runs a work item, followed by all work it defers.</summary>
    public static void Within(Action<object?> work, object? state)
    {
        var thread = _ofThread ??= new DeferredWork();
        if (thread._isOpen)
        {
            work(state);
            return;
        }

        thread._isOpen = true;
        try
        {
            work(state);
            thread.RunAll();
        }
        finally
        {
            thread._isOpen = false;
            thread.HandOverRest();
        }
    }

    /// <summary>Runs a work item after this thread's current callback, or on the thread pool if the thread does not
    /// accept deferred work.</summary>
    public static void Run(Action<object?> work, object? state)
    {
        if (_ofThread is { _isOpen: true } thread)
        {
            thread._next.Enqueue((work, state));
        }
        else if (Promise.UsesPool)
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, state, preferLocal: false);
        }
        else
        {
            work(state);
        }
    }

    /// <summary>Like <see cref="Run"/>, but runs the item after all others, because it may wait for the disk. Only
    /// available on threads that accept deferred work, and for one item at a time.</summary>
    /// <returns>False if the item could not be queued.</returns>
    public static bool TryRunLast(Action<object?> work, object? state)
    {
        if (_ofThread is not { _isOpen: true, _last: null } thread)
        {
            return false;
        }

        thread._last = (work, state);
        return true;
    }

    /// <summary>Moves the last item to the thread pool, because this thread has other work to do first.</summary>
    public static void HandOverLast()
    {
        if (_ofThread is { _last: { } last } thread)
        {
            thread._last = null;
            ThreadPool.UnsafeQueueUserWorkItem(last.Work, last.State, preferLocal: false);
        }
    }

    /// <summary>Runs this thread's deferred work now, except for the last item.</summary>
    public static void CatchUp() => _ofThread?.RunNext();

    private void RunAll()
    {
        RunNext();
        while (_last is { } last)
        {
            _last = null;
            last.Work(last.State);
            RunNext();
        }
    }

    /// <summary>After an exception, other threads may still be waiting for this thread's deferred work.</summary>
    private void HandOverRest()
    {
        while (_next.TryDequeue(out var next))
        {
            Run(next.Work, next.State);
        }

        HandOverLast();
    }

    private void RunNext()
    {
        while (_next.TryDequeue(out var next))
        {
            next.Work(next.State);
        }
    }
}
