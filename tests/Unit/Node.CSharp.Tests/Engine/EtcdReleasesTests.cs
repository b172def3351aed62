using Kv.Node.Engine.EtcdInterop;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class EtcdReleasesTests
{
    [Theory]
    [InlineData("3.4.23 3.4.23 3.5.16", "3.4.23")]
    [InlineData("3.4.23 3.5.16 3.5.16", "3.5.16")]
    [InlineData("3.5.9 3.5.16", "3.5.16")]
    [InlineData("unknown 3.5.16 unknown", "3.5.16")]
    [InlineData("", "")]
    public void The_release_of_most_members_is_followed(string members, string followed) =>
        Assert.Equal(followed, EtcdReleases.MostCommonOf(members.Split(' ')));
}
