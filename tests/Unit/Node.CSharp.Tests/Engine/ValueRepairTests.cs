using Kv.Core;
using Kv.Node.Engine;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests how a member gets a damaged value from the others.</summary>
public sealed class ValueRepairTests
{
    private static readonly byte[] Value = [0];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_member_that_does_not_respond_does_not_keep_the_value_from_arriving(int silent)
    {
        await using var cluster = new EngineCluster(3);
        var (engine, damaged) = await PutAsync(cluster);
        cluster.Cut.Add(engine.Store.State.Members.Where(member => member.Id != engine.Context.MemberId).ElementAt(silent).Id);

        var finding = engine.Values.FindAsync(damaged, default);
        await cluster.PassUntilAsync(() => finding.IsCompleted);

        Assert.Equal(Value, await finding);
    }

    [Fact]
    public async Task A_value_with_another_checksum_is_not_accepted()
    {
        await using var cluster = new EngineCluster(3);
        var (engine, damaged) = await PutAsync(cluster);

        Assert.Null(await engine.Values.FindAsync(damaged with { Crc = ~damaged.Crc }, default));
    }

    private static async Task<(NodeEngine Engine, DamagedValue Value)> PutAsync(EngineCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        await leader.PutAsync("key");
        var revision = leader.Store.State.Revision;
        await cluster.PassUntilAsync(() => cluster.Engines.All(engine => engine!.Store.State.Revision == revision));
        return (leader, new DamagedValue("file", Offset: 0, revision, SubRevision: 0, Value.Length, Crc32C.Append(0, Value)));
    }
}
