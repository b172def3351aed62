// Tests the order in which a thread runs its deferred work, and when other threads run it.
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Xunit;

namespace Kv.Node.Tests.Platform;

public sealed class DeferredWorkTests
{
    private readonly List<string> _done = [];

    [Fact]
    public void It_comes_after_what_the_thread_is_at_and_the_disk_last()
    {
        DeferredWork.Within(
            _ =>
            {
                Assert.True(DeferredWork.TryRunLast(_ => Do("disk", then: "answer"), null));
                Assert.False(DeferredWork.TryRunLast(_ => Do("another disk"), null));
                DeferredWork.Run(_ => Do("first", then: "third"), null);
                DeferredWork.Run(_ => Do("second"), null);
                Do("request");
            },
            null);

        Assert.Equal(["request", "first", "second", "third", "disk", "answer"], _done);
        Assert.False(DeferredWork.IsOpen);
    }

    [Fact]
    public void A_thread_can_catch_up_at_once()
    {
        DeferredWork.Within(
            _ =>
            {
                DeferredWork.TryRunLast(_ => Do("disk"), null);
                DeferredWork.Run(_ => Do("answer"), null);
                DeferredWork.CatchUp();
                Do("the rest");
            },
            null);

        Assert.Equal(["answer", "the rest", "disk"], _done);
    }

    [Fact]
    public async Task A_thread_with_more_to_do_hands_the_disk_over()
    {
        var done = new TaskCompletionSource<int>();
        DeferredWork.Within(
            _ =>
            {
                DeferredWork.TryRunLast(_ => done.SetResult(Environment.CurrentManagedThreadId), null);
                DeferredWork.HandOverLast();
                // This thread is blocked, so another one must run the work.
                Assert.NotEqual(Environment.CurrentManagedThreadId, done.Task.WaitAsync(Eventually.TimeLimit).GetAwaiter().GetResult());
            },
            null);

        await done.Task;
    }

    [Fact]
    public async Task Other_threads_leave_it_to_the_pool()
    {
        var done = new TaskCompletionSource<bool>();

        DeferredWork.Run(_ => done.SetResult(Thread.CurrentThread.IsThreadPoolThread), null);

        Assert.True(await done.Task.WaitAsync(Eventually.TimeLimit));
        Assert.False(DeferredWork.TryRunLast(_ => { }, null));
    }

    [Fact]
    public async Task After_a_fault_others_do_what_the_thread_has_put_off()
    {
        var next = new TaskCompletionSource();
        var last = new TaskCompletionSource();

        Assert.Throws<InvalidOperationException>(() => DeferredWork.Within(
            _ =>
            {
                DeferredWork.Run(_ => next.SetResult(), null);
                DeferredWork.TryRunLast(_ => last.SetResult(), null);
                throw new InvalidOperationException();
            },
            null));

        Assert.False(DeferredWork.IsOpen);
        await Task.WhenAll(next.Task, last.Task).WaitAsync(Eventually.TimeLimit);
    }

    private void Do(string name, string? then = null)
    {
        _done.Add(name);
        if (then is not null)
        {
            DeferredWork.Run(_ => Do(then), null);
        }
    }
}
