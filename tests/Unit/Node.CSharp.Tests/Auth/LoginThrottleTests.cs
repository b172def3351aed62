using Kv.Node.Api.Auth;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Auth;

[Trait("Tier", "extended")]
public sealed class LoginThrottleTests
{
    private const string Attacker = "10.0.0.7:1";

    private readonly SkippingClock _clock = new();
    private readonly LoginThrottle _throttle;

    public LoginThrottleTests() => _throttle = new(_clock);

    [Fact]
    public async Task The_delay_starts_after_five_failures_and_doubles_up_to_a_second()
    {
        var delays = new List<double>();
        for (var port = 1; port <= 11; port++)
        {
            delays.Add(await DelayOfAsync("root", $"10.0.0.7:{port}", isCorrect: false));
        }

        Assert.Equal([0, 0, 0, 0, 0, 125, 250, 500, 1000, 1000, 1000], delays);
    }

    [Theory]
    [InlineData(Attacker, "root", "10.0.0.7:2", true, 1000)]
    [InlineData(Attacker, "root", "10.0.0.8:1", true, 0)]
    [InlineData(Attacker, "anna", Attacker, true, 0)]
    [InlineData(Attacker, "root", "10.0.0.8:1", false, 1000)]
    [InlineData(Attacker, "anna", Attacker, false, 1000)]
    [InlineData(Attacker, "anna", "10.0.0.8:1", false, 0)]
    [InlineData("[2001:db8::1]:1", "root", "[2001:db8::2]:1", true, 1000)]
    [InlineData("[2001:db8::1]:1", "root", "[2001:db8:0:1::1]:1", true, 0)]
    [InlineData("unix", "root", "unix", true, 1000)]
    public async Task An_attack_on_root_delays_a_correct_password_only_for_the_same_user_and_address(
        string attacker, string user, string client, bool isCorrect, double expected)
    {
        await AttackAsync(attacker, attempts: 2000);

        Assert.Equal(expected, await DelayOfAsync(user, client, isCorrect));
    }

    [Fact]
    public async Task A_correct_password_ends_the_delays()
    {
        await AttackAsync(Attacker);
        await DelayOfAsync("root", Attacker, isCorrect: true);

        Assert.Equal(0, await DelayOfAsync("root", Attacker, isCorrect: true));
    }

    [Theory]
    [InlineData(14, 1000)]
    [InlineData(15, 0)]
    public async Task Failures_are_forgotten_after_fifteen_minutes(int minutes, double expected)
    {
        await AttackAsync(Attacker);
        _clock.Skip(TimeSpan.FromMinutes(minutes));

        Assert.Equal(expected, await DelayOfAsync("root", Attacker, isCorrect: false));
    }

    [Fact]
    public async Task An_attacker_who_does_not_wait_for_refusals_is_also_delayed()
    {
        for (var i = 0; i < 10; i++)
        {
            await Assert.ThrowsAsync<OperationCanceledException>(() => _throttle.AttemptAsync(
                "root", Attacker, () => throw new OperationCanceledException(), default));
        }

        var (start, waited) = (_clock.GetTimestamp(), TimeSpan.Zero);
        await _throttle.AttemptAsync("root", Attacker, NoteTimeAsync, default);

        Assert.Equal(TimeSpan.FromSeconds(1), waited);

        Task<bool> NoteTimeAsync()
        {
            waited = _clock.GetElapsedTime(start);
            return Task.FromResult(true);
        }
    }

    [Fact]
    public async Task Only_a_limited_number_of_attempts_wait_and_cancelled_ones_free_their_places()
    {
        await AttackAsync(Attacker);
        _clock.IsStopped = true;
        using var stop = new CancellationTokenSource();
        var waiting = Enumerable.Range(0, LoginThrottle.WaitingMax)
            .Select(_ => _throttle.AttemptAsync("root", Attacker, () => Task.FromResult(false), stop.Token))
            .ToArray();

        await Assert.ThrowsAsync<EtcdException>(() => DelayOfAsync("root", Attacker, isCorrect: false));
        Assert.Equal(0, await DelayOfAsync("root", "10.0.0.8:1", isCorrect: true));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiting));
        _clock.IsStopped = false;
        Assert.Equal(1000, await DelayOfAsync("root", Attacker, isCorrect: true));
    }

    [Fact]
    public void Failures_under_other_names_neither_fill_the_memory_nor_hide_an_attack()
    {
        const int Others = 5 * FailureCounts<int>.KeysMax;
        var counts = new FailureCounts<int>(_clock);
        counts.Add(0);
        counts.Add(0);
        for (var other = 1; other <= Others; other++)
        {
            counts.Add(other);
        }

        var remembered = Enumerable.Range(0, Others + 1).Count(key => counts.Of(key) > 0);
        Assert.InRange(remembered, 1, FailureCounts<int>.KeysMax);
        Assert.Equal(2, counts.Of(0));
    }

    private async Task AttackAsync(string client, int attempts = 10)
    {
        for (var i = 0; i < attempts; i++)
        {
            await DelayOfAsync("root", client, isCorrect: false);
        }
    }

    /// <summary>Returns the duration of an attempt in milliseconds.</summary>
    private async Task<double> DelayOfAsync(string user, string client, bool isCorrect)
    {
        var start = _clock.GetTimestamp();
        var result = await _throttle.AttemptAsync(user, client, () => Task.FromResult(isCorrect), default);
        Assert.Equal(isCorrect, result);
        return _clock.GetElapsedTime(start).TotalMilliseconds;
    }

    /// <summary>A clock that jumps to the end of each delay, unless it is stopped.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private long _ticks;

        public bool IsStopped { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _ticks;

        public void Skip(TimeSpan time) => _ticks += time.Ticks;

        public override ITimer CreateTimer(
            TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Skip(IsStopped ? TimeSpan.Zero : dueTime);
            return base.CreateTimer(
                callback, state, IsStopped ? Timeout.InfiniteTimeSpan : TimeSpan.Zero, period);
        }
    }
}
