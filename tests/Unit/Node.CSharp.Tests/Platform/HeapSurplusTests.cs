using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Platform;

public sealed class HeapSurplusTests
{
    [Theory]
    [InlineData(1, 430, 30, "1 3 7 15 31 63 95")]
    [InlineData(100, 430, 30, "")]
    [InlineData(1, 80, 30, "")]
    [InlineData(1, 4_000, 300, "")]
    public void Only_a_calm_and_oversized_heap_of_a_small_store_is_collected_ever_more_rarely(
        long allocatedEach, long committed, long store, string expected)
    {
        var surplus = new HeapSurplus();
        var calls = Enumerable.Range(1, 100)
            .Where(
                call => surplus.NeedsCollection((call * allocatedEach) << 20, committed << 20, store << 20));
        Assert.Equal(expected, string.Join(' ', calls));
    }

    [Fact]
    public void A_compaction_ends_the_pause()
    {
        var surplus = new HeapSurplus();
        Assert.True(surplus.NeedsCollection(0, 400 << 20, 100 << 20));
        Assert.True(surplus.NeedsCollection(0, 400 << 20, 10 << 20));
        Assert.False(surplus.NeedsCollection(0, 400 << 20, 10 << 20));
    }
}
