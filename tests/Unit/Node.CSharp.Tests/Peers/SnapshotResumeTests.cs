using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Peers;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Storage.Snapshots;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Kv.Node.Tests.Peers;

/// <summary>Sends real states between two peer ports, over a link that is cut.</summary>
[Trait("Tier", "extended")]
public sealed class SnapshotResumeTests : IAsyncLifetime
{
    private const int CutAfter = 300_000;

    private static readonly StoreState Small = SnapshotFixture.State(4_000, valueBytes: 500);

    private readonly FaultDisk _disk = new();
    private TestMember _sender = null!;
    private TestMember _receiver = null!;
    private Harness.FaultyRelay _link = null!;
    private StoreState _state = Small;
    private StoreState? _received;
    private Action<HttpContext> _onUpload = _ => { };

    /// <summary>Number of requests with snapshot data that the receiver is serving.</summary>
    private int _uploads;

    private double ReceiverFailures => _receiver.Metrics.ForPeer("2", "1").SnapshotReceiveFailures.Value;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _sender.DisposeAsync();
        await _receiver.DisposeAsync();
        _link.Dispose();
    }

    [Theory]
    [InlineData(500, false)]
    [InlineData(500, true)]
    [InlineData(20_000, false)]
    [InlineData(20_000, true)]
    public async Task A_transfer_continues_after_each_cut(int valueBytes, bool isSilent)
    {
        const int storeBytes = 2_000_000;
        _state = SnapshotFixture.State(storeBytes / valueBytes, valueBytes);
        // The receiver's own timeout must not be what ends a half-open connection.
        await StartAsync(isSilent, options => options with { SnapshotStallTimeout = TimeSpan.FromHours(1) });
        var random = new Random(Harness.TestSeed.Value);
        _link.NextLimit = () =>
        {
            lock (random)
            {
                return random.Next(2_000, CutAfter);
            }
        };

        Assert.True(await SendAsync());

        Assert.Equal(ValueReader.Hash(_state), ValueReader.Hash(_received!));
        Assert.Equal(valueBytes > 1_024, _received!.DiskBytes > 0);
        Assert.Single(_sender.OmittedValues);
        Assert.Single(_receiver.Handler.Snapshots);
        Assert.InRange(_link.Breaks, storeBytes / CutAfter, int.MaxValue);
    }

    [Fact]
    public async Task A_transfer_outlasts_an_outage()
    {
        var sending = await InterruptAsync();

        Repair();

        Assert.True(await sending);
        Assert.Single(_receiver.Handler.Snapshots);
        Assert.Equal(ValueReader.Hash(Small), ValueReader.Hash(_received!));
    }

    [Fact]
    public async Task A_snapshot_is_not_sent_again_if_only_the_response_is_lost()
    {
        await StartAsync();
        var install = _receiver.Handler.OnSnapshot;
        HttpContext? upload = null;
        _onUpload = http => upload = http;
        _receiver.Handler.OnSnapshot = async (message, frames, token) =>
        {
            var isInstalled = await install(message, frames, token);
            upload!.Abort();
            return isInstalled;
        };

        Assert.True(await SendAsync());
        Assert.Single(_receiver.Handler.Snapshots);
    }

    [Fact]
    public async Task A_transfer_that_continues_at_the_wrong_place_is_refused()
    {
        var sending = await InterruptAsync();
        _onUpload = http => http.Request.Headers[PeerHeaders.Offset] =
            $"{PeerHeaders.ParseOffset(http.Request.Headers[PeerHeaders.Offset]) - 1}";

        Repair();

        Assert.False(await sending);
        Assert.Null(_received);
        Assert.Empty(SnapshotStore.Find(_disk, SnapshotFixture.SnapDirectory));
    }

    [Fact]
    public async Task Both_members_give_up_after_a_long_outage()
    {
        var sending = await InterruptAsync(options => options with { SnapshotResumeTimeout = TimeSpan.Zero });

        Assert.False(await sending);
        await Eventually.Holds(() => ReceiverFailures == 1, "the receiver has given up");
    }

    [Fact]
    public async Task Both_members_give_up_in_a_new_term()
    {
        var sending = await InterruptAsync();

        _sender.Handler.Term = _receiver.Handler.Term = 2;

        Assert.False(await sending);
        await Eventually.Holds(() => ReceiverFailures == 1, "the receiver has given up");
    }

    [Fact]
    public async Task The_sender_does_not_wait_for_a_removed_member()
    {
        var sending = await InterruptAsync();

        _sender.Transport.SetPeers([]);

        Assert.False(await sending);
    }

    [Fact]
    public async Task A_new_transfer_replaces_one_that_waits()
    {
        var sending = await InterruptAsync();
        await using var leader = new TestMember(3) { WriteSnapshot = _sender.WriteSnapshot };
        leader.Transport.SetPeers([_receiver.Address]);
        await Eventually.Holds(() => Volatile.Read(ref _uploads) == 0, "the receiver has noticed the cut");

        Assert.True(
            await leader.Transport.Snapshots.SendAsync(Install(from: 3), null!, ValueReader.Local, default));

        Assert.Equal(1, ReceiverFailures);
        Repair();
        Assert.False(await sending);
    }

    [Fact]
    public async Task A_receiver_that_has_restarted_gets_the_whole_snapshot()
    {
        var sending = await InterruptAsync();
        await _receiver.StopServingAsync();
        await Eventually.Holds(() => ReceiverFailures == 1, "the receiver has given up");
        await _receiver.ServeAsync();

        Repair();

        Assert.False(await sending);
        Assert.True(await SendAsync());
        Assert.Equal(ValueReader.Hash(Small), ValueReader.Hash(_received!));
    }

    [Fact]
    public async Task A_transfer_ends_on_both_members_if_the_lost_bytes_are_no_longer_kept()
    {
        // The sender has read the chunk that the link cuts.
        var sending = await InterruptAsync(options => options with { SnapshotReplayBytes = 0 });

        Repair();

        Assert.False(await sending);
        Assert.Equal(1, ReceiverFailures);
    }

    [Fact]
    public async Task A_transfer_without_an_id_starts_again()
    {
        // etcd sends no id.
        _onUpload = http => http.Request.Headers.Remove(PeerHeaders.Transfer);
        var sending = await InterruptAsync();
        await Eventually.Holds(() => ReceiverFailures == 1, "the receiver does not wait");

        Repair();

        Assert.False(await sending);
        Assert.True(await SendAsync());
        Assert.Equal(ValueReader.Hash(Small), ValueReader.Hash(_received!));
    }

    private Message Install(ulong from) => new(from, 2, 1, MessageBody.NewInstallSnapshot(_state.Mark));

    private Task<bool> SendAsync() => _sender.Transport.Snapshots
        .SendAsync(Install(from: 1), _state, ValueReader.Local, default).WaitAsync(Eventually.TimeLimit);

    private void Repair()
    {
        _link.NextLimit = () => long.MaxValue;
        (_link.StaysDown, _link.IsDown) = (false, false);
    }

    /// <summary>Begins a transfer, and returns it once the link is down.</summary>
    private async Task<Task<bool>> InterruptAsync(Func<PeerOptions, PeerOptions>? adjust = null)
    {
        await StartAsync(isSilent: false, adjust);
        _link.NextLimit = () => CutAfter;
        _link.StaysDown = true;
        _link.BeforeBreak =
            () => Eventually.Holds(() => !_receiver.Handler.Snapshots.IsEmpty, "the transfer begins");
        var sending = SendAsync();
        await Eventually.Holds(() => _link.Breaks > 0, "the link is cut");
        return sending;
    }

    private async Task StartAsync(bool isSilent = false, Func<PeerOptions, PeerOptions>? adjust = null)
    {
        var store = new SnapshotStore(
            _disk, SnapshotFixture.SnapDirectory, SnapshotFixture.ClusterId,
            new ValueDirectory(_disk, "/values"));
        _sender = new TestMember(1, WithLongTimeouts)
        {
            WriteSnapshot =
                (stream, token) => SnapshotEncoder.WriteAsync(_state, null, ValueReader.Local, stream, token),
        };
        _receiver = new TestMember(2, WithLongTimeouts) { Intercept = InterceptAsync };
        _receiver.Handler.OnSnapshot = async (_, frames, token) =>
        {
            _received = (await store.ReceiveAsync(frames, known: null, _state.Mark, token)).State;
            return true;
        };
        await _receiver.ServeAsync();
        _link = Harness.FaultyRelay.To(_receiver.Url.OriginalString);
        _link.LeavesHalfOpen = isSilent;
        _sender.Transport.SetPeers([new PeerAddress(2, [new(_link.Url)])]);

        PeerOptions WithLongTimeouts(PeerOptions options) =>
            (adjust?.Invoke(options) ?? options) with { WriteTimeout = Eventually.TimeLimit };
    }

    private async Task InterceptAsync(HttpContext http, RequestDelegate next)
    {
        var count =
            http.Request.Path == PeerPaths.Snapshot && HttpMethods.IsPost(http.Request.Method) ? 1 : 0;
        if (count > 0)
        {
            _onUpload(http);
        }

        Interlocked.Add(ref _uploads, count);
        try
        {
            await next(http);
        }
        finally
        {
            Interlocked.Add(ref _uploads, -count);
        }
    }
}
