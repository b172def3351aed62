using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http2;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests unary gRPC calls.</summary>
public sealed class UnaryCallTests
{
    private const string Start = ":status: 200|content-type: application/grpc";

    private const string End = "grpc-status: 0";

    private const int WindowAtFirst = 65_535;

    [Fact]
    public async Task Settings_come_first_even_if_the_reply_is_immediate()
    {
        await using var client = new Http2Harness(new Http2Server());
        await client.SendAsync([.. FrameBytes.Preface, .. FrameBytes.Settings, .. FrameBytes.Call(1, 7)]);

        var first = await client.NextAsync();
        Assert.Equal((FrameType.Settings, FrameFlags.None), (first.Frame.Type, first.Frame.Flags));
        var reply = await client.ReplyAsync(1);
        Assert.Equal([Start, End], reply.Headers);
        Assert.Equal([7], Content(reply));
    }

    [Fact]
    public async Task A_request_may_be_cut_anywhere()
    {
        byte[] message = [1, 2, 3, 4, 5, 6, 7, 8, 9];
        var body = FrameBytes.Message(message);
        byte[] all =
        [
            .. FrameBytes.Preface,
            .. FrameBytes.Settings,
            // Headers with padding and a priority, followed by two continuations.
            .. FrameBytes.Of(FrameType.Headers, FrameFlags.Padded | FrameFlags.Priority, 1, [2, 0, 0, 0, 0, 9, .. FrameBytes.CallBlock.AsSpan(0, 10), 0, 0]),
            .. FrameBytes.Of(FrameType.Continuation, FrameFlags.None, 1, FrameBytes.CallBlock.AsSpan(10, 40)),
            .. FrameBytes.Of(FrameType.Continuation, FrameFlags.EndHeaders, 1, FrameBytes.CallBlock.AsSpan(50)),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.Padded, 1, [3, .. body.AsSpan(0, 3), 0, 0, 0]),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.None, 1),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.Padded, 1, [0, .. body.AsSpan(3, 5)]),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.Padded | FrameFlags.EndStream, 1, [1, .. body.AsSpan(8), 0]),
        ];
        for (var cut = 0; cut <= all.Length; cut++)
        {
            await using var client = new Http2Harness(new Http2Server());
            await client.SendAsync(all[..cut]);
            await client.SendAsync(all[cut..]);
            Assert.Equal(message, Content(await client.ReplyAsync(1)));
        }
    }

    [Fact]
    public async Task A_request_that_comes_in_single_bytes_is_served()
    {
        await using var client = new Http2Harness(new Http2Server());
        foreach (var octet in (byte[])[.. FrameBytes.Preface, .. FrameBytes.Settings, .. FrameBytes.Call(1, 1, 2, 3)])
        {
            await client.SendAsync([octet]);
        }

        Assert.Equal([1, 2, 3], Content(await client.ReplyAsync(1)));
    }

    [Fact]
    public async Task A_request_may_end_with_trailers()
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.CallBlock),
            FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, FrameBytes.Message([5])),
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.Block(("a", "b"))));
        Assert.Equal([5], Content(await client.ReplyAsync(1)));
    }

    [Theory]
    [InlineData("", "13")]
    [InlineData("00000000", "13")]
    [InlineData("0000000002aa", "13")]
    [InlineData("0000000001aaaa", "13")]
    [InlineData("0100000001aa", "13")]
    [InlineData("00ffffffffaa", "8")]
    public async Task A_request_that_is_no_message_is_refused(string body, string status)
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.CallBlock),
            FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, Convert.FromHexString(body)),
            FrameBytes.Call(3, 1));

        var headers = Assert.Single((await client.ReplyAsync(1)).Headers);
        Assert.StartsWith($"{Start}|grpc-status: {status}|grpc-message: ", headers, StringComparison.Ordinal);
        Assert.Equal([1], Content(await client.ReplyAsync(3)));
    }

    [Fact]
    public async Task A_large_reply_goes_on_as_both_windows_open()
    {
        var content = Bytes(200_000);
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => call.Reply(StubRpc.Reply(content)) });
        await client.SendAsync(FrameBytes.Call(1));
        await client.TakeAllAsync();
        Assert.Equal(WindowAtFirst, client.Received(1).Data.Count);

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 1, 100_000));
        Assert.Empty(await client.TakeAllAsync());

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 500_000));
        await client.TakeAllAsync();
        Assert.Equal(WindowAtFirst + 100_000, client.Received(1).Data.Count);

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 1, 100_000));
        var reply = await client.ReplyAsync(1);
        Assert.Equal(content, Content(reply));
        Assert.Equal([Start, End], reply.Headers);
    }

    [Fact]
    public async Task Replies_take_turns()
    {
        var content = Bytes(60_000);
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => call.Reply(StubRpc.Reply(content)) });
        await client.SendAsync(FrameBytes.Call(1), FrameBytes.Call(3), FrameBytes.Call(5));
        await client.TakeAllAsync();

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 4 * Frame.LengthMax));
        var streams = (await client.TakeAllAsync())
            .Where(received => received.Frame.Type == FrameType.Data).Select(received => received.Frame.Stream);
        Assert.Equal([3, 5, 3, 5], streams.Take(4));

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 1_000_000));
        foreach (var stream in (int[])[1, 3, 5])
        {
            Assert.Equal(content, Content(await client.ReplyAsync(stream)));
        }
    }

    [Fact]
    public async Task A_message_that_is_too_large_is_refused_before_it_is_complete()
    {
        await using var client = await Http2Harness.StartAsync();
        var start = FrameBytes.Message(new byte[30 * Frame.LengthMax])[..Frame.LengthMax];
        var part = FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, start);
        await client.SendAsync(FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.CallBlock));
        await client.SendAsync([.. Enumerable.Repeat(part, 20)]);

        var frames = await client.TakeAllAsync();
        var reply = client.Received(1);
        Assert.Contains("grpc-status: 8", Assert.Single(reply.Headers), StringComparison.Ordinal);
        Assert.Equal(0, BitConverter.ToInt32(Assert.Single(frames, frame => frame.Frame.Type == FrameType.Reset).Payload));
        Assert.Equal(20 * Frame.LengthMax, Http2Harness.Returned(frames, 0));

        await client.SendAsync(FrameBytes.Call(3, 3));
        Assert.Equal([3], Content(await client.ReplyAsync(3)));
    }

    [Fact]
    public async Task A_client_gets_back_the_room_that_a_request_took()
    {
        await using var client = await Http2Harness.StartAsync();
        var start = FrameBytes.Message(new byte[3 * Frame.LengthMax])[..(Frame.LengthMax - 1)];
        await client.SendAsync(
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.CallBlock),
            FrameBytes.Of(FrameType.Data, FrameFlags.Padded, 1, [250, .. start]),
            FrameBytes.Of(FrameType.Data, FrameFlags.Padded, 1, [250, .. new byte[Frame.LengthMax - 1]]));
        var frames = await client.TakeAllAsync();
        Assert.Equal(2 * Frame.LengthMax, Http2Harness.Returned(frames, 0));
        Assert.Equal(2 * Frame.LengthMax, Http2Harness.Returned(frames, 1));
    }

    [Fact]
    public async Task What_may_come_on_a_closed_stream_is_ignored()
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(FrameBytes.Call(1));
        await client.ReplyAsync(1);
        await client.SendAsync(
            FrameBytes.Of(FrameType.WindowUpdate, 1, 1),
            FrameBytes.Of(FrameType.Reset, 1, 8),
            FrameBytes.Of(FrameType.Priority, FrameFlags.None, 1, new byte[5]),
            FrameBytes.Of((FrameType)77, FrameFlags.None, 1, new byte[5]));
        Assert.Empty(await client.TakeAllAsync());
    }

    [Fact]
    public async Task A_reset_drops_the_reply()
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => call.Reply(StubRpc.Reply(Bytes(100_000))) });
        await client.SendAsync(FrameBytes.Call(1));
        await client.TakeAllAsync();
        await client.SendAsync(
            FrameBytes.Of(FrameType.Reset, 1, 8),
            FrameBytes.Of(FrameType.WindowUpdate, 0, 100_000),
            FrameBytes.Of(FrameType.WindowUpdate, 1, 100_000));
        Assert.Empty(await client.TakeAllAsync());
    }

    [Fact]
    public async Task A_call_that_ends_after_its_reset_says_nothing()
    {
        var calls = new List<UnaryCall>();
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => calls.Add(call) });
        await client.SendAsync(FrameBytes.Call(1), FrameBytes.Call(3));
        await client.SendAsync(FrameBytes.Of(FrameType.Reset, 1, 8), FrameBytes.Of(FrameType.Reset, 3, 8));
        calls[0].Reply(StubRpc.Reply([1]));
        calls[1].Fail(new InvalidOperationException("late"));
        Assert.Empty(await client.TakeAllAsync());
    }

    [Fact]
    public async Task The_message_of_an_error_is_percent_encoded()
    {
        await using var client = await Http2Harness.StartAsync(
            new Http2Server { Unary = (_, call) => call.Fail(GrpcMessage.Error(StatusCode.NotFound, "100% \u00e4\n")) });
        await client.SendAsync(FrameBytes.Call(1));
        Assert.Equal($"{Start}|grpc-status: 5|grpc-message: 100%25 %C3%A4%0A", Assert.Single((await client.ReplyAsync(1)).Headers));
    }

    [Fact]
    public async Task Whoever_serves_a_call_hears_that_nobody_waits_any_more()
    {
        var calls = new List<UnaryCall>();
        var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => calls.Add(call) });
        await client.SendAsync(FrameBytes.Call(1), FrameBytes.Call(3));
        await client.SendAsync(FrameBytes.Of(FrameType.Reset, 1, 8));
        Assert.Equal([true, false], calls.Select(call => call.Gone.IsCancellationRequested));

        client.EndClient();
        await client.DisposeAsync();
        Assert.True(calls[1].Gone.IsCancellationRequested);
    }

    [Fact]
    public async Task A_request_is_served_once_whatever_comes_behind_it()
    {
        var calls = new List<UnaryCall>();
        var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => calls.Add(call) });
        await client.SendAsync(FrameBytes.Call(1), FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, FrameBytes.Message([1])));
        await client.DisposeAsync();
        Assert.Single(calls);
    }

    [Fact]
    public async Task A_request_stays_as_it_is_until_the_reply_also_when_the_client_is_gone()
    {
        var served = new List<(ArraySegment<byte> Message, UnaryCall Call)>();
        await using var client = await Http2Harness.StartAsync(
            new Http2Server { UnaryHeld = (message, call) => served.Add((message, call)) });
        for (var i = 0; i < 4; i++)
        {
            var stream = 1 + i * 2;
            var body = FrameBytes.Message([.. Enumerable.Repeat((byte)i, 50_000)]);
            await client.SendAsync(
            [
                FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, stream, FrameBytes.CallBlock),
                .. body.Chunk(16_384).Select(part => FrameBytes.Of(FrameType.Data, FrameFlags.None, stream, part)),
                FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, stream),
                FrameBytes.Of(FrameType.Reset, stream, 8),
            ]);
        }

        Assert.Equal(4, served.Count);
        Assert.All(served, (one, i) => Assert.Equal(Enumerable.Repeat((byte)i, 50_000), one.Message));
        served.ForEach(one => one.Call.Reply(StubRpc.Reply([1])));
    }

    [Fact]
    public async Task Streams_beyond_the_limit_are_refused()
    {
        var calls = new List<UnaryCall>();
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => calls.Add(call), StreamsMax = 2 });
        await client.SendAsync(FrameBytes.Call(1), FrameBytes.Call(3), FrameBytes.Call(5));
        var refused = Assert.Single(await client.TakeAllAsync());
        Assert.Equal((FrameType.Reset, 5), (refused.Frame.Type, refused.Frame.Stream));
        Assert.Equal(FrameBytes.Number(7), refused.Payload);

        calls[0].Reply(StubRpc.Reply([1]));
        await client.SendAsync(FrameBytes.Call(7));
        Assert.Equal(3, calls.Count);
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    public async Task A_compressed_request_gets_a_compressed_reply(string name)
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (message, call) => call.Reply(StubRpc.Reply(message)) });
        var encoding = MessageEncoding.Find(name)!;
        var request = encoding.Encode(StubRpc.Reply(Bytes(50_000)));
        await client.SendAsync(
        [
            Opening(("grpc-encoding", name)),
            .. request.ToArray().Chunk(Frame.LengthMax).Select(part => FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, part)),
            FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1),
        ]);
        var reply = await client.ReplyAsync(1);
        Assert.Equal([$"{Start}|grpc-encoding: {name}", End], reply.Headers);
        Assert.Equal(1, reply.Data[0]);
        var decoded = GrpcMessage.Decode([.. reply.Data], encoding, int.MaxValue).ToArray();
        Assert.Equal(StubRpc.Reply(StubRpc.Reply(Bytes(50_000)).ToByteArray()).ToByteArray(), decoded);
    }

    [Fact]
    public async Task A_small_request_that_becomes_large_is_refused()
    {
        await using var client = await Http2Harness.StartAsync();
        var request = MessageEncoding.Find("gzip")!.Encode(StubRpc.Reply(new byte[1_000_000]));
        Assert.True(request.Length < Frame.LengthMax);
        await client.SendAsync(Opening(("grpc-encoding", "gzip")), FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, request.Span));
        Assert.Contains("grpc-status: 8", Assert.Single((await client.ReplyAsync(1)).Headers), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_compression_is_refused_with_those_that_are_known()
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(Opening(("grpc-encoding", "snappy")));
        Assert.EndsWith(
            "grpc-status: 12|grpc-message: unsupported grpc-encoding \"snappy\"|grpc-accept-encoding: identity,gzip,deflate",
            Assert.Single((await client.ReplyAsync(1)).Headers), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/test.Stub/Other", "unknown method Other for service test.Stub")]
    [InlineData("/other.Stub/Call", "unknown service other.Stub")]
    [InlineData("/call", "malformed method name: \"/call\"")]
    public async Task An_unknown_call_is_refused_as_by_gRPCs_own_servers(string path, string message)
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.BlockOf(path)));
        Assert.Equal($"{Start}|grpc-status: 12|grpc-message: {message}", Assert.Single((await client.ReplyAsync(1)).Headers));
    }

    [Fact]
    public async Task A_call_ends_at_its_deadline()
    {
        var calls = new List<UnaryCall>();
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => calls.Add(call) });
        await client.SendAsync(Opening(("grpc-timeout", "1m")), FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, FrameBytes.Message([])));
        Assert.Equal(
            $"{Start}|grpc-status: 4|grpc-message: context deadline exceeded", Assert.Single((await client.ReplyAsync(1)).Headers));
        var gone = new TaskCompletionSource();
        await using var registration = Assert.Single(calls).Gone.Register(gone.SetResult);
        await gone.Task;
        calls[0].Reply(StubRpc.Reply([1]));
        Assert.Empty(await client.TakeAllAsync());
    }

    /// <summary>While the process was suspended, the socket received both calls, and the cancellation of the first one.</summary>
    [Fact]
    public async Task After_a_suspension_a_call_is_served_once_its_caller_has_answered_a_ping()
    {
        var served = 0;
        await using var client = await Http2Harness.StartAsync(new Http2Server
        {
            IsResuming = true,
            Unary = (message, call) =>
            {
                served++;
                StubRpc.Echo(message, call);
            },
        });
        await client.SendAsync(FrameBytes.Call(1, 1), FrameBytes.Call(3, 3), FrameBytes.Of(FrameType.Reset, 1, 8));
        Assert.Equal(0, served);

        Assert.Equal([[3]], (await client.ReplyAsync(3)).Messages);
        Assert.Equal(1, served);
    }

    /// <summary>The client answered the keep-alive ping before it cancelled the call.</summary>
    [Fact]
    public async Task After_a_suspension_the_answer_to_an_older_ping_does_not_release_a_call()
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server
        {
            IsResuming = true,
            KeepAliveInterval = TimeSpan.FromTicks(1),
            Unary = (_, _) => Assert.Fail("served"),
        });
        client.Beat();
        var ping = await client.ReadPingAsync();

        await client.SendAsync(
            FrameBytes.Call(1, 1), FrameBytes.Of(FrameType.Ping, FrameFlags.Ack, 0, ping), FrameBytes.Of(FrameType.Reset, 1, 8));
        Assert.Empty(await client.TakeAllAsync());
    }

    [Theory]
    [InlineData("0m")]
    [InlineData("-1S")]
    [InlineData("1n")]
    public async Task A_call_whose_time_is_over_when_it_comes_is_not_served(string timeout)
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, _) => Assert.Fail("served") });
        await client.SendAsync(Opening(("grpc-timeout", timeout)), FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, FrameBytes.Message([])));
        Assert.Equal(
            $"{Start}|grpc-status: 4|grpc-message: context deadline exceeded", Assert.Single((await client.ReplyAsync(1)).Headers));
    }

    /// <summary>The expected statuses and messages are those of etcd 3.5.16.</summary>
    [Theory]
    [InlineData("m", "transport: timeout string is too short: \"m\"")]
    [InlineData("123456789m", "transport: timeout string is too long: \"123456789m\"")]
    [InlineData("1x", "transport: timeout unit is not recognized: \"1x\"")]
    [InlineData("1.5S", "strconv.ParseInt: parsing \"1.5\": invalid syntax")]
    public async Task A_malformed_timeout_is_refused_as_by_grpc_go(string timeout, string reason)
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(Opening(("grpc-timeout", timeout)));
        Assert.Equal(
            $":status: 400|content-type: application/grpc|grpc-status: 13|grpc-message: malformed grpc-timeout: {reason}",
            Assert.Single((await client.ReplyAsync(1)).Headers));
    }

    private static byte[] Opening(params ReadOnlySpan<(string Name, string Value)> more) =>
        FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.BlockOf(StubRpc.CallPath, more));

    private static byte[] Bytes(int count) => [.. Enumerable.Range(0, count).Select(i => (byte)(i * 31 / 7))];

    private static byte[] Content(ReceivedReply reply) => Assert.Single(reply.Messages);
}
