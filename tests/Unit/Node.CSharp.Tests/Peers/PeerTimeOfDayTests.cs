using System.Text;
using Kv.Node.Peers;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class PeerTimeOfDayTests
{
    private const long Reported = 1_767_225_600_123;

    private const string Response = """{"OK":true,"Now":"2026-01-01T00:00:00.1234567+00:00"}""";

    private readonly JumpingClock _clock = new();

    [Theory]
    [InlineData(Response)]
    [InlineData("""{"OK":true,"Now":"2026-01-01T01:00:00.123456789+01:00"}""" + "\n")]
    public void The_time_of_Kv_and_etcd_is_known_within_a_round_trip(string response) =>
        Assert.Equal((Reported, Reported + 80), Parse(response)!.Now);

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"OK":true}""")]
    [InlineData("""{"Now":"soon"}""")]
    [InlineData("""{"Now":"0001-01-01T00:00:00Z"}""")]
    [InlineData("""{"Now":"9999-01-01T00:00:00Z"}""")]
    public void A_response_without_a_usable_time_is_ignored(string response) => Assert.Null(Parse(response));

    [Fact]
    public void The_time_advances_until_the_response_is_too_old()
    {
        var time = Parse(Response)!;
        _clock.Pass(PeerTimeOfDay.AgeMax);
        Assert.Equal((Reported + 30_000, Reported + 30_080), time.Now);
        _clock.Pass(TimeSpan.FromSeconds(1));
        Assert.Null(time.Now);
    }

    [Theory]
    [InlineData(60, 60_080)]
    [InlineData(-60, 80)]
    public void A_jump_of_the_local_clock_can_only_raise_the_upper_bound(int seconds, long width)
    {
        var time = Parse(Response)!;
        _clock.Set(TimeSpan.FromSeconds(seconds));
        Assert.Equal((Reported, Reported + width), time.Now);
    }

    private PeerTimeOfDay? Parse(string response) =>
        PeerTimeOfDay.Parse(Encoding.UTF8.GetBytes(response), TimeSpan.FromMilliseconds(80), _clock);
}
