using Kv.Common.Protos;
using Kv.Node.Api.Watch;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>Tests progress notifications, on request and at intervals.</summary>
public sealed class WatchProgressTests
{
    [Fact]
    public async Task A_request_is_answered_after_all_events_up_to_its_revision()
    {
        await using var fixture = new WatchFixture(isRunning: false);
        var session = fixture.Open();
        await session.CreateAsync("k");

        var revision = fixture.Store.Put("k");
        session.RequestProgress();
        var events = await session.NextAsync();
        var progress = await session.NextAsync();

        Assert.Equal(revision, Assert.Single(events.Events).Kv.ModRevision);
        Assert.Equal(-1, progress.WatchId);
        Assert.Empty(progress.Events);
        Assert.False(progress.Created || progress.Canceled);
        Assert.Equal(revision, progress.Header.Revision);
    }

    [Fact]
    public async Task Changes_of_other_keys_count_as_progress()
    {
        await using var fixture = new WatchFixture();
        var session = fixture.Open();
        await session.CreateAsync("k");
        var revision = fixture.Store.Put("other");

        session.RequestProgress();

        Assert.Equal(revision, (await session.NextAsync()).Header.Revision);
    }

    [Fact]
    public async Task A_stream_without_watchers_stays_silent()
    {
        await using var fixture = new WatchFixture();
        var session = fixture.Open();
        session.RequestProgress();

        await session.AssertSilentAsync();
    }

    [Fact]
    public async Task A_stream_with_a_watcher_behind_stays_silent()
    {
        await using var fixture = new WatchFixture(new WatchSettings { SliceRows = 1, ResponseBytes = 1 });
        for (var i = 0; i < 10; i++)
        {
            fixture.Store.Put("k");
        }

        var session = fixture.Open();
        session.Writer.Block();
        session.Send(new WatchCreateRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("k"), StartRevision = 2 });
        session.RequestProgress();
        await session.WaitForReceiptAsync();
        session.Writer.Unblock();
        Assert.True((await session.NextAsync()).Created);

        await session.EventsAsync(10);
        await session.AssertSilentAsync();
    }

    [Fact]
    public async Task A_stream_with_a_watcher_of_the_future_stays_silent_until_it_starts()
    {
        await using var fixture = new WatchFixture();
        var session = fixture.Open();
        var start = fixture.Store.Put("other") + 2;
        await session.CreateAsync("k", start: start);
        session.RequestProgress();
        await session.AssertSilentAsync();

        var revision = fixture.Store.Put("other");
        session.RequestProgress();

        Assert.Equal(revision, (await session.NextAsync()).Header.Revision);
    }

    [Fact]
    public async Task Quiet_watchers_that_want_it_hear_their_progress_by_the_clock()
    {
        await using var fixture = new WatchFixture(new WatchSettings { ProgressInterval = TimeSpan.Zero });
        var session = fixture.Open();
        await session.CreateAsync("k");
        var wants = await session.CreateAsync("k", more: create => create.ProgressNotify = true);
        var revision = fixture.Store.Put("other");

        var progress = await session.NextAsync();
        while (progress.Header.Revision < revision)
        {
            progress = await session.NextAsync();
        }

        Assert.Equal(wants.WatchId, progress.WatchId);
        Assert.Empty(progress.Events);
        Assert.Equal(revision, progress.Header.Revision);
    }

    [Fact]
    public async Task A_watcher_with_events_since_the_last_tick_or_behind_is_not_notified()
    {
        await using var fixture = new WatchFixture();
        var session = fixture.Open();
        var wants = await session.CreateAsync("k", more: create => create.ProgressNotify = true);
        await session.EndProgressIntervalAsync();
        await session.AssertSilentAsync();
        fixture.Store.Put("k");
        await session.EventsAsync(1);
        await session.EndProgressIntervalAsync();
        await session.AssertSilentAsync();

        await session.EndProgressIntervalAsync();
        var progress = await session.NextAsync();
        Assert.Equal((wants.WatchId, 0, 2L), (progress.WatchId, progress.Events.Count, progress.Header.Revision));
        await session.EndProgressIntervalAsync();
        Assert.Equal(wants.WatchId, (await session.NextAsync()).WatchId);
    }

    [Fact]
    public void The_interval_has_a_floor() =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(100),
            new WatchSettings { ProgressInterval = TimeSpan.FromMilliseconds(1) }.ProgressInterval);
}
