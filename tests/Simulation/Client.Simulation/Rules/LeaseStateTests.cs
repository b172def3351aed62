using Xunit;

namespace Kv.ClientSimulation;

public sealed class LeaseStateTests
{
    [Theory]
    [InlineData(30, 0, 10, 27)]
    [InlineData(30, 100, 110, 127)]
    [InlineData(3, 1, 2, 3.7)]
    public void A_lease_is_renewed_after_a_third_of_its_life_and_lost_after_nine_tenths(
        long life, double sent, double renewal, double loss)
    {
        var state = LeaseState.Of(RenewalOf(life, sent));

        Assert.Equal(renewal, state.RenewalTime.TotalSeconds, precision: 3);
        Assert.Equal(loss, state.LossTime.TotalSeconds, precision: 3);
    }

    [Theory]
    [InlineData(10, 20, 20)]
    [InlineData(20, 10, 20)]
    [InlineData(10, 10, 10)]
    public void The_renewal_that_was_sent_last_counts(double first, double second, double expected)
    {
        var state = LeaseState.Of(RenewalOf(30, first)).After(RenewalOf(30, second));

        Assert.Equal(expected, state.Renewed.TotalSeconds);
    }

    [Fact]
    public void The_longest_lease_fits_into_a_timer() =>
        Assert.Equal(Durations.TimerMax, LeaseState.Of(RenewalOf(9_000_000_000, 0)).Life);

    private static Renewal RenewalOf(long life, double sent) =>
        new(new() { Ttl = life }, TimeSpan.FromSeconds(sent));
}
