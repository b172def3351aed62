using Kv.Common.Recovery;
using Kv.Node.Storage;
using Xunit;

namespace Kv.Node.Tests.Storage;

public sealed class RevisionBumpTests
{
    [Theory]
    [InlineData(5, 3_600, 3_600_000_000)]
    [InlineData(3_000_000_000, 3_600, 3_600_000_000)]
    [InlineData(3_600_000_000, 3_600, 4_600_000_000)]
    [InlineData(5, -3_600, 1_000_000_005)]
    public void The_revision_follows_the_clock_unless_the_clock_is_behind(
        long saved, int seconds, long expected)
    {
        var epoch = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        Assert.Equal(expected, saved + RevisionBump.Of(saved, epoch.AddSeconds(seconds)));
    }
}
