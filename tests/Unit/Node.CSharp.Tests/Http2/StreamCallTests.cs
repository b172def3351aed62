using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http2;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests streaming gRPC calls.</summary>
public sealed class StreamCallTests
{
    private const string Start = ":status: 200|content-type: application/grpc";

    private const string End = "grpc-status: 0";

    private static readonly byte[] Opening = FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.StreamBlock);

    [Fact]
    public async Task Messages_may_be_cut_anywhere()
    {
        byte[] messages = [.. Message([1, 2, 3]), .. Message([]), .. Message([4])];
        for (var cut = 0; cut <= messages.Length; cut++)
        {
            await using var client = await Http2Harness.StartAsync();
            await client.SendAsync(
                Opening,
                FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, messages.AsSpan(0, cut)),
                FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, messages.AsSpan(cut)));
            var reply = await client.ReplyAsync(1);
            Assert.Equal([[1, 2, 3], [], [4]], reply.Messages);
            Assert.Equal([Start, End], reply.Headers);
            Assert.Null(reply.Reset);
        }
    }

    [Fact]
    public async Task A_stream_answers_while_it_is_open_and_ends_when_the_client_has_no_more()
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(Opening);
        for (byte i = 1; i <= 3; i++)
        {
            await client.SendAsync(FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, Message([i])));
            while (client.Received(1).Messages.Count() < i)
            {
                client.Take(await client.NextAsync());
            }
        }

        await client.SendAsync(FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1));
        var reply = await client.ReplyAsync(1);
        Assert.Equal([[1], [2], [3]], reply.Messages);
        Assert.Equal([Start, End], reply.Headers);
    }

    [Theory]
    [InlineData("0100000000", "13")]
    [InlineData("00ffffffff", "8")]
    [InlineData("0000000002aa", "13")]
    public async Task What_is_no_message_ends_the_stream(string body, string status)
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(Opening, FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, Convert.FromHexString(body)));
        var headers = Assert.Single((await client.ReplyAsync(1)).Headers);
        Assert.StartsWith($"{Start}|grpc-status: {status}|grpc-message: ", headers, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_ends_the_stream_after_what_was_sent_and_the_rest_of_the_request_is_not_wanted()
    {
        await using var client = await Http2Harness.StartAsync(Serving(async (messages, token) =>
        {
            await messages.WriteAsync(StubRpc.Reply([7]), isFollowed: false, token);
            throw new RpcException(new Status(StatusCode.NotFound, "gone"));
        }));
        await client.SendAsync(Opening);
        var reply = await client.ReplyAsync(1);
        Assert.Equal([[7]], reply.Messages);
        Assert.Equal([Start, "grpc-status: 5|grpc-message: gone"], reply.Headers);
        var reset = await client.NextAsync();
        Assert.Equal((FrameType.Reset, 1, 0), (reset.Frame.Type, reset.Frame.Stream, BitConverter.ToInt32(reset.Payload)));

        await client.SendAsync(FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, Message([1])), FrameBytes.Call(3, 3));
        Assert.Equal([[3]], (await client.ReplyAsync(3)).Messages);
    }

    [Fact]
    public async Task A_reset_is_told_to_who_serves_the_stream()
    {
        var ended = new TaskCompletionSource<Exception?>();
        await using var client = await Http2Harness.StartAsync(
            Serving(async (messages, token) => ended.SetResult(await Record.ExceptionAsync(async () => await messages.ReadAsync(new BytesValue(), token)))));
        await client.SendAsync(Opening, FrameBytes.Of(FrameType.Reset, 1, 8));
        Assert.IsAssignableFrom<OperationCanceledException>(await ended.Task);
        Assert.Empty(await client.TakeAllAsync());
    }

    [Fact]
    public async Task A_message_is_sent_as_the_client_takes_it()
    {
        byte[] content = [.. Enumerable.Range(0, 200_000).Select(i => (byte)(i * 31 / 7))];
        var sending = new TaskCompletionSource<Task>();
        await using var client = await Http2Harness.StartAsync(Serving(async (messages, token) =>
        {
            var sent = messages.WriteAsync(StubRpc.Reply(content), isFollowed: false, token);
            sending.SetResult(sent);
            await sent;
            await messages.WriteAsync(StubRpc.Reply([1]), isFollowed: false, token);
        }));
        await client.SendAsync(Opening);
        await client.TakeAllAsync();
        Assert.False((await sending.Task).IsCompleted);

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 1_000_000), FrameBytes.Of(FrameType.WindowUpdate, 1, 1_000_000));
        Assert.Equal([content, [1]], (await client.ReplyAsync(1)).Messages);
    }

    [Fact]
    public async Task Who_takes_nothing_and_resets_is_not_waited_for()
    {
        var ended = new TaskCompletionSource<Exception?>();
        await using var client = await Http2Harness.StartAsync(Serving(async (messages, token) =>
            ended.SetResult(await Record.ExceptionAsync(() => messages.WriteAsync(StubRpc.Reply(new byte[100_000]), isFollowed: false, token)))));
        await client.SendAsync(Opening);
        await client.TakeAllAsync();
        await client.SendAsync(FrameBytes.Of(FrameType.Reset, 1, 8));
        Assert.IsAssignableFrom<OperationCanceledException>(await ended.Task);
    }

    [Fact]
    public async Task A_client_gets_no_room_for_more_until_its_messages_are_read()
    {
        var mayRead = new TaskCompletionSource();
        await using var client = await Http2Harness.StartAsync(Serving(async (messages, token) =>
        {
            await mayRead.Task;
            while (await messages.ReadAsync(new BytesValue(), token))
            {
            }
        }));
        var message = Message(new byte[9_000]);
        await client.SendAsync(
            Opening,
            FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, message),
            FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, message));
        Assert.Equal(0, Http2Harness.Returned(await client.TakeAllAsync(), 1));

        mayRead.SetResult();
        var returned = await client.NextAsync();
        Assert.Equal(2 * message.Length, Http2Harness.Returned([returned], 1));
    }

    [Fact]
    public async Task A_long_message_gets_all_the_room_it_needs()
    {
        await using var client = await Http2Harness.StartAsync();
        var message = Message(new byte[90_000]);
        await client.SendAsync(Opening, FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, message.AsSpan(0, Frame.LengthMax)));
        Assert.Equal(Frame.LengthMax, Http2Harness.Returned(await client.TakeAllAsync(), 1));
    }

    [Fact]
    public async Task Streams_end_with_the_connection()
    {
        await using var client = await Http2Harness.StartAsync(Serving((_, token) => Task.Delay(Timeout.Infinite, token)));
        await client.SendAsync(Opening);
        client.StopServer();
        Assert.Contains("grpc-status", Assert.Single((await client.ReplyAsync(1)).Headers), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compressed_messages_are_answered_by_compressed_ones()
    {
        await using var client = await Http2Harness.StartAsync();
        var encoding = MessageEncoding.Find("gzip")!;
        var message = encoding.Encode(StubRpc.Reply([1, 2, 3]));
        await client.SendAsync(
            FrameBytes.Of(
                FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.BlockOf(StubStreamRpc.StreamPath, ("grpc-encoding", "gzip"))),
            FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, [.. message.Span, .. Message([4])]));
        var reply = await client.ReplyAsync(1);
        Assert.Equal([$"{Start}|grpc-encoding: gzip", End], reply.Headers);
        Assert.Equal([.. message.Span, .. encoding.Encode(StubRpc.Reply([4])).Span], reply.Data.ToArray());
    }

    private static Http2Server Serving(Func<IMessageStream, CancellationToken, Task> stream) => new() { Stream = stream };

    private static byte[] Message(byte[] content) => FrameBytes.Message(StubRpc.Reply(content).ToByteArray());
}
