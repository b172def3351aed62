using Kv.Node.Api.Budgets;
using Xunit;

namespace Kv.Node.Tests.Changes;

public sealed class UploadPaceTests
{
    [Theory]
    [InlineData(125_000, 30)]
    [InlineData(50_000_000, 30)]
    [InlineData(62_500, 10)]
    [InlineData(1, 0)]
    public void An_upload_loses_time_only_below_the_minimum_speed(int bytesPerSecond, int secondsLeft)
    {
        var clock = new FakeTimeProvider();
        var pace = new UploadPace(clock);
        for (var second = 0; second < 40; second++)
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            pace.Count(bytesPerSecond);
        }

        Assert.Equal(TimeSpan.FromSeconds(secondsLeft), pace.Left);
    }
}
