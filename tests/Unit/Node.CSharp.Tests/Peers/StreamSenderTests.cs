using Kv.Node.Peers;
using Kv.Node.Tests.Leases;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class StreamSenderTests
{
    [Fact]
    public async Task A_slow_transfer_that_makes_progress_does_not_time_out()
    {
        await using var member = new TestMember(1);
        var clock = new ManualClock();
        var sender = new StreamSender(2, member.Options, member.Metrics.ForPeer("1", "2"), NullLogger.Instance);
        using var attempt = new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
        using var link = new ThinLink(clock, bytesPerSecond: 100_000);
        for (var i = 1UL; i <= 3; i++)
        {
            Assert.True(sender.Queue.TryAdd(member.MessageTo(2, i, payloadBytes: 1_000_000)));
        }

        var running = sender.RunAsync(link, attempt);

        Assert.False(attempt.IsCancellationRequested);
        Assert.InRange(link.Length, 3_000_000, 3_001_000);
        await attempt.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private sealed class ThinLink(ManualClock clock, double bytesPerSecond) : MemoryStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            clock.Advance(TimeSpan.FromSeconds(buffer.Length / bytesPerSecond));
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
