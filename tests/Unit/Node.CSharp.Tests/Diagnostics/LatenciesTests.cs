using Kv.Node.Diagnostics;
using Xunit;

namespace Kv.Node.Tests.Diagnostics;

public sealed class LatenciesTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(8)]
    [InlineData(250)]
    [InlineData(1_000_000)]
    public void Percentiles_are_right_to_an_eighth(int microseconds)
    {
        var latencies = new Latencies();
        latencies.Add(TimeSpan.FromSeconds(1_000));
        var before = latencies.Read();
        for (var i = 1; i <= 100; i++)
        {
            latencies.Add(TimeSpan.FromMicroseconds(i <= 98 ? microseconds : 50 * microseconds));
        }

        var after = latencies.Read();

        Assert.Equal(100, Latencies.Count(before, after));
        Assert.InRange(Latencies.Percentile(before, after, 0.5), microseconds, (microseconds * 9 / 8) + 1);
        Assert.InRange(Latencies.Percentile(before, after, 0.99), 50 * microseconds, (50 * microseconds * 9 / 8) + 1);
        Assert.Equal(0, Latencies.Percentile(after, after, 0.5));
    }
}
