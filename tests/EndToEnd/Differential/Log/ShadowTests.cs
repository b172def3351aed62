using Xunit;

namespace Differential.Log;

/// <summary>Tests that a kvnode in a cluster of etcd has the same data, and reports any difference.</summary>
public sealed class ShadowTests
{
    [Fact]
    public async Task It_has_the_same_data_whatever_is_asked_of_etcd_and_of_itself() =>
        Assert.True(await ShadowRun.PlayAsync(seed: 1, (_, step) => step < 300, TextWriter.Null) > 0);

    [Fact]
    public async Task It_tells_and_leaves_if_the_members_of_etcd_differ()
    {
        var log = await ShadowRun.SpoilAsync();

        Assert.Contains("the etcd members differ among themselves", log, StringComparison.Ordinal);
        // Two of the three etcd members have applied the write next to the rejected read, and so has this member.
        Assert.Contains("e2, e3 and this member", log, StringComparison.Ordinal);
    }
}
