using Kv.Node.Engine.Replication;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class StoreQuotaTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(768, 100_000, 256)]
    [InlineData(4_096, 0, 2_048)]
    [InlineData(768, 500, 256)]
    [InlineData(4_096, 1_000, 2_048)]
    [InlineData(4_096, 5_500, 2_048)]
    [InlineData(4_096, 15_000, 5_000)]
    [InlineData(4_096, 100_000, 8_192)]
    public void The_default_is_a_third_of_the_disk_within_limits_or_of_a_small_memory(long memory, long disk, long quota) =>
        Assert.Equal(quota * MiB, StoreQuota.DefaultFor(memory * MiB, disk * MiB));
}
