// A worker must never run two items at the same time, lose one, or run one after it has ended.
using System.Collections.Concurrent;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class WorkerTests
{
    private static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    [Fact]
    public void Idle_work_runs_inline_and_else_on_its_thread()
    {
        var work = new Counting();
        using var worker = work.Start();
        work.Put(runInline: false);
        work.WaitFor(1);
        Assert.Equal(["work"], work.Runners);

        work.PutWhenIdle();

        work.WaitFor(2);
        Assert.Equal(["work", Environment.CurrentManagedThreadId.ToString()], work.Runners);
    }

    [Fact]
    public async Task Nothing_is_lost_or_done_twice_at_once_whoever_brings_it()
    {
        const int perThread = 20_000;
        var work = new Counting();
        using (work.Start())
        {
            await Task.WhenAll(Enumerable.Range(0, 4).Select(thread => Task.Run(() =>
            {
                for (var i = 0; i < perThread; i++)
                {
                    work.Put(runInline: (i + thread) % 3 != 0);
                }
            })));
            work.WaitFor(4 * perThread);
        }

        Assert.Equal(4 * perThread, work.Done);
        Assert.False(work.Overlapped);
    }

    [Fact]
    public void What_still_waits_is_done_at_the_end_and_nothing_after_it()
    {
        var work = new Counting();
        var worker = work.Start();
        work.PutQuietly();

        worker.Dispose();
        Assert.Equal(1, work.Done);

        work.Put(runInline: true);
        work.Put(runInline: false);
        Assert.Equal(1, work.Done);
    }

    [Fact]
    public void An_end_waits_for_an_inline_run()
    {
        var work = new Counting();
        var worker = work.Start();
        work.WaitUntilOpen();
        using var inside = new ManualResetEventSlim();
        using var goOn = new ManualResetEventSlim();
        work.OnRun = () =>
        {
            inside.Set();
            Assert.True(goOn.Wait(TimeLimit));
        };
        var inline = new Thread(() => work.Put(runInline: true));
        inline.Start();
        Assert.True(inside.Wait(TimeLimit));
        var stopper = new Thread(worker.Dispose);

        stopper.Start();
        Assert.False(stopper.Join(TimeSpan.Zero));
        goOn.Set();

        Assert.True(stopper.Join(TimeLimit));
        Assert.True(inline.Join(TimeLimit));
        Assert.Equal((1, false), (work.Done, work.Overlapped));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_fault_is_told_once_and_ends_the_work(bool runInline)
    {
        var work = new Counting { OnRun = () => throw new InvalidOperationException("broken") };
        var worker = work.Start();
        work.WaitUntilOpen();

        work.Put(runInline);
        Assert.True(SpinWait.SpinUntil(() => !work.Faults.IsEmpty, TimeLimit));
        work.Put(runInline: true);
        work.Put(runInline: false);
        worker.Dispose();

        Assert.Equal("broken", Assert.Single(work.Faults).Message);
        Assert.Equal(1, work.Runs);
    }

    private sealed class Counting : IWork
    {
        private readonly ConcurrentQueue<int> _queue = new();
        private int _inside;
        private volatile int _done;

        public WorkSignal Signal { get; } = new();

        public ConcurrentQueue<string> Runners { get; } = new();

        public ConcurrentQueue<Exception> Faults { get; } = new();

        public Action? OnRun { get; set; }

        public bool Overlapped { get; private set; }

        public int Runs { get; private set; }

        public int Done => _done;

        public Worker Start()
        {
            var worker = new Worker("work", this, Faults.Enqueue);
            worker.Start();
            return worker;
        }

        public void PutQuietly() => _queue.Enqueue(0);

        public void Put(bool runInline)
        {
            PutQuietly();
            if (runInline)
            {
                Signal.SetAndRun();
            }
            else
            {
                Signal.Set();
            }
        }

        // The thread may not have released the right to run yet.
        public void PutWhenIdle()
        {
            WaitUntilOpen();
            Put(runInline: true);
        }

        public void WaitUntilOpen() => Assert.True(SpinWait.SpinUntil(() => Signal.IsIdle, TimeLimit));

        public void WaitFor(int count) => Assert.True(SpinWait.SpinUntil(() => _done >= count, TimeLimit));

        public void RunOnce()
        {
            Overlapped |= Interlocked.Exchange(ref _inside, 1) != 0;
            Runs++;
            OnRun?.Invoke();
            while (_queue.TryDequeue(out _))
            {
                if (Runners.Count < 2)
                {
                    Runners.Enqueue(Thread.CurrentThread.Name == "work" ? "work" : Environment.CurrentManagedThreadId.ToString());
                }

                _done++;
            }

            Interlocked.Exchange(ref _inside, 0);
        }
    }
}
