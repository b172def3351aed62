using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Engine.Membership;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests that a healthy cluster has no alarms.</summary>
public sealed class AlarmTests
{
    [Fact]
    public async Task A_follower_that_has_not_applied_the_compaction_of_an_empty_store_is_not_corrupt()
    {
        await using var cluster = new EngineCluster(3, options => options with { CompactHashCheckTime = TimeSpan.FromSeconds(1) });
        var leader = await cluster.LeaderAsync();
        var slow = (cluster.IndexOf(leader) + 1) % 3;
        await leader.GrantAsync(1, 60);
        await leader.PutAsync("lock", 1);
        await leader.Store.ProposeOwnAsync(Command.NewCompact(2), default);
        await leader.Store.ProposeOwnAsync(Command.NewLeaseRevoke(1), default);
        await cluster.PassUntilAsync(() => cluster.Engines[slow]!.Store.State.Revision == 3);

        cluster.Threads[slow].HangLog();
        await leader.Store.ProposeOwnAsync(Command.NewCompact(3), default);
        await cluster.PassAsync(TimeSpan.FromSeconds(10));

        Assert.NotEqual((await leader.Hashes.AtAsync(3, default)).Hash, (await cluster.Engines[slow]!.Hashes.AtAsync(3, default)).Hash);
        Assert.Empty(leader.Store.State.Alarms);
    }

    [Fact]
    public async Task The_space_alarm_of_a_removed_member_clears_itself()
    {
        await using var cluster = new EngineCluster(3, options => options with { QuotaAutoClear = true });
        var leader = await cluster.LeaderAsync();
        var gone = (cluster.IndexOf(leader) + 1) % 3;
        var id = cluster.Engines[gone]!.Context.MemberId;
        await cluster.StopAsync(gone);
        await leader.Store.ProposeOwnAsync(Command.NewAlarmRaise(id, AlarmKind.NoSpace), default);
        Assert.Single(leader.Store.State.Alarms);

        var removal = leader.Membership.ChangeHereAsync(MembershipRequest.Remove(id), default);
        await cluster.PassUntilAsync(() => removal.IsCompleted);
        await removal;
        await cluster.PassUntilAsync(() => leader.Store.State.Alarms.Count == 0);
    }

    [Fact]
    public async Task The_space_alarm_of_a_member_that_is_down_clears_itself()
    {
        await using var cluster = new EngineCluster(3, options => options with { QuotaAutoClear = true });
        var leader = await cluster.LeaderAsync();
        var down = cluster.Engines[(cluster.IndexOf(leader) + 1) % 3]!.Context.MemberId;
        cluster.Cut.Add(down);
        await leader.Store.ProposeOwnAsync(Command.NewAlarmRaise(down, AlarmKind.NoSpace), default);
        Assert.Single(leader.Store.State.Alarms);

        await cluster.PassUntilAsync(() => leader.Store.State.Alarms.Count == 0);
    }

    [Fact]
    public async Task A_compaction_clears_the_alarm_even_if_live_keys_nearly_fill_the_store()
    {
        await using var cluster = new EngineCluster(
            1, options => options with { QuotaAutoClear = true, QuotaBackendBytes = 100_000 });
        var engine = await cluster.LeaderAsync();
        await engine.PutAsync(new string('k', 93_000));
        while (engine.Store.State.SizeBytes < 100_000)
        {
            await engine.PutAsync("k");
        }

        var raise = Command.NewAlarmRaise(engine.Context.MemberId, AlarmKind.NoSpace);
        await engine.Store.ProposeOwnAsync(raise, default);
        await cluster.PassAsync(TimeSpan.FromSeconds(2));
        Assert.Single(engine.Store.State.Alarms);

        await engine.Store.ProposeOwnAsync(Command.NewCompact(engine.Store.State.Revision), default);
        await cluster.PassUntilAsync(() => engine.Store.State.Alarms.Count == 0);
    }
}
