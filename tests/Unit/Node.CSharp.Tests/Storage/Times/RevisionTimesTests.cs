using Kv.Node.Platform;
using Kv.Node.Storage.Times;
using Kv.Node.Tests.Leases;
using Kv.Node.Tests.Platform;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Storage.Times;

/// <summary>Tests the map from times to revisions, and its file.</summary>
public sealed class RevisionTimesTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string FilePath => Path.Combine(_directory.Root, "times");

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait("Tier", "extended")]
    public void Revisions_and_entries_share_one_bounded_file()
    {
        const int Seconds = (2 * TimeIndex.SecondsMax) + 1_000;
        var clock = new JumpingClock();
        List<TimeMark> recent;
        using (var file = TimesFile.Open(new PhysicalDisk(), FilePath, clusterId: 7))
        {
            var index = new TimeIndex(file, clock, NullLogger.Instance);
            for (var second = 1u; second <= Seconds; second++)
            {
                clock.Pass(TimeIndex.Interval);
                index.Record(second);
                foreach (var entry in (ulong[])[2 * second, (2 * second) + 1])
                {
                    index.Entries.Add(new TimeMark(second, entry, entry, 3));
                    index.SaveEntries(syncs: false);
                }
            }

            recent = index.Entries.After(2 * (Seconds - 100_000));
        }

        Assert.Equal([FilePath], Directory.GetFiles(_directory.Root));
        Assert.InRange(new FileInfo(FilePath).Length, 1, 10_000_000);
        using (var file = TimesFile.Open(new PhysicalDisk(), FilePath, clusterId: 7))
        {
            var index = new TimeIndex(file, clock, NullLogger.Instance);
            Assert.Null(file.Damage);
            Assert.Equal(100_001, recent.Count);
            Assert.Equal(recent, index.Entries.After(2 * (Seconds - 100_000)));
        }

        using var salvaged = TimesFile.Open(new PhysicalDisk(), FilePath, clusterId: 8);
        Assert.Equal(
            (null, 0, Seconds), (salvaged.Damage, salvaged.Marks.Count, salvaged.Points[^1].Revision));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_misread_drops_no_points(int misread)
    {
        var (disk, reads) = (new FaultDisk(), 0);
        RevisionPoint[] points = [new(1_000, 2), new(2_000, 3)];
        using (var written = TimesFile.Open(disk, "/data/times"))
        {
            written.Append(points);
        }

        disk.OnRead = bytes => bytes[0] ^= (byte)(++reads == misread ? 1 : 0);
        using var file = TimesFile.Open(disk, "/data/times");

        Assert.Null(file.Damage);
        Assert.Equal(points, file.Points);
    }

    [Fact]
    public void A_time_between_two_looks_has_the_revision_of_the_earlier_if_they_are_close_or_saw_the_same()
    {
        var times = new RevisionTimes([]);
        Add(times, (1_000, 5), (2_000, 5), (3_000, 7), (60_000, 7), (61_000, 8), (100_000, 9));
        Assert.Equal(
            [null, 5, 5, 5, 7, 7, 7, 8, null, 9, 9, null],
            new long[] { 999, 1_000, 1_500, 2_999, 3_000, 30_000, 60_999, 61_000, 61_001, 100_000, 102_000, 102_001 }.Select(times.At));
        Assert.Equal((1_000, 100_000), times.Span);
    }

    [Fact]
    public void A_revision_has_the_time_at_which_it_was_first_seen_if_somebody_looked_shortly_before()
    {
        var times = new RevisionTimes([]);
        Add(times, (1_000, 5), (2_000, 5), (3_000, 7), (60_000, 7), (61_000, 8), (100_000, 9));
        Assert.Equal([null, 3_000, 3_000, 61_000, null, null], new long[] { 5, 6, 7, 8, 9, 10 }.Select(times.TimeOf));
        Assert.Equal(
            [(100_000, false), (98_000, true), (1_000, false), (0, true)],
            new long[] { 5, 7, 9, 10 }.Select(revision => times.AgeOf(revision, now: 101_000)));
    }

    [Fact]
    public void A_clock_that_goes_back_and_a_store_that_is_behind_say_nothing()
    {
        var times = new RevisionTimes([]);
        Add(times, (1_000, 5), (500, 9), (1_000, 9), (1_500, 4), (2_000, 6));
        Assert.Equal([5, 5, 6], new long[] { 1_000, 1_999, 2_000 }.Select(time => times.At(time)!.Value));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public void The_file_stays_bounded_and_still_dates_old_revisions()
    {
        const int Seconds = 3 * RevisionTimes.PointsMax;
        var clock = new ManualClock();
        var start = clock.GetUtcNow().ToUnixTimeMilliseconds();
        Record(clock, Enumerable.Range(0, Seconds).Select(second => (long)second));

        Assert.InRange(new FileInfo(FilePath).Length, 0, 3_300_000);
        using var file = TimesFile.Open(new PhysicalDisk(), FilePath);
        var times = new RevisionTimes(file.Points);
        Assert.Equal(Seconds - 100_000, times.At(start + ((Seconds - 100_000) * 1_000L)));
        for (var second = 1; second < Seconds; second += 997)
        {
            var time = start + (second * 1_000L);
            Assert.InRange(times.KnownAt(time), second - ((Seconds - second) / 100), second);
            Assert.InRange(times.At(time) ?? second, second - 1, second);
        }
    }

    [Fact]
    public void Recording_resumes_if_the_clock_was_ahead_from_the_beginning()
    {
        var clock = new JumpingClock();
        using var file = TimesFile.Open(new PhysicalDisk(), FilePath);
        var recorder = new TimeIndex(file, clock, NullLogger.Instance);
        recorder.Record(1);
        clock.Set(TimeSpan.FromDays(-400));
        recorder.Record(2);
        Assert.Equal(1, Assert.Single(recorder.Revisions.ToArray()).Revision);

        clock.Pass(TimeSpan.FromHours(1));
        recorder.Record(3);
        Assert.Equal(3, Assert.Single(recorder.Revisions.ToArray()).Revision);
    }

    [Fact]
    public void What_was_recorded_is_known_after_a_restart_and_the_time_between_is_not()
    {
        var clock = new ManualClock();
        var start = clock.GetUtcNow().ToUnixTimeMilliseconds();
        long[] seen = [3, 3, 3, 4, 4, 4, 4, 6, 6];
        Record(clock, seen);
        clock.Advance(TimeSpan.FromMinutes(5));
        Record(clock, [9, 9]);

        using var file = TimesFile.Open(new PhysicalDisk(), FilePath);
        var times = new RevisionTimes(file.Points);
        for (var i = 0; i < seen.Length; i++)
        {
            Assert.Equal(seen[i], times.At(start + (i * 1_000)));
        }

        Assert.Null(times.At(start + (4 * 60_000)));
        Assert.Equal(9, times.At(clock.GetUtcNow().ToUnixTimeMilliseconds() - 1_000));
    }

    [Fact]
    public void Once_a_clock_that_was_ahead_is_right_what_it_said_of_the_time_until_then_is_forgotten()
    {
        var clock = new JumpingClock();
        var start = clock.GetUtcNow().ToUnixTimeMilliseconds();
        using (var file = TimesFile.Open(new PhysicalDisk(), FilePath))
        {
            var recorder = new TimeIndex(file, clock, NullLogger.Instance);
            Sample(recorder, 5);
            clock.Set(TimeSpan.FromHours(2));
            Sample(recorder, 5);
            clock.Set(TimeSpan.FromHours(-2));
            Sample(recorder, 5);
            Sample(recorder, 8);
            Check(recorder.Revisions);
            recorder.Flush();
        }

        using var again = TimesFile.Open(new PhysicalDisk(), FilePath);
        Assert.Null(again.Damage);
        Check(new RevisionTimes(again.Points));

        void Sample(TimeIndex recorder, long revision)
        {
            recorder.Record(revision);
            clock.Pass(TimeIndex.Interval);
        }

        void Check(RevisionTimes times) => Assert.Equal(
            [5, 5, 8, null], new long[] { 0, 2_000, 3_000, 3_600_000 }.Select(time => times.At(start + time)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(8 + 20 + 19)]
    public void A_torn_end_is_cut_and_written_over(int length)
    {
        var clock = new ManualClock();
        Record(clock, [1, 2, 3]);
        using (var file = new PhysicalDisk().Open(FilePath))
        {
            file.Truncate(length);
        }

        Record(clock, [4, 5]);
        using var again = TimesFile.Open(new PhysicalDisk(), FilePath);
        Assert.Equal(length > 20 ? [1, 4, 5] : [4, 5], again.Points.Select(point => point.Revision));
    }

    [Fact]
    public void A_damaged_record_costs_what_it_said_and_is_told_once()
    {
        Record(new ManualClock(), [1, 2, 3]);
        var bytes = File.ReadAllBytes(FilePath);
        bytes[8 + 20 + 3] ^= 1;
        File.WriteAllBytes(FilePath, bytes);
        using (var file = TimesFile.Open(new PhysicalDisk(), FilePath))
        {
            Assert.Equal([1L, 3L], file.Points.Select(point => point.Revision));
            Assert.Contains($"{FilePath} is damaged at offset 28: 1 records", file.Damage, StringComparison.Ordinal);
        }

        using var again = TimesFile.Open(new PhysicalDisk(), FilePath);
        Assert.Equal([1L, 3L], again.Points.Select(point => point.Revision));
        Assert.Null(again.Damage);
    }

    [Fact]
    public void A_file_of_something_else_is_made_anew_and_told()
    {
        Record(new ManualClock(), [1, 2, 3]);
        var bytes = File.ReadAllBytes(FilePath);
        bytes[7] ^= 2;
        File.WriteAllBytes(FilePath, bytes);
        using var file = TimesFile.Open(new PhysicalDisk(), FilePath);
        Assert.Empty(file.Points);
        Assert.Contains("will be recreated", file.Damage, StringComparison.Ordinal);
    }

    private void Record(ManualClock clock, IEnumerable<long> revisions)
    {
        using var file = TimesFile.Open(new PhysicalDisk(), FilePath);
        var recorder = new TimeIndex(file, clock, NullLogger.Instance);
        foreach (var revision in revisions)
        {
            recorder.Record(revision);
            clock.Advance(TimeIndex.Interval);
        }

        recorder.Flush();
    }

    private static void Add(RevisionTimes times, params (long Time, long Revision)[] points)
    {
        foreach (var (time, revision) in points)
        {
            times.Add(new RevisionPoint(time, revision));
        }
    }
}
