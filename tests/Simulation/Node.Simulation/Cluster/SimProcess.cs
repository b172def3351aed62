using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Simulation.Time;

namespace Kv.Simulation.Cluster;

/// <summary>A member's process, from start to end. All its code runs in events of the run's single queue: the work of
/// its threads, the continuations of its tasks, and its timers. Events after its end are ignored.</summary>
internal sealed class SimProcess : IThreads
{
    public const string LogThread = "wal", ApplierThread = "apply";

    private static readonly CancellationToken Once = new(canceled: true);

    private readonly EventQueue _events;
    private readonly Chance _chance;
    private readonly SwarmOptions _swarm;
    private readonly Action<Exception> _onEscaped;
    private readonly List<SimThread> _works = [];
    private readonly List<Action> _deferred = [];

    /// <param name="chance">Determines how long operations take.</param>
    /// <param name="onEscaped">Called with uncaught exceptions, which end a process.</param>
    public SimProcess(EventQueue events, Chance chance, SwarmOptions swarm, Action<Exception> onEscaped) =>
        (_events, _chance, _swarm, _onEscaped) = (events, chance, swarm, onEscaped);

    /// <summary>The node's recorder, if there is one. It is not part of the simulation: its disk is real, and it takes
    /// no virtual time.</summary>
    public IWork? Recorder { get; private set; }

    public bool HasEnded { get; private set; }

    /// <summary>True while the process is paused (SIGSTOP); its events are deferred.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Called after each event.</summary>
    public Action Ran { get; set; } = () => { };

    /// <summary>Ends the process. None of its code runs again.</summary>
    public void End() => HasEnded = true;

    /// <summary>Maximum duration of a sync while the disk is slow; 0 otherwise. The minimum is half of it.</summary>
    public long SlowSync { get; set; }

    /// <summary>Ends the occasional slow syncs, which continue after the other faults have ended.</summary>
    public bool HasSteadyDisk { get; set; }

    /// <summary>Blocks a thread for some time, as a hung disk does. All other threads keep running.</summary>
    public void Hang(string thread, long time) => _works.Find(served => served.Name == thread && !served.IsHung)?.Hang(time);

    /// <summary>Completes when the disk can be read.</summary>
    public Task Reads { get; private set; } = Task.CompletedTask;

    public void HangReads(long time)
    {
        var done = new TaskCompletionSource();
        Reads = done.Task;
        _events.After(time, () => Run(done.SetResult));
    }

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        // Draw one delay for all, because their number depends on whether the run is recorded.
        var delay = _chance.Between(0, VirtualTime.Millisecond);
        foreach (var action in _deferred)
        {
            _events.After(delay, () => Run(action));
        }

        _deferred.Clear();
    }

    /// <summary>Runs code of the process now, after it resumes, or never.</summary>
    public void Run(Action action)
    {
        if (HasEnded)
        {
            return;
        }

        if (IsPaused)
        {
            _deferred.Add(action);
            return;
        }

        var outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new Context(this));
        try
        {
            action();
        }
        catch (Exception escaped)
        {
            _onEscaped(escaped);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }

        if (!HasEnded)
        {
            ScheduleWork();
            Ran();
        }
    }

    public IDisposable Serve(string name, IWork work, Action<Exception> onFault)
    {
        var served = new SimThread(this, work, onFault, name);
        if (name == "recorder")
        {
            Recorder = work;
        }

        if (_swarm.RunsInline)
        {
            work.Signal.Open(work.RunOnce, onFault);
        }

        _works.Add(served);
        return served;
    }

    Task IThreads.Run(Action action)
    {
        var done = new TaskCompletionSource();
        Post(() =>
        {
            try
            {
                action();
                done.SetResult();
            }
            catch (Exception error) when (error is not SimulatedCrashException)
            {
                done.SetException(error);
            }
        });
        return done.Task;
    }

    Task IThreads.Run(Func<Task> action)
    {
        var done = new TaskCompletionSource();
        Post(async () =>
        {
            try
            {
                await action();
                done.SetResult();
            }
            catch (Exception error) when (error is not SimulatedCrashException)
            {
                done.SetException(error);
            }
        });
        return done.Task;
    }

    Task<T> IThreads.ReadAsync<T>(Func<T> read)
    {
        var done = new TaskCompletionSource<T>();
        Post(async () =>
        {
            try
            {
                await Reads;
                done.SetResult(read());
            }
            catch (Exception error) when (error is not SimulatedCrashException)
            {
                done.SetException(error);
            }
        });
        return done.Task;
    }

    void IThreads.Both(Action first, Action second)
    {
        first();
        second();
    }

    private void Post(Action action) =>
        _events.After(_chance.Between(0, _swarm.ThreadDelayMax), () => Run(action));

    private void ScheduleWork()
    {
        foreach (var served in _works)
        {
            if (!served.IsPlanned && !served.IsEnded && !served.IsHung && served.Work.Signal.IsPending)
            {
                served.IsPlanned = true;
                _events.After(DelayOf(served), () => Run(served.RunOnce));
            }
        }
    }

    private long DelayOf(SimThread served) =>
        served.Work == Recorder ? 0
        : !served.IsLog ? _chance.Between(0, _swarm.ThreadDelayMax)
        : SlowSync > 0 ? _chance.Between(SlowSync / 2, SlowSync)
        : !HasSteadyDisk && _chance.Permille(_swarm.SlowSyncPermille) ? _chance.Between(0, _swarm.SlowSyncMax)
        : _chance.Between(0, _swarm.SyncMax);

    /// <summary>Work that has its own thread in a real process.</summary>
    private sealed class SimThread(SimProcess process, IWork work, Action<Exception> onFault, string name) : IDisposable
    {
        public IWork Work => work;

        public string Name => name;

        public bool IsLog => name == LogThread;

        public bool IsHung { get; private set; }

        public bool IsPlanned { get; set; }

        public bool IsEnded { get; private set; }

        public void Hang(long time)
        {
            IsHung = true;
            work.Signal.Close();
            process._events.After(time, () => process.Run(() =>
            {
                IsHung = false;
                if (process._swarm.RunsInline)
                {
                    work.Signal.Open(work.RunOnce, onFault);
                }
            }));
        }

        public void RunOnce()
        {
            IsPlanned = false;
            if (IsEnded || IsHung || work.Signal.IsBroken || !work.Signal.IsPending)
            {
                return;
            }

            try
            {
                work.Signal.RunUntilIdle(work.RunOnce, Once);
            }
            catch (Exception fault) when (fault is not SimulatedCrashException)
            {
                IsEnded = true;
                onFault(fault);
            }
        }

        /// <summary>Runs the work a last time, for an orderly shutdown.</summary>
        public void Dispose()
        {
            if (!IsEnded && !work.Signal.IsBroken)
            {
                IsEnded = true;
                work.RunOnce();
            }

            process._works.Remove(this);
        }
    }

    /// <summary>Queues continuations. Each event has its own context, so that a continuation never runs inside the code
    /// that completes its task.</summary>
    private sealed class Context(SimProcess process) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => process.Post(() => d(state));

        public override void Send(SendOrPostCallback d, object? state) =>
            throw new NotSupportedException("the simulation has only one thread");
    }
}
