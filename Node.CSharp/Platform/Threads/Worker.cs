namespace Kv.Node.Platform.Threads;

/// <summary>A thread for one <see cref="IWork"/>, which other threads may also run inline (<see cref="WorkSignal"/>).
/// If the work throws, the owner is notified once and it does not run again.</summary>
internal sealed class Worker : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly IWork _work;
    private readonly Action<Exception> _onFault;
    private readonly Thread _thread;

    public Worker(string name, IWork work, Action<Exception> onFault)
    {
        (_work, _onFault) = (work, onFault);
        _thread = new Thread(Run) { Name = name, IsBackground = true };
    }

    public void Start() => _thread.Start();

    /// <summary>Stops the thread after its current run and a final run for remaining work.</summary>
    public void Stop()
    {
        _stop.Cancel();
        if (_thread.IsAlive && Thread.CurrentThread != _thread)
        {
            _thread.Join();
        }
    }

    public void Dispose()
    {
        Stop();
        _stop.Dispose();
    }

    private void Run()
    {
        ThreadUrgency.Raise();
        Action run = _work.RunOnce;
        var signal = _work.Signal;
        try
        {
            signal.Open(run, _onFault);
            if (RunUntilStopped(signal, run))
            {
                signal.Claim();
            }

            if (!signal.IsBroken)
            {
                run();
            }
        }
        catch (Exception fault)
        {
            _onFault(fault);
        }
    }

    // Returns false if the thread still has the right to run.
    private bool RunUntilStopped(WorkSignal signal, Action run)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                signal.Wait(_stop.Token);
            }
            catch (OperationCanceledException)
            {
                return true;
            }

            if (signal.IsBroken || !signal.RunUntilIdle(run, _stop.Token))
            {
                return false;
            }
        }

        return true;
    }
}
