using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Platform;

public sealed class HeapSizesTests
{
    [Theory]
    [InlineData("plenty of memory", 24_000, 2_000, 1_100, 2_000, 1_000, false, false, false)]
    [InlineData("mostly gaps", 24_000, 4_100, 1_100, 4_100, 1_000, false, true, false)]
    [InlineData("just loaded", 3_200, 1_700, 1_700, 1_700, 1_650, false, false, false)]
    [InlineData("much garbage", 3_200, 1_550, 1_550, 800, 700, true, false, false)]
    [InlineData("near the limit, and stable", 3_200, 2_950, 1_900, 2_950, 1_600, false, true, false)]
    [InlineData("near the limit, and growing", 3_200, 3_020, 1_900, 2_950, 1_600, true, true, true)]
    [InlineData("filling up after a compaction", 3_200, 2_450, 2_450, 2_100, 2_100, true, false, true)]
    public void A_heap_gets_what_keeps_it_below_its_limit(
        string heap, long limit, long size, long used, long lastSize, long lastUsed, bool collects, bool defragments, bool slowsDown)
    {
        var sizes = new HeapSizes(limit, size, used, lastSize, lastUsed);

        Assert.Equal((heap, collects, new HeapAdvice(defragments, slowsDown)), (heap, sizes.NeedsCollection, sizes.Advice));
    }
}
