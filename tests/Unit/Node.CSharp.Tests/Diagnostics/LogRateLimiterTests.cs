using Kv.Node.Diagnostics;
using Xunit;

namespace Kv.Node.Tests.Diagnostics;

/// <summary>Tests the rate limit for log messages that clients can cause.</summary>
public sealed class LogRateLimiterTests
{
    [Fact]
    public void Some_lines_a_second_are_told_and_the_rest_are_counted()
    {
        var clock = new FakeTimeProvider();
        var lines = new LogRateLimiter(2, clock);
        Assert.Equal([(true, 0), (true, 0), (false, 0), (false, 1)], Enumerable.Range(0, 4).Select(_ => Take()));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([(true, 2), (true, 0), (false, 0)], Enumerable.Range(0, 3).Select(_ => Take()));

        (bool, int) Take() => (lines.TryTake(out var untold), untold);
    }
}
