using Kv.Node.Api.Responses;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Responses;

/// <summary>Tests the order in which responses get memory, and what happens to clients that keep it.</summary>
public sealed class ResponseBudgetTests
{
    private const int MiB = 1 << 20;

    private readonly NodeMetrics _metrics = new();
    private readonly ManualClock _clock = new();
    private readonly StubValueSource _files = new();
    private readonly Recipient _client = new();
    private readonly ResponseBudget _budget;
    private readonly ResponseLoader _loader;

    public ResponseBudgetTests()
    {
        _budget = new(() => 160 * MiB, _clock, _metrics);
        _loader = new(_files.Reader, _budget, new Deliveries(_clock, _metrics));
    }

    [Fact]
    public async Task A_response_that_fits_overtakes_a_waiting_one_but_cannot_starve_it()
    {
        var slow = _budget.TryClaim(100 * MiB)!;
        var large = _budget.ClaimAsync(120 * MiB, default).AsTask();
        var fitting = _budget.TryClaim(20 * MiB);
        Assert.NotNull(fitting);
        var queued = _budget.ClaimAsync(20 * MiB, default).AsTask();
        fitting.Dispose();
        var last = await queued.WaitAsync(Eventually.TimeLimit);

        slow.Dispose();
        Assert.Null(_budget.TryClaim(20 * MiB));
        last.Dispose();
        await large.WaitAsync(Eventually.TimeLimit);
    }

    [Fact]
    public async Task A_long_wait_ends_with_an_error_that_names_the_cause()
    {
        using var slow = _budget.TryClaim(100 * MiB);
        var waiting = _budget.ClaimAsync(100 * MiB, default).AsTask();
        _clock.Advance(ResponseBudget.WaitMax);

        var error = await Assert.ThrowsAsync<EtcdException>(() => waiting.WaitAsync(Eventually.TimeLimit));
        Assert.Contains("memory that other responses use", error.Message, StringComparison.Ordinal);
        Assert.Equal((0.0, 100.0 * MiB), (_metrics.ResponsesWaiting.Value, _metrics.ResponseBytes.Value));
    }

    [Fact]
    public async Task Large_responses_wait_in_order_while_small_ones_pass()
    {
        var first = _budget.TryClaim(100 * MiB)!;
        var second = _budget.ClaimAsync(130 * MiB, default).AsTask();
        var third = _budget.ClaimAsync(40 * MiB, default).AsTask();

        // Medium ones fill their own share, and leave the rest to the others.
        Assert.Equal(20, Enumerable.Range(0, 50).Count(_ => _budget.TryClaim(MiB) is not null));
        Assert.NotNull(_budget.TryClaim(8_000));
        Assert.Equal(2, _metrics.ResponsesWaiting.Value);
        first.Dispose();
        Assert.Equal(1, _metrics.ResponsesWaiting.Value);
        (await second.WaitAsync(Eventually.TimeLimit)).Dispose();
        await third.WaitAsync(Eventually.TimeLimit);
    }

    [Fact]
    public async Task A_caller_that_gives_up_lets_the_next_one_in()
    {
        using var gone = new CancellationTokenSource();
        var first = _budget.TryClaim(30 * MiB)!;
        var second = _budget.ClaimAsync(110 * MiB, gone.Token).AsTask();
        using var overtaking = _budget.TryClaim(100 * MiB);
        first.Dispose();
        var third = _budget.ClaimAsync(10 * MiB, default).AsTask();
        Assert.Equal(2, _metrics.ResponsesWaiting.Value);

        await gone.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        await third.WaitAsync(Eventually.TimeLimit);
        Assert.Equal(110 * MiB, _metrics.ResponseBytes.Value);
    }

    [Theory]
    [InlineData(0, true, true)]
    [InlineData(1_000, true, true)]
    [InlineData(MiB, true, false)]
    [InlineData(0, false, false)]
    public async Task A_stalled_client_loses_its_pin_and_only_if_others_wait_its_call(int bytesPerCheck, bool isSending, bool isStalled)
    {
        using var delivery = await _loader.BeginStreamAsync(100 * MiB, _client, default);
        delivery.IsSending = isSending;
        for (var i = 0; i < Deliveries.PinChecks; i++)
        {
            Assert.Equal(1, _files.Pins);
            _client.SentBytes += bytesPerCheck;
            _clock.Advance(Deliveries.CheckInterval);
        }

        Assert.Equal((isStalled ? 0 : 1, false), (_files.Pins, _client.IsAborted));
        _ = _budget.ClaimAsync(100 * MiB, default).AsTask();
        _clock.Advance(Deliveries.CheckInterval);
        Assert.Equal(isStalled, _client.IsAborted);
    }

    private sealed class Recipient : IRecipient
    {
        public long SentBytes { get; set; }

        public bool IsAborted { get; private set; }

        public void KeepUntilSent(IDisposable memory) => throw new NotSupportedException();

        public void Abort() => IsAborted = true;
    }
}
