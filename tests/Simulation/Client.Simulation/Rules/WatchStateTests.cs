using Xunit;

namespace Kv.ClientSimulation;

public sealed class WatchStateTests
{
    [Theory]
    [InlineData(0, 7, 8)]
    [InlineData(3, 7, 3)]
    [InlineData(9, 7, 9)]
    public void Only_a_watch_without_a_start_begins_at_the_header_of_its_creation(
        long next, long header, long expected)
    {
        var created = new WatchResponse { Created = true, Header = new() { Revision = header } };

        Assert.Equal(expected, new WatchState(next).After(created).Next);
    }

    [Theory]
    [InlineData(20, new long[] { 5, 6 }, 7)]
    [InlineData(20, new long[0], 21)]
    [InlineData(5, new long[0], 6)]
    [InlineData(2, new long[0], 5)]
    public void A_watch_resumes_after_its_last_event_or_progress(long header, long[] events, long expected)
    {
        var response = new WatchResponse
        {
            Header = new() { Revision = header },
            Events = [.. events.Select(revision => new WatchEvent { Kv = new() { ModRevision = revision } })],
        };

        Assert.Equal(expected, new WatchState(5).After(response).Next);
    }

    [Theory]
    [InlineData(4, 1, false)]
    [InlineData(5, 0, false)]
    [InlineData(5, 1, true)]
    public void Keys_are_compared_once_a_watch_has_stayed_behind(long revision, int checks, bool expected) =>
        Assert.Equal(expected, new WatchState(5, checks).NeedsComparison(revision));

    /// <param name="expected">The first letter of each step: Wait, RequestProgress or LeaveMember.</param>
    [Theory]
    [InlineData(4, false, 1, "WWW")]
    [InlineData(5, false, 1, "RRWRWWWRW")]
    [InlineData(5, true, 1, "RL")]
    [InlineData(5, true, 4, "RRWRL")]
    public void A_silent_watch_leaves_its_member_only_if_it_lacks_changes(
        long revision, bool hasChanges, int lateChecksMax, string expected)
    {
        var state = new WatchState(5, LateChecksMax: lateChecksMax);
        foreach (var letter in expected)
        {
            (state, var step) = state.AfterCheck(revision, hasChanges);
            Assert.Equal(letter, step.ToString()[0]);
        }
    }

    [Fact]
    public void Each_new_stream_gets_twice_the_time_until_the_watch_advances()
    {
        var (left, _) = new WatchState(5, 3, LateChecks: 2, LateChecksMax: 2).AfterCheck(9, hasChanges: true);
        var reopened = left.After(new() { Created = true });

        Assert.Equal(new(5, LateChecksMax: 4), reopened);
        Assert.Equal(new(10), reopened.After(new() { Header = new() { Revision = 9 } }));
    }
}
