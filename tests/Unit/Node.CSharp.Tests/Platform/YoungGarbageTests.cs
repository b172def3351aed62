using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Platform;

public sealed class YoungGarbageTests
{
    [Theory]
    [InlineData(new[] { 200, 200, 200, 200, 200, 200, 200 }, "-----x-")]
    [InlineData(new[] { 600, 600, 9_000, 600 }, "----")]
    [InlineData(new[] { 9_000, 100, 100, 0, 0 }, "-x---")]
    public void Garbage_is_collected_only_while_little_is_allocated(int[] kibibytes, string collections)
    {
        var (young, allocated) = (new YoungGarbage(), 0L);

        var marks = kibibytes.Select(more => young.NeedsCollection(allocated += more << 10) ? 'x' : '-');

        Assert.Equal(collections, string.Concat(marks));
    }
}
