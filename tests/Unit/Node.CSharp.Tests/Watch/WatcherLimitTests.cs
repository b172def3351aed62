using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Api.Watch;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>Tests the memory limit of watchers, and which streams a change of permissions wakes.</summary>
public sealed class WatcherLimitTests
{
    [Fact]
    public async Task Watchers_are_refused_at_the_memory_limit_until_others_end()
    {
        await using var fixture =
            new WatchFixture(new() { WatcherBytesMax = WatcherMemory.StreamBytes + 1_000 });
        await using (var session = new WatchSession(fixture))
        {
            var first = await session.CreateAsync("a");
            Assert.False((await session.CreateAsync("b")).Canceled);
            var refused = await session.CreateAsync("c");
            Assert.True(refused.Canceled);
            Assert.Contains(
                "not enough memory for more watchers", refused.CancelReason, StringComparison.Ordinal);

            fixture.Store.Put("b");
            await session.EventsAsync(1);
            session.Cancel(first.WatchId);
            await session.NextAsync();
            Assert.False((await session.CreateAsync("c")).Canceled);
        }

        Assert.Equal(0, fixture.Hub.Memory.Bytes);
    }

    [Fact]
    public async Task A_change_of_a_role_wakes_only_the_streams_of_its_users()
    {
        await using var fixture = new WatchFixture(isRunning: false);
        var state = fixture.Store.State;
        var read = new Permission(PermissionKind.Read, [1], []);
        string[] names = ["a", "b", "root"];
        var streams = names.ToDictionary(name => name, _ => new CountingOwner());
        foreach (var (name, stream) in streams)
        {
            Change(AuthChange.NewUserAdd(name, ""), AuthChange.NewRoleAdd(name));
            Change(AuthChange.NewUserGrant(name, name));
            fixture.Hub.ChangeUser(stream, "", name);
            Assert.True(
                fixture.Hub.TryJoin([new(stream, 0, WatchRange.Of(read.Key, default), default, 2)], 2));
        }

        Assert.Equal([1, 1, 1], Change(AuthChange.Enable));
        Assert.Equal([1, 1, 1], Change(AuthChange.NewRoleGrant("a", read)));
        Assert.Equal([2, 1, 1], Change(AuthChange.NewRoleRevoke("a", read.Key, [])));
        Assert.Equal([2, 2, 1], Change(AuthChange.NewRoleDelete("b"), AuthChange.NewRoleAdd("c")));
        fixture.Hub.ChangeUser(streams["a"], "a", "");
        Assert.Equal([2, 2, 1], Change(AuthChange.NewUserDelete("a")));

        int[] Change(params AuthChange[] changes)
        {
            var entries = changes.Select((change, i) => new Entry(
                state.AppliedIndex + 1 + (ulong)i, 1, EntryKind.Normal,
                CommandCodec.Encode(1, Command.NewAuth(change), Caller.Node)));
            state = StoreMachine.Apply(state, [.. entries], []);
            fixture.Hub.Publish(state);
            fixture.Hub.Advance();
            return [.. streams.Values.Select(stream => stream.Wakes)];
        }
    }

    private sealed class CountingOwner : IWatcherOwner
    {
        public int Wakes { get; private set; }

        public bool TryOffer(Watcher watcher, Row row) => true;

        public void OnDropped(Watcher watcher, long next) => Assert.Fail("the watcher was dropped");

        public void Wake() => Wakes++;
    }
}
