using Kv.Core.Apply;
using Kv.Node.Api.Watch;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>Tests the wait for a single change, which locks and elections use.</summary>
public sealed class ChangeWaitTests
{
    private static readonly WatchRange Key = WatchRange.Of(TestStore.Bytes("k"), default);

    [Fact]
    public async Task It_ends_with_the_next_change_that_counts()
    {
        await using var fixture = new WatchFixture();
        fixture.Store.Put("k");
        using var wait = fixture.Hub.Expect(Key, WatcherFlags.NoPut);
        fixture.Store.Put("other");
        fixture.Store.Put("k");
        fixture.Hub.Advance();
        Assert.False(wait.Revision.IsCompleted);

        var deleted = fixture.Store.Delete("k");
        fixture.Store.Put("k");
        fixture.Store.Delete("k");

        Assert.Equal(deleted, await wait.Revision);
    }

    [Fact]
    public async Task It_ends_if_a_change_may_have_been_compacted()
    {
        await using var fixture = new WatchFixture();
        using var wait = fixture.Hub.Expect(Key, WatcherFlags.None);
        var next = fixture.Store.State.Revision + 1;

        fixture.Store.Apply(
            TestStore.PutCommand("k", "1"), TestStore.PutCommand("k", "2"), TestStore.PutCommand("k", "3"),
            Command.NewCompact(next + 2));

        Assert.Equal(next, await wait.Revision);
    }

    [Fact]
    public async Task Nothing_is_left_of_it()
    {
        await using var fixture = new WatchFixture();
        using (var over = fixture.Hub.Expect(Key, WatcherFlags.None))
        using (fixture.Hub.Expect(Key, WatcherFlags.None))
        {
            Assert.Equal(2, fixture.Hub.SyncedCount);
            fixture.Store.Put("k");
            await over.Revision;
        }

        using (fixture.Hub.Expect(Key, WatcherFlags.None))
        {
        }

        Assert.Equal(0, fixture.Hub.SyncedCount);
    }
}
