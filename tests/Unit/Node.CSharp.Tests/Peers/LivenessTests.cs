using Kv.Node.Peers;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class LivenessTests
{
    private const long ConnectedAt = 1;

    private readonly SecondsClock _clock = new() { Now = ConnectedAt };
    private readonly Liveness _peer;

    public LivenessTests() => _peer = new(TimeSpan.FromSeconds(5), _clock);

    [Fact]
    public void A_peer_is_alive_only_while_it_is_connected_and_has_responded_recently()
    {
        Assert.Null(_peer.AliveFor(ConnectedAt));
        _peer.Heard();
        Assert.Null(_peer.AliveFor(connectedAt: 0));

        _clock.Now += 5;
        Assert.Equal(TimeSpan.FromSeconds(5), _peer.AliveFor(ConnectedAt));
        _clock.Now += 1;
        Assert.Null(_peer.AliveFor(ConnectedAt));
    }

    [Fact]
    public void A_silence_or_a_new_connection_restarts_the_time_for_which_a_peer_has_been_alive()
    {
        _peer.Heard();
        _clock.Now += 4;
        _peer.Heard();
        _clock.Now += 4;
        Assert.Equal(TimeSpan.FromSeconds(8), _peer.AliveFor(ConnectedAt));
        Assert.Equal(TimeSpan.FromSeconds(1), _peer.AliveFor(connectedAt: _clock.Now - 1));

        _clock.Now += 2;
        _peer.Heard();
        Assert.Equal(TimeSpan.Zero, _peer.AliveFor(ConnectedAt));
    }

    private sealed class SecondsClock : TimeProvider
    {
        public long Now { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Now;
    }
}
