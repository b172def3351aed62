using System.Collections.Concurrent;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Tests.Leases;

/// <summary>Real threads for an engine whose clock a test controls. The test can wait for them, and make the log hang.</summary>
internal sealed class EngineThreads : IThreads
{
    private readonly ProcessThreads _real = ProcessThreads.Instance;
    private readonly ConcurrentDictionary<Served, bool> _served = new();
    private volatile TaskCompletionSource? _hang;

    /// <summary>True if all workers that can run have finished their work.</summary>
    public bool IsIdle => _served.Keys.All(served => served.Signal.IsIdle || (served.IsLog && _hang is not null));

    public void HangLog() => _hang = new TaskCompletionSource();

    public void ResumeLog() => Interlocked.Exchange(ref _hang, null)?.SetResult();

    public IDisposable Serve(string name, IWork work, Action<Exception> onFault)
    {
        var served = new Served(this, work, isLog: name == "wal");
        _served[served] = true;
        served.Worker = _real.Serve(name, served, fault =>
        {
            _served.TryRemove(served, out _);
            onFault(fault);
        });
        return served;
    }

    public Task Run(Action action) => _real.Run(action);

    public Task Run(Func<Task> action) => _real.Run(action);

    public Task<T> ReadAsync<T>(Func<T> read) => _real.ReadAsync(read);

    public void Both(Action first, Action second) => _real.Both(first, second);

    private sealed class Served(EngineThreads threads, IWork work, bool isLog) : IWork, IDisposable
    {
        public IDisposable? Worker { get; set; }

        public bool IsLog => isLog;

        public WorkSignal Signal => work.Signal;

        public void RunOnce()
        {
            if (isLog)
            {
                threads._hang?.Task.Wait();
            }

            work.RunOnce();
        }

        public void Dispose()
        {
            threads._served.TryRemove(this, out _);
            Worker?.Dispose();
        }
    }
}
