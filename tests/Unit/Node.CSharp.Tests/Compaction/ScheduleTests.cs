using Kv.Node.Engine.Compaction;
using Kv.Node.Options;
using Kv.Node.Storage.Times;
using Xunit;

namespace Kv.Node.Tests.Compaction;

/// <summary>Tests the schedule of automatic compaction. The revision is the number of seconds run.</summary>
public sealed class ScheduleTests
{
    private readonly JumpingClock _clock = new();
    private readonly RevisionTimes _times = new([]);
    private int _revision;
    private long _compacted = -1;

    [Fact]
    public void A_short_period_is_compacted_once_per_period() =>
        Assert.Equal([(330, 30), (630, 330), (930, 630)], Run(Start("5m"), seconds: 1_000));

    [Fact]
    public void A_long_period_is_compacted_every_hour() =>
        Assert.Equal([(11_160, 360), (14_760, 3_960), (18_360, 7_560)], Run(Start("3h"), seconds: 20_000));

    [Fact]
    public void A_failed_compaction_is_repeated_after_a_tenth_of_the_period() =>
        Assert.Equal([(110, 10), (120, 20)], Run(Start("100s"), seconds: 125, succeeds: false));

    [Fact]
    public void A_follower_compacts_as_soon_as_it_leads()
    {
        var schedule = Start("10s").Schedule;
        _clock.Pass(TimeSpan.FromSeconds(30));
        Assert.True(schedule.TryBegin());
    }

    [Fact]
    public void Revisions_age_while_the_machine_is_off()
    {
        Assert.Empty(Run(Start("24h"), seconds: 3_600));
        _clock.Pass(TimeSpan.FromHours(23));
        Assert.Equal([(3_960, 360)], Run(Start("24h"), seconds: 3_600));
    }

    [Fact]
    public void A_jump_of_the_clock_deletes_no_history_early()
    {
        var schedule = Start("100s");
        Run(schedule, seconds: 50);
        _clock.Set(TimeSpan.FromDays(400));
        Assert.Equal([(110, 10), (210, 110)], Run(schedule, seconds: 200));
    }

    [Fact]
    public void Hundreds_of_jumps_delete_no_history_early()
    {
        var member = Start("1000s");
        for (var jump = 0; jump < 200; jump++)
        {
            Assert.Empty(Run(member, seconds: 1));
            _clock.Set(TimeSpan.FromDays(1));
        }

        Assert.Empty(Run(member, seconds: 800));
        Assert.NotEmpty(Run(member, seconds: 300));
    }

    [Fact]
    public void Revision_mode_keeps_a_number_of_revisions() =>
        Assert.Equal([(1_200, 200), (1_500, 500)], Run(Start("1000", "revision"), seconds: 1_500));

    private Member Start(string retention, string mode = AutoCompactionOptions.Periodic)
    {
        var options = new AutoCompactionOptions(mode, retention);
        return new(options, new(options, _clock), new(_times, _clock));
    }

    private List<(int At, long Revision)> Run(Member member, int seconds, bool succeeds = true)
    {
        var (options, schedule, ages) = member;
        var due = new List<(int, long)>();
        for (var i = 0; i < seconds; i++)
        {
            _clock.Pass(TimeSpan.FromSeconds(1));
            _times.Add(new(_clock.GetUtcNow().ToUnixTimeMilliseconds(), ++_revision));
            ages.NoteJumps();
            var target = options.Revisions > 0
                ? _revision - options.Revisions
                : ages.LatestOlderThan(options.Period);
            if (schedule.TryBegin() && target > Math.Max(0, _compacted))
            {
                due.Add((_revision, target));
                if (succeeds)
                {
                    _compacted = target;
                    schedule.Done();
                }
            }
        }

        return due;
    }

    private sealed record Member(
        AutoCompactionOptions Options, CompactionSchedule Schedule, RevisionAges Ages);
}
