using Kv.Node.Api.Http2;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>The client's settings take effect when the server acknowledges them, not earlier (RFC 9113 §6.5.3).</summary>
public sealed class SettingsTests
{
    private const int WindowAtFirst = 65_535;

    private const byte TableSize = 1;

    private const byte StreamWindow = 4;

    [Fact]
    public async Task A_larger_window_is_acknowledged_before_it_is_used()
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => call.Reply(StubRpc.Reply(Bytes(100_000))) });
        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 1_000_000), FrameBytes.Call(1));
        await client.TakeAllAsync();
        Assert.Equal(WindowAtFirst, client.Received(1).Data.Count);

        await client.SendAsync(Setting(StreamWindow, 1_000_000));
        var frames = await client.TakeAllAsync();
        Assert.Equal((FrameType.Settings, FrameFlags.Ack), Http2Harness.TypeOf(frames[0]));
        Assert.True(client.Received(1).IsOver);
    }

    [Fact]
    public async Task A_client_may_forget_headers()
    {
        await using var client = await Http2Harness.StartAsync();
        await client.SendAsync(FrameBytes.Call(1), FrameBytes.Call(3));
        await client.TakeAllAsync();
        await client.SendAsync(Setting(TableSize, 0), FrameBytes.Call(5), FrameBytes.Call(7));

        var frames = await client.TakeAllAsync();
        Assert.Equal((FrameType.Settings, FrameFlags.Ack), Http2Harness.TypeOf(frames[0]));
        // The next header block starts with the new table size of 0 (RFC 7541 §4.2).
        const byte TableOf0Bytes = 0x20;
        Assert.Equal(TableOf0Bytes, frames.First(received => received.Frame.Type == FrameType.Headers).Payload[0]);
        foreach (var stream in (int[])[1, 3, 5, 7])
        {
            Assert.Equal([":status: 200|content-type: application/grpc", "grpc-status: 0"], client.Received(stream).Headers);
        }
    }

    [Fact]
    public async Task A_window_may_shrink_below_nothing()
    {
        var content = Bytes(100_000);
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, call) => call.Reply(StubRpc.Reply(content)) });
        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 1_000_000), FrameBytes.Call(1));
        await client.TakeAllAsync();

        await client.SendAsync(Setting(StreamWindow, 100), FrameBytes.Of(FrameType.WindowUpdate, 1, WindowAtFirst - 100));
        await client.TakeAllAsync();
        Assert.Equal(WindowAtFirst, client.Received(1).Data.Count);
        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 1, 1));
        await client.TakeAllAsync();
        Assert.Equal(WindowAtFirst + 1, client.Received(1).Data.Count);

        await client.SendAsync(Setting(StreamWindow, 1_000_000));
        Assert.Equal(content, Assert.Single((await client.ReplyAsync(1)).Messages));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(int.MaxValue, 3)]
    public async Task A_stream_with_an_impossible_window_is_ended_and_no_other(int update, int code)
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, _) => { } });
        await client.SendAsync(FrameBytes.Call(1), FrameBytes.Of(FrameType.WindowUpdate, 1, update));
        var reset = Assert.Single(await client.TakeAllAsync());
        Assert.Equal(FrameBytes.Number(code), reset.Payload);
    }

    private static byte[] Setting(byte id, int value) =>
        FrameBytes.Of(FrameType.Settings, FrameFlags.None, 0, FrameBytes.Setting(id, value));

    private static byte[] Bytes(int count) => [.. Enumerable.Range(0, count).Select(i => (byte)(i * 31 / 7))];
}
