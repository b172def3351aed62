using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Changes;

public sealed class ChangeMemoryTests
{
    /// <param name="memories">The available memory of each member: 0 for no limit, and -1 for no
    /// report.</param>
    [Theory]
    [InlineData(new long[] { 8_000 }, 1, 0, 0, 1_000, "m0")]
    [InlineData(new long[] { 90_000, 8_000, 90_000 }, 3, 0, 0, 800, "m1")]
    [InlineData(new long[] { 90_000, 8_000 }, 1, 0, 0, 1_000, "m1")]
    [InlineData(new long[] { 0, -1, 8_000 }, 3, 0, 0, 800, "m2")]
    [InlineData(new long[] { 8_000, 9_000, 9_000 }, 3, 4_000, 0, 200, "m0")]
    [InlineData(new long[] { 8_000, 9_000, 9_000 }, 3, 0, 10, 160, "m0")]
    [InlineData(new long[] { 8_000 }, 1, 7_000, 0, 0, "m0")]
    public void The_member_with_the_least_memory_limits_a_change(
        long[] memories, int voters, long storeBytes, int items, long bytesMax, string member)
    {
        var memory = ChangeMemory.Of(memories.Select(Member), voters);

        memory.Require(bytesMax, items, storeBytes);
        var refusal = Assert.Throws<EtcdException>(() => memory.Require(bytesMax + 1, items, storeBytes));

        Assert.StartsWith(EtcdErrors.RequestTooLarge.Message, refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"the memory of member {member} ", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Members_without_a_memory_limit_do_not_limit_a_change()
    {
        var memory = ChangeMemory.Of([Member(0, 0), Member(0, 1)], voters: 2);

        Assert.Null(Record.Exception(() => memory.Require(ChangeLimits.MessageBytesMax, 1, 1 << 30)));
    }

    private static VoterCapacity Member(long memory, int number)
    {
        var capacity =
            memory < 0 ? null : new StoreCapacity(0, 0, 0, new(0, memory / StoreQuota.MemoryShare));
        return new($"m{number}", capacity, ReportedAtSize: 0, IsConnected: false);
    }
}
