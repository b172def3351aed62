using System.Collections.Concurrent;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Tests.Leases;

/// <summary>Real threads for an engine whose clock a test controls. The test can wait for them, and make the log hang.</summary>
internal sealed class EngineThreads : IThreads
{
    private readonly ProcessThreads _real = ProcessThreads.Instance;
    private readonly ConcurrentDictionary<Served, bool> _served = new();
    private volatile bool _isLogHanging;

    /// <summary>True if all workers that can run have finished their work.</summary>
    public bool IsIdle => _served.Keys.All(served => served.Signal.IsIdle);

    /// <summary>Leaves the log's work undone. It must not block: without sockets between the engines, it can
    /// run inline on a thread of another member, which would hang with it.</summary>
    public void HangLog() => _isLogHanging = true;

    public void ResumeLog()
    {
        _isLogHanging = false;
        foreach (var log in _served.Keys.Where(served => served.IsLog))
        {
            log.Signal.Set();
        }
    }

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
            if (!(isLog && threads._isLogHanging))
            {
                work.RunOnce();
            }
        }

        public void Dispose()
        {
            threads._served.TryRemove(this, out _);
            Worker?.Dispose();
        }
    }
}
