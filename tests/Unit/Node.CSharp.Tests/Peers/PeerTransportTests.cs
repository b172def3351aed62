// Tests messages between two members over loopback: delivery, loss, limits and reconnection.
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Engine.Requests;
using Kv.Node.Peers;
using Kv.Node.Storage.Values;
using Microsoft.AspNetCore.Http.Features;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class PeerTransportTests
{
    [Fact]
    public async Task The_parts_of_a_large_message_count_as_progress()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([a.Address, b.Address]);

        a.Transport.Send(a.MessageTo(2, 1, payloadBytes: 8 << 20));

        await b.Handler.NextMessageAsync();
        Assert.True(b.Handler.HasReceivedPart);
    }

    [Fact]
    public async Task Appends_arrive_in_the_order_they_were_sent_in_both_directions()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([a.Address, b.Address]);
        b.Transport.SetPeers([a.Address, b.Address]);

        for (var i = 1UL; i <= 2000; i++)
        {
            a.Transport.Send(a.MessageTo(2, i, payloadBytes: i % 100 == 0 ? 100_000 : 1));
            b.Transport.Send(b.MessageTo(1, i, payloadBytes: 1));
        }

        for (var i = 1UL; i <= 2000; i++)
        {
            var forward = await b.Handler.NextMessageAsync();
            var backward = await a.Handler.NextMessageAsync();
            Assert.Equal((1UL, 2UL, i), (forward.From, forward.To, TestMember.NumberOf(forward)));
            Assert.Equal((2UL, i), (backward.From, TestMember.NumberOf(backward)));
        }
    }

    [Fact]
    public async Task Heartbeats_overtake_appends_that_are_stuck()
    {
        await using var a = new TestMember(1, o => o with { WriteTimeout = TimeSpan.FromHours(1) });
        var finished = new TaskCompletionSource();
        await using var b = new TestMember(2)
        {
            Intercept = async (http, next) =>
            {
                if (http.Request.Path != PeerPaths.Stream)
                {
                    await next(http);
                    return;
                }

                await (await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync()).ReadExactlyAsync(new byte[1]);
                await finished.Task.WaitAsync(Eventually.TimeLimit);
                http.Abort();
            },
        };
        await b.ServeAsync();
        a.Transport.SetPeers([b.Address]);
        a.Transport.Send(a.MessageTo(2, 1, payloadBytes: 20_000_000));

        await Eventually.Holds(
            () =>
            {
                a.Transport.Send(a.MessageTo(2, 2));
                return b.Handler.WaitingMessages > 0 && a.Transport.IsSendingTo(2);
            },
            "a heartbeat arrives");

        finished.SetResult();
        Assert.Equal(2UL, TestMember.NumberOf(await b.Handler.NextMessageAsync()));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(false, 501)]
    [InlineData(false, 444)]
    public async Task A_stream_leaves_HTTP_if_the_peer_agrees(bool agrees, int refusal)
    {
        await using var a = new TestMember(1);
        var bodies = 0;
        await using var b = new TestMember(2)
        {
            Intercept = (http, next) =>
            {
                if (refusal > 0 && http.Request.Headers.Upgrade.Count > 0)
                {
                    http.Response.StatusCode = refusal;
                    // As in nginx, this status closes the connection.
                    if (refusal == 444)
                    {
                        http.Abort();
                    }

                    return Task.CompletedTask;
                }

                Interlocked.Add(ref bodies, http.Request.Headers.TransferEncoding.Count);
                http.Request.Headers.Upgrade = agrees ? http.Request.Headers.Upgrade : default;
                return next(http);
            },
        };
        await b.ServeAsync();
        a.Transport.SetPeers([b.Address]);

        for (var i = 1UL; i <= 200; i++)
        {
            a.Transport.Send(a.MessageTo(2, i, payloadBytes: (int)i % 2));
            Assert.Equal(i, TestMember.NumberOf(await b.Handler.NextMessageAsync()));
        }

        Assert.Equal((agrees, 0), (bodies == 0, a.Handler.UnreachableReports));
    }

    [Fact]
    public async Task After_a_restart_of_the_peer_the_stream_comes_back_by_itself()
    {
        await using var a = new TestMember(1);
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([b.Address]);
        a.Transport.Send(a.MessageTo(2, 1));
        Assert.Equal(1UL, TestMember.NumberOf(await b.Handler.NextMessageAsync()));

        await b.StopServingAsync();
        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        await b.ServeAsync();

        await Eventually.Holds(
            () =>
            {
                a.Transport.Send(a.MessageTo(2, 2));
                return b.Handler.WaitingMessages > 0;
            },
            "a message after the restart");
        Assert.Equal(2UL, TestMember.NumberOf(await b.Handler.NextMessageAsync()));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_silent_peer_is_not_alive_until_it_sends_keep_alives_again()
    {
        await using var a = await TestMember.StartAsync(
            1, o => o with { SilenceMax = TimeSpan.FromMilliseconds(500) });
        await using var b = await TestMember.StartAsync(
            2, o => o with { KeepAliveInterval = TimeSpan.FromMilliseconds(20) });
        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => a.Transport.IsOfEtcd(2) == false, "a stream");

        await Eventually.Holds(() => a.Transport.ConnectedFor(2) is null, "silence");
        Assert.False(a.Transport.IsOfEtcd(2));

        b.Transport.SetPeers([a.Address]);
        await Eventually.Holds(() => a.Transport.ConnectedFor(2) > TimeSpan.FromSeconds(0.6), "an idle peer");
    }

    [Fact]
    public async Task A_lost_peer_is_reported_before_its_streams_are_closed()
    {
        await using var a = new TestMember(1);
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => a.Transport.ConnectedFor(2) is not null, "a stream");
        var connectedFor = new TaskCompletionSource<TimeSpan?>();
        a.Handler.OnUnreachable = () => connectedFor.TrySetResult(a.Transport.ConnectedFor(2));

        await b.StopServingAsync();

        await Eventually.Holds(() => connectedFor.Task.IsCompleted, "a report");
        Assert.NotNull(await connectedFor.Task);
    }

    [Fact]
    public async Task A_peer_that_calls_is_called_back_without_waiting_for_the_delay()
    {
        await using var a = new TestMember(1, o => o with
        {
            ReconnectDelayMin = TimeSpan.FromHours(1),
            ReconnectDelayMax = TimeSpan.FromHours(1),
        });
        await using var b = await TestMember.StartAsync(2);
        await b.StopServingAsync();
        a.Transport.SetPeers([b.Address]);
        await a.Handler.NextUnreachableAsync();
        await b.ServeAsync();

        a.Transport.PeerSeen(2, []);

        await Eventually.Holds(() => b.StreamsOpened == 1, "a new stream");
    }

    [Fact]
    public async Task A_member_that_is_not_known_yet_is_answered_where_it_says_it_is()
    {
        await using var lagging = await TestMember.StartAsync(1);
        await using var added = await TestMember.StartAsync(2);
        await using var calling = new TestMember(2, o => o with { OwnUrls = [added.Url] });

        calling.Transport.SetPeers([lagging.Address]);
        calling.Transport.Send(calling.MessageTo(1, 7));
        Assert.Equal(7UL, TestMember.NumberOf(await lagging.Handler.NextMessageAsync()));

        // This continues after a change to the member list.
        lagging.Transport.SetPeers([new PeerAddress(3, [TestMember.DeadUrl()])]);
        await Eventually.Holds(
            () =>
            {
                lagging.Transport.Send(lagging.MessageTo(2, 8));
                return added.Handler.WaitingMessages > 0;
            },
            "an answer");
        Assert.Equal(8UL, TestMember.NumberOf(await added.Handler.NextMessageAsync()));
    }

    [Fact]
    public async Task A_member_without_data_takes_nothing_from_one_that_knows_it_as_started()
    {
        await using var a = new TestMember(1);
        await using var b = await TestMember.StartAsync(2);
        b.Handler.IsBlank = true;
        a.Transport.SetPeers([b.Address with { IsStarted = true }]);
        await a.Handler.NextUnreachableAsync();
        Assert.False(await SendSnapshotAsync());
        Assert.Equal((0, 0, 0), (b.StreamsOpened, b.Handler.WaitingMessages, b.Handler.Snapshots.Count));

        // A member accepts connections from new members that it does not know yet.
        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => b.StreamsOpened == 1, "a stream");
        Assert.True(await SendSnapshotAsync());

        Task<bool> SendSnapshotAsync() => a.Transport.Snapshots.SendAsync(
            new Message(1, 2, 1, MessageBody.NewInstallSnapshot(new SnapshotMark(5, 1, Configuration.OfVoters([1, 2])))),
            StoreState.Create(0xc1, []), ValueReader.Local, CancellationToken.None);
    }

    [Theory]
    [InlineData("")]
    [InlineData("nonsense")]
    [InlineData("ftp://127.0.0.1:2380")]
    [InlineData("http://a,http://b,http://c,http://d,http://e,http://f,http://g,http://h,http://i")]
    public void Places_that_make_no_sense_are_none(string text) =>
        Assert.Empty(Kv.Node.Peers.PeerHeaders.ReadPeerUrls(new Microsoft.AspNetCore.Http.HeaderDictionary { ["X-PeerURLs"] = text }));

    [Fact]
    public async Task Every_url_of_a_peer_is_tried()
    {
        await using var a = new TestMember(1);
        await using var b = await TestMember.StartAsync(2);

        a.Transport.SetPeers([new PeerAddress(2, [TestMember.DeadUrl(), b.Url])]);

        await Eventually.Holds(() => b.StreamsOpened == 1, "a stream to the second URL");
    }

    [Fact]
    public async Task A_question_needs_no_connection_of_its_own()
    {
        await using var a = new TestMember(1, options => options with { ProbeInterval = TimeSpan.FromHours(1) });
        // Two connections for messages, and one for probes.
        await using var b = new TestMember(2) { AdjustLimits = limits => limits.MaxConcurrentConnections = 3, RenewLeases = _ => [60] };
        await b.ServeAsync();
        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => a.Transport.ClockOf(2) is not null, "the first probe is answered");
        using var client = TestMember.Client(shared: a.Transport.Probes);

        var renewed = (await client.AskAsync(b.Address, PeerCatalog.RenewLeases, new([1]), default)).Value?.Ttls;

        Assert.Equal(60, Assert.Single(renewed!));
    }

    [Fact]
    public async Task A_changed_address_is_used_and_a_member_that_left_gets_nothing_more()
    {
        await using var a = new TestMember(1);
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([new PeerAddress(2, [TestMember.DeadUrl()])]);
        await a.Handler.NextUnreachableAsync();

        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => b.StreamsOpened == 1, "a stream to the new address");
        a.Transport.Send(a.MessageTo(2, 1));
        Assert.Equal(1UL, TestMember.NumberOf(await b.Handler.NextMessageAsync()));

        a.Transport.SetPeers([]);
        a.Transport.Send(a.MessageTo(2, 2));
        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => b.StreamsOpened == 2, "a stream after the return");
        a.Transport.Send(a.MessageTo(2, 3));
        Assert.Equal(3UL, TestMember.NumberOf(await b.Handler.NextMessageAsync()));
    }

    [Fact]
    public async Task Messages_past_the_queue_are_dropped_and_reported_at_a_limited_rate()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var a = new TestMember(1, o => o with { QueueCountMax = 8, UnreachableReportInterval = TimeSpan.FromHours(1) });
        a.Transport.SetPeers([new PeerAddress(2, [new Uri("http://" + silent.LocalEndpoint)])]);

        for (var i = 1UL; i <= 20; i++)
        {
            a.Transport.Send(a.MessageTo(2, i));
        }

        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        Assert.Equal(0, a.Handler.UnreachableReports);
        Assert.Contains("etcd_network_peer_sent_failures_total{To=\"2\"} 12\n", await a.ExportMetricsAsync(), StringComparison.Ordinal);
    }

    /// <summary>Under Wine, closing a socket does not end a blocked send.</summary>
    [Fact]
    [Trait("Wine", "unsupported")]
    public async Task A_peer_that_stops_reading_is_given_up_after_the_write_timeout()
    {
        using var stalled = new TcpListener(IPAddress.Loopback, 0);
        stalled.Start();
        await using var a = new TestMember(1, o => o with { WriteTimeout = TimeSpan.FromMilliseconds(300) });
        a.Transport.SetPeers([new PeerAddress(2, [new Uri("http://" + stalled.LocalEndpoint)])]);

        using var first = await stalled.AcceptSocketAsync();
        await first.ReceiveAsync(new byte[4096]);
        await first.SendAsync(Encoding.ASCII.GetBytes("HTTP/1.1 101 Switching Protocols\r\n\r\n"));
        for (var i = 0UL; i < 40; i++)
        {
            a.Transport.Send(a.MessageTo(2, i, payloadBytes: 1_000_000));
        }

        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        using var second = await stalled.AcceptSocketAsync();
        Assert.True(second.Connected);
    }

    [Fact]
    public async Task A_member_of_another_cluster_is_not_heard()
    {
        await using var a = new TestMember(1, o => o with { ClusterId = 0xbad });
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([b.Address]);
        a.Transport.Send(a.MessageTo(2, 1));

        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        Assert.Equal((0, 0), (b.StreamsOpened, b.Handler.WaitingMessages));
    }

    [Fact]
    public async Task A_member_that_is_removed_is_cut_off_and_not_let_in_again()
    {
        await using var a = new TestMember(1, o => o with { KeepAliveInterval = TimeSpan.FromMilliseconds(20) });
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => b.StreamsOpened == 1, "a stream");

        b.IsRemoved = id => id == 1;

        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        Assert.Equal(1, b.StreamsOpened);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task An_idle_stream_is_kept_alive_and_not_cut_by_limits_meant_for_clients()
    {
        await using var a = new TestMember(1, o => o with { KeepAliveInterval = TimeSpan.FromMilliseconds(100) });
        await using var b = new TestMember(2, o => o with { ReadTimeout = TimeSpan.FromMilliseconds(2000) });
        b.AdjustLimits = limits =>
        {
            limits.MinRequestBodyDataRate = new(bytesPerSecond: 1_000_000, gracePeriod: TimeSpan.FromMilliseconds(1001));
            limits.MaxRequestBodySize = 16;
        };
        await b.ServeAsync();
        a.Transport.SetPeers([b.Address]);

        // 30 keep-alives of 4 bytes take three seconds, which exceeds the grace period and the read timeout. If the machine is
        // suspended for that long, a stream fails as well, but not several in a row.
        await Eventually.Holds(
            async () =>
            {
                var (streams, bytes) = (b.StreamsOpened, ReceivedBytes(b));
                await Eventually.Holds(() => b.StreamsOpened > streams || ReceivedBytes(b) >= bytes + 120, "keep-alives");
                return b.StreamsOpened == streams;
            },
            "a stream outlives the limits");

        a.Transport.Send(a.MessageTo(2, 1));
        Assert.Equal(1UL, TestMember.NumberOf(await b.Handler.NextMessageAsync()));
    }

    [Fact]
    public async Task A_message_over_the_limit_is_dropped_and_the_stream_goes_on()
    {
        await using var a = new TestMember(1, o => o with { FrameBytesMax = 1000 });
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([b.Address]);

        a.Transport.Send(a.MessageTo(2, 1, payloadBytes: 2000));
        a.Transport.Send(a.MessageTo(2, 2, payloadBytes: 500));

        Assert.Equal(2UL, TestMember.NumberOf(await b.Handler.NextMessageAsync()));
        Assert.Equal(1, b.StreamsOpened);
    }

    [Fact]
    public async Task Traffic_and_round_trips_are_measured()
    {
        await using var a = new TestMember(0xa, o => o with { ProbeInterval = TimeSpan.FromMilliseconds(10) });
        await using var b = await TestMember.StartAsync(0xb);
        a.Transport.SetPeers([b.Address]);
        a.Transport.Send(a.MessageTo(0xb, 1, payloadBytes: 100));
        await b.Handler.NextMessageAsync();
        var roundTrip = b.Metrics.ForPeer("a", "b").RoundTrip;
        Assert.Equal(0, roundTrip.Count);

        await Eventually.Holds(() => a.Metrics.ForPeer("a", "b").RoundTrip.Count > 0, "a round trip");

        // Both sides count the bytes after they have passed the frames on.
        var sent = a.Metrics.ForPeer("a", "b").SentBytes;
        var received = b.Metrics.ForPeer("b", "a").ReceivedBytes;
        await Eventually.Holds(() => sent.Value >= 100 && received.Value >= 100, "the bytes are counted");
        Assert.InRange(sent.Value, 100, 1000);
        Assert.InRange(received.Value, 100, 1000);
        var text = await a.ExportMetricsAsync();
        Assert.Contains("etcd_network_active_peers{Local=\"a\",Remote=\"b\"} 1\n", text, StringComparison.Ordinal);
        Assert.Contains("etcd_network_peer_round_trip_time_seconds_bucket{To=\"b\",le=\"0.0001\"}", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_clock_of_a_peer_is_known_while_a_stream_to_it_lasts()
    {
        await using var a = new TestMember(1, o => o with { ProbeInterval = TimeSpan.FromHours(1) });
        await using var b = await TestMember.StartAsync(2);
        Assert.Null(a.Transport.ClockOf(2));

        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => a.Transport.ClockOf(2) is not null, "the clock is read at once");
        Assert.InRange(a.Transport.ClockOf(2)!.Value, 1UL, (ulong)Stopwatch.GetElapsedTime(0).TotalMilliseconds);
        Assert.NotNull(a.Transport.TimeOfDayOf(2));

        await b.StopServingAsync();
        await Eventually.Holds(() => a.Transport.ClockOf(2) is null, "another process may answer next");
        await b.ServeAsync();
        await Eventually.Holds(() => a.Transport.ClockOf(2) is not null, "the clock is read again");
    }

    [Fact]
    public async Task A_member_stops_though_streams_are_open()
    {
        await using var a = new TestMember(1);
        await using var b = await TestMember.StartAsync(2);
        a.Transport.SetPeers([b.Address]);
        await Eventually.Holds(() => b.StreamsOpened == 1, "a stream");

        await b.StopServingAsync().WaitAsync(Eventually.TimeLimit);
        Assert.Equal(2UL, await a.Handler.NextUnreachableAsync());
        await b.ServeAsync();
        await Eventually.Holds(() => b.StreamsOpened == 2, "a stream after the restart");
        await a.Transport.DisposeAsync().AsTask().WaitAsync(Eventually.TimeLimit);

        Assert.Throws<ObjectDisposedException>(() => a.Transport.SetPeers([]));
    }

    private static double ReceivedBytes(TestMember member) => member.Metrics.ForPeer("2", "1").ReceivedBytes.Value;
}
