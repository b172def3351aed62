using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Platform;

public sealed class IdleGarbageTests
{
    [Theory]
    [InlineData(new[] { 200, 200, 200, 200, 200, 200 }, "--x--x")]
    [InlineData(new[] { 600, 600, 9_000, 600 }, "----")]
    [InlineData(new[] { 9_000, 100, 100, 0, 0 }, "-x---")]
    public void Garbage_is_collected_only_while_little_is_allocated(int[] kibibytes, string collections)
    {
        var (idle, allocated) = (new IdleGarbage(), 0L);

        Assert.Equal(collections, string.Concat(kibibytes.Select(more => idle.NeedsCollection(allocated += more << 10) ? 'x' : '-')));
    }
}
