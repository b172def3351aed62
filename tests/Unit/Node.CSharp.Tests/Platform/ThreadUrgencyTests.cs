using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Xunit;

namespace Kv.Node.Tests.Platform;

/// <summary>Tests the kernel's scheduling attributes of urgent threads.</summary>
public sealed class ThreadUrgencyTests
{
    /// <summary>The first kernel version with configurable time slices for normal threads.</summary>
    private static readonly Version KnowsSlices = new(6, 12);

    [Fact]
    [Trait("Needs", "linux")]
    public void An_urgent_thread_keeps_its_priority_and_gets_a_shorter_slice()
    {
        var (before, after) = OnItsThread(ThreadUrgency.Raise, ThisThread.Niceness);
        var (longer, shorter) = OnItsThread(ThreadUrgency.Raise, ThisThread.Slice);

        Assert.Equal(before, after);
        Assert.True(shorter < longer || Environment.OSVersion.Version < KnowsSlices, $"{longer} ns, then {shorter} ns");
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void A_policy_that_the_operator_has_chosen_stays()
    {
        var (_, after) = OnItsThread(
            () =>
            {
                ThisThread.SetBatchPolicy();
                ThreadUrgency.Raise();
            },
            ThisThread.Policy);

        Assert.Equal(ThisThread.BatchPolicy, after);
    }

    private static (long Before, long After) OnItsThread(Action change, Func<long> look)
    {
        (long, long) seen = default;
        var thread = new Thread(() =>
        {
            var before = look();
            change();
            seen = (before, look());
        });
        thread.Start();
        thread.Join();
        return seen;
    }
}
