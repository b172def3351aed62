// Waking a thread costs more than most work on a quiet node, and a put involves several workers. A thread that adds a
// small item to an idle worker may therefore run that worker itself ("inline"). The right to run a worker is exclusive:
// it is acquired when the worker is idle, and released when no work is left or passed on to the worker's own thread.
namespace Kv.Node.Platform.Threads;

/// <summary>Wakes a worker. Setting the signal again while it is set costs only one interlocked exchange.</summary>
/// <remarks>No thread ever blocks to acquire the right to run, so a worker may add work to any other worker or to
/// itself.</remarks>
internal sealed class WorkSignal : IDisposable
{
    /// <summary>Maximum number of entries that count as a small item to run inline.</summary>
    public const int FewEntries = 8;

    /// <summary>Maximum number of consecutive inline runs before the worker's own thread takes over.</summary>
    private const int InlineRunsMax = 2;

    private const int Idle = 0;
    private const int Running = 1;

    /// <summary>A thread has the right to run, and work is pending.</summary>
    private const int Pending = 2;

    /// <summary>A thread that waits for work spins for a few microseconds before it sleeps, because under load the next batch
    /// arrives soon. With more than 10 rounds it would also yield, which costs a whole time slice on a busy machine.</summary>
    private readonly ManualResetEventSlim _wake = new(false, spinCount: 10);
    private int _state;
    private volatile Action? _run;
    private volatile Action<Exception>? _onFault;

    /// <summary>True if an inline run failed. No further runs are allowed.</summary>
    public bool IsBroken { get; private set; }

    public bool IsPending => Volatile.Read(ref _state) == Pending;

    /// <summary>True if the worker is idle and may run inline.</summary>
    public bool IsIdle => Volatile.Read(ref _state) == Idle && _run is not null;

    /// <summary>Signals pending work, which runs on the worker's own thread.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _state, Pending) == Idle)
        {
            _wake.Set();
        }
    }

    /// <summary>Signals a small work item. If the worker is idle, the item is processed before this returns;
    /// otherwise the thread that has the right to run processes it.</summary>
    public void SetAndRun()
    {
        if (Interlocked.Exchange(ref _state, Pending) == Idle)
        {
            RunOrWake();
        }
    }

    /// <summary>Like <see cref="SetAndRun"/>, but for work that may wait for the disk. The calling thread runs it
    /// last, if it has no other work by then (<see cref="DeferredWork"/>).</summary>
    public void SetAndRunLast()
    {
        if (Interlocked.Exchange(ref _state, Pending) == Idle
            && !DeferredWork.TryRunLast(static signal => ((WorkSignal)signal!).RunOrWake(), this))
        {
            _wake.Set();
        }
    }

    /// <summary>Allows inline runs.</summary>
    /// <param name="onFault">Called if an inline run throws. The work does not run again after that.</param>
    public void Open(Action run, Action<Exception> onFault) => (_onFault, _run) = (onFault, run);

    /// <summary>Prevents further inline runs. A current one continues.</summary>
    public void Close() => _run = null;

    /// <summary>Blocks the worker's thread until it receives the right to run. Everything queued before
    /// <see cref="Set"/> is visible to the next run.</summary>
    public void Wait(CancellationToken token)
    {
        _wake.Wait(token);
        _wake.Reset();
    }

    /// <summary>Runs the work on the worker's thread, which has the right to run, until none is left.</summary>
    /// <returns>False if the thread was stopped and still has the right to run.</returns>
    public bool RunUntilIdle(Action run, CancellationToken stop)
    {
        while (!TryFinish(run))
        {
            if (stop.IsCancellationRequested)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Permanently acquires the right to run for the worker's thread, so that no other thread runs the work.</summary>
    public void Claim()
    {
        Close();
        if (Interlocked.Exchange(ref _state, Pending) != Idle)
        {
            // An inline run is in progress or has just passed on the right to run.
            _wake.Wait();
        }
    }

    public void Dispose() => _wake.Dispose();

    private void RunOrWake()
    {
        // If another thread has closed the signal during this run, it may be waiting for exactly this wake-up.
        if (_run is not { } run || !RunInline(run) || _run is null)
        {
            _wake.Set();
        }
    }

    // Returns true if no work is left. Otherwise the right to run passes to the worker's thread.
    private bool RunInline(Action run)
    {
        try
        {
            for (var i = 0; i < InlineRunsMax; i++)
            {
                if (TryFinish(run))
                {
                    return true;
                }
            }

            return false;
        }
        catch (Exception fault)
        {
            IsBroken = true;
            _onFault!(fault);
            return false;
        }
    }

    // Runs the work once. Returns false if more work has arrived.
    private bool TryFinish(Action run)
    {
        Interlocked.Exchange(ref _state, Running);
        run();
        return Interlocked.CompareExchange(ref _state, Idle, Running) == Running;
    }
}
