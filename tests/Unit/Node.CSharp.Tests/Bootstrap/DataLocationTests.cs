using Kv.Common.Platform;
using Kv.Node.Hosting;
using Kv.Node.Tests.Platform;
using Xunit;

namespace Kv.Node.Tests.Bootstrap;

[Trait("Needs", "linux")]
public sealed class DataLocationTests
{
    [Theory]
    [InlineData("/vol", "/other", "/vol")]
    [InlineData("/vol /vol/kv", "/vol", "/vol/kv")]
    [InlineData("/vol /vol/kv", "/vol/kv", null)]
    [InlineData("/vol", "/vol/kv", null)]
    [InlineData("/vo /vol/kv/data2", "/other", null)]
    public void Only_the_innermost_volume_must_be_mounted(string planned, string mounted, string? missing) =>
        Assert.Equal(missing, DataLocation.FindUnmounted("/vol/kv/data", planned.Split(' '), [mounted]));

    [Fact]
    public void An_error_does_not_mean_that_a_directory_has_moved()
    {
        using var directory = new TemporaryDirectory();
        var path = Path.Combine(directory.Root, "log");
        Assert.Equal((0UL, 0UL), NativeFiles.Identify(path));

        File.CreateSymbolicLink(path, path);
        Assert.Null(NativeFiles.Identify(path));
    }
}
