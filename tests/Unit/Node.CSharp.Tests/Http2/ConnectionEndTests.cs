using System.Buffers.Binary;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http2;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests how connections end, and parallel writes to one connection.</summary>
public sealed class ConnectionEndTests
{
    private static readonly byte[] Leaving = FrameBytes.Of(FrameType.GoAway, FrameFlags.None, 0, new byte[8]);

    [Fact]
    public async Task A_server_that_stops_serves_what_was_on_its_way()
    {
        var calls = new List<UnaryCall>();
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => calls.Add(call) });
        await client.SendAsync(FrameBytes.Call(1));
        client.StopServer();
        Assert.Equal((int.MaxValue, Http2Error.None, ""), await client.GoAwayAsync());

        // The client has not received this yet: it answers the next ping when it continues to read.
        await client.SendAsync(FrameBytes.Call(3));
        calls.ForEach(call => call.Reply(StubRpc.Reply([1])));
        Assert.Equal((3, Http2Error.None, ""), await client.GoAwayAsync());
        Assert.All((int[])[1, 3], stream => Assert.True(client.Received(stream).IsOver));
        client.EndClient();
        Assert.Null(await client.TryNextAsync());
    }

    [Fact]
    public async Task A_server_that_stops_waits_for_what_the_client_has_not_taken()
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { Http = http => http.Response.Body.WriteAsync(new byte[100_000]).AsTask() });
        await client.SendAsync(
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.HttpBlock("GET", "/")),
            FrameBytes.Of(FrameType.WindowUpdate, 1, 1_000_000));
        client.StopServer();
        Assert.Equal((int.MaxValue, Http2Error.None, ""), await client.GoAwayAsync());
        await client.TakeAllAsync();
        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 1_000_000));
        Assert.Equal(100_000, (await client.ReplyAsync(1)).Data.Count);
        Assert.Equal((1, Http2Error.None, ""), await client.GoAwayAsync());
    }

    [Fact]
    public async Task A_client_that_needs_no_more_than_its_open_streams_keeps_them()
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.StreamBlock), Leaving);
        await client.SendAsync(FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, FrameBytes.Message([])));
        await client.TakeAllAsync();
        Assert.Equal([[]], client.Received(1).Messages);

        await client.SendAsync(FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1));
        await client.ReplyAsync(1);
        Assert.Equal((1, Http2Error.None, ""), await client.GoAwayAsync());
        Assert.Null(await client.TryNextAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_is_gone_ends_everything(bool isBrokenOff)
    {
        var calls = new List<UnaryCall>();
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => calls.Add(call) });
        await client.SendAsync(
            FrameBytes.Call(1),
            FrameBytes.Call(3),
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 5, FrameBytes.CallBlock),
            FrameBytes.Of(FrameType.Data, FrameFlags.None, 5, 0, 0));
        if (isBrokenOff)
        {
            client.BreakOff();
        }
        else
        {
            client.EndClient();
        }

        calls[0].Reply(StubRpc.Reply([1]));
        await client.Running;
        calls[1].Reply(StubRpc.Reply([1]));
    }

    [Fact]
    public async Task A_silent_client_is_asked_for_a_sign_of_life_and_given_up_without_one()
    {
        var clock = new FakeTimeProvider();
        await using var client = await Http2Harness.StartAsync(new Http2Server
        {
            KeepAliveInterval = TimeSpan.FromSeconds(10),
            KeepAliveTimeout = TimeSpan.FromSeconds(5),
            Clock = clock,
        });
        clock.Advance(TimeSpan.FromSeconds(9));
        client.Beat();
        Assert.Empty(await client.TakeAllAsync());

        client.IsAlive = false;
        clock.Advance(TimeSpan.FromSeconds(10));
        client.Beat();
        var ping = await client.NextAsync();
        Assert.Equal((FrameType.Ping, FrameFlags.None), Http2Harness.TypeOf(ping));
        await client.SendAsync(FrameBytes.Of(FrameType.Ping, FrameFlags.Ack, 0, ping.Payload));

        clock.Advance(TimeSpan.FromSeconds(6));
        client.Beat();
        Assert.False(client.Connection.ConnectionClosed.IsCancellationRequested);
        clock.Advance(TimeSpan.FromSeconds(10));
        client.Beat();
        clock.Advance(TimeSpan.FromSeconds(6));
        var closed = new TaskCompletionSource();
        await using var closing = client.Connection.ConnectionClosed.Register(closed.SetResult);
        client.Beat();
        await closed.Task;
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1_000, false)]
    [InlineData(1_000, true)]
    [InlineData(100_000, true)]
    [Trait("Tier", "extended")]
    public async Task All_replies_arrive_when_many_threads_send_them(int unreadMax, bool isEncrypted)
    {
        const int Calls = 300;
        const int Parts = 200;
        var mayWrite = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var client = await Http2Harness.StartAsync(new Http2Server
        {
            Unary = (message, call) => Task.Run(() => call.Reply(StubRpc.Reply(Content(message)))),
            Http = async http =>
            {
                await mayWrite.Task;
                for (var i = 0; i < Parts; i++)
                {
                    await http.Response.Body.WriteAsync(FrameBytes.Number(i));
                }
            },
            UnreadMax = unreadMax,
            IsEncrypted = isEncrypted,
        });
        var sending = SendAsync();

        for (var i = 0; i < Calls; i++)
        {
            var reply = await client.ReplyAsync(StreamOf(i));
            Assert.Equal(2, reply.Headers.Count);
            var content = StubRpc.Reply(Content(FrameBytes.Number(i)));
            var expected = new byte[GrpcMessage.PrefixBytes + content.CalculateSize()];
            GrpcMessage.Encode(content, expected);
            Assert.Equal(expected, reply.Data);
        }

        Assert.Equal(Enumerable.Range(0, Parts).SelectMany(FrameBytes.Number), (await client.ReplyAsync(1)).Data);
        await sending;

        async Task SendAsync()
        {
            await client.SendAsync(
                FrameBytes.Of(FrameType.Settings, FrameFlags.None, 0, FrameBytes.Setting(4, 100_000)),
                FrameBytes.Of(FrameType.WindowUpdate, 0, 1 << 30),
                FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.HttpBlock("GET", "/")));
            mayWrite.SetResult();
            for (var i = 0; i < Calls; i++)
            {
                await client.SendAsync(FrameBytes.Call(StreamOf(i), FrameBytes.Number(i)));
            }
        }
    }

    private static int StreamOf(int call) => (2 * call) + 3;

    /// <summary>Creates content that is usually short, but sometimes exceeds a frame.</summary>
    private static byte[] Content(byte[] message)
    {
        var number = BinaryPrimitives.ReadInt32BigEndian(message);
        return [.. Enumerable.Repeat((byte)number, number % 10 == 0 ? number * 100 : number)];
    }
}
