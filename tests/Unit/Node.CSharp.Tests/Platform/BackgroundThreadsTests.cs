using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Xunit;

namespace Kv.Node.Tests.Platform;

/// <summary>Tests the thread for logins and large responses.</summary>
public sealed class BackgroundThreadsTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public async Task Beside_a_busy_program_it_gets_what_any_thread_gets()
    {
        using var thread = new BackgroundThreads("test", 1);

        Assert.Equal(ThisThread.Niceness(), await thread.RunAsync(ThisThread.Niceness, CancellationToken.None));
    }

    [Fact]
    public async Task A_waiting_thread_does_not_keep_its_last_work()
    {
        using var thread = new BackgroundThreads("test", 1);
        var result = await RunAsync(thread);

        await Eventually.Holds(
            () =>
            {
                GC.Collect();
                return !result.IsAlive;
            },
            "the work is collected");
    }

    private static Task<WeakReference> RunAsync(BackgroundThreads thread)
    {
        var state = new object();
        return thread.RunAsync(() => new WeakReference(state), CancellationToken.None);
    }
}
