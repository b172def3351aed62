using Kv.Node.Api.Http2;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests the rules of RFC 9113 and RFC 7541 for servers: frames from the client, and the expected reaction.</summary>
public sealed class ProtocolRulesTests
{
    private static readonly byte[] Request = FrameBytes.HttpBlock("GET", "/");

    /// <summary>A call with an incomplete request, so that stream 1 is open.</summary>
    private static readonly byte[] Open = Headers(1, FrameBytes.CallBlock);

    /// <summary>A complete request that has not been answered yet.</summary>
    private static readonly byte[] Complete = EndingHeaders(FrameBytes.HttpBlock("GET", "/waits"));

    private static readonly byte[] End = FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1);

    private static readonly byte[] Begun = FrameBytes.Of(FrameType.Headers, FrameFlags.None, 1, Request);

    private static readonly byte[] ClientReset = FrameBytes.Of(FrameType.Reset, 1, 8);

    private static readonly Rule[] Rules =
    [
        new("9113 §4.1 an unknown frame is ignored", FrameBytes.Of((FrameType)0x16, FrameFlags.None, 0, 1, 2, 3)),
        new("9113 §4.1 an unknown flag is ignored", FrameBytes.Of(FrameType.Settings, (FrameFlags)0x42, 0)),
        new("9113 §4.1 the reserved bit is ignored", Reserved(FrameBytes.Of(FrameType.WindowUpdate, 0, 1))),
        new("9113 §4.2 a frame larger than allowed", Http2Error.FrameSize, [0, 0x40, 1, 0, 0, 0, 0, 0, 1]),
        new("9113 §4.3 a block that cannot be decoded", Http2Error.Compression, Headers(1, 0x80)),
        new("9113 §4.3 another frame in a header block", Http2Error.Protocol, Begun, FrameBytes.Ping),
        new("9113 §4.3 an unknown frame in a header block", Http2Error.Protocol, Begun, FrameBytes.Of((FrameType)0x16, FrameFlags.None, 0)),
        new("9113 §4.3 headers of another stream in a header block", Http2Error.Protocol, Begun, Headers(3, Request)),

        new("9113 §5.1 data on an idle stream", Http2Error.Protocol, Data(1, 1)),
        new("9113 §5.1 a reset of an idle stream", Http2Error.Protocol, ClientReset),
        new("9113 §5.1 but grpc-core resets calls that it never began", FrameBytes.Call(1), FrameBytes.Of(FrameType.Reset, 5, 8)),
        new("9113 §5.1 a window update for an idle stream", Http2Error.Protocol, FrameBytes.Of(FrameType.WindowUpdate, 1, 1)),
        new("9113 §5.1 a priority for an idle stream is allowed", Priority(9, parent: 0)),
        new("9113 §5.1 data after the end of a request", Http2Error.StreamClosed, Complete, Data(1, 1)),
        new("9113 §5.1 headers after the end of a request", Http2Error.StreamClosed, Complete, Headers(1, Request)),
        new("9113 §5.1 data after the end of a request that was answered", Http2Error.StreamClosed, FrameBytes.Call(1), Data(1, 1)),
        new("9113 §5.1 headers after the end of a request that was answered", Http2Error.StreamClosed, FrameBytes.Call(1), Headers(1, Request)),
        new("9113 §5.1 data after headers that ended a request and were answered", Http2Error.StreamClosed, EndingHeaders(Request), Data(1, 1)),
        new("9113 §5.1 data after the end of a request that was answered before it", Http2Error.StreamClosed, Headers(1, Request), End, Data(1, 1)),
        new("9113 §5.1 data after the end of a request that was refused", Http2Error.StreamClosed, EndingHeaders(FrameBytes.Block((":method", "GET"))), Data(1, 1)),
        new("9113 §5.1 the rest of a request that was answered before its end is ignored", 1, Http2Error.None, Headers(1, Request), Data(1, 1), End),
        new("9113 §5.1 data after a reset", 1, Http2Error.StreamClosed, Open, ClientReset, Data(1, 1)),
        new("9113 §5.1 headers after a reset", 1, Http2Error.StreamClosed, Open, ClientReset, Headers(1, Request)),
        new("9113 §5.1 a window and a reset after the end are ignored", FrameBytes.Call(1), FrameBytes.Of(FrameType.WindowUpdate, 1, 1), ClientReset),
        new("9113 §5.1 frames after a reset by the server are ignored", 1, Http2Error.Protocol, Headers(1, FrameBytes.Block((":method", "GET"))), Data(1, 1), Data(1, 1)),
        new("9113 §5.1.1 a stream with an even number", Http2Error.Protocol, Headers(2, Request)),
        new("9113 §5.1.1 a stream with a smaller number than the last", Http2Error.StreamClosed, FrameBytes.Call(5), Headers(3, Request)),
        new("9113 §5.1.2 more streams than allowed", 5, Http2Error.RefusedStream, Open, Headers(3, FrameBytes.CallBlock), Headers(5, FrameBytes.CallBlock), ClientReset),

        new("9113 §6.1 data on stream 0", Http2Error.Protocol, Data(0, 1)),
        new("9113 §6.1 more padding than data", Http2Error.Protocol, Open, FrameBytes.Of(FrameType.Data, FrameFlags.Padded, 1, 5, 1, 2)),
        new("9113 §6.1 no length of the padding", Http2Error.FrameSize, Open, FrameBytes.Of(FrameType.Data, FrameFlags.Padded, 1)),
        new("9113 §6.2 headers on stream 0", Http2Error.Protocol, Headers(0, Request)),
        new("9113 §6.2 more padding than headers", Http2Error.Protocol, FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.Padded, 1, 9, 0x82)),
        new("9113 §6.2 no priority despite its flag", Http2Error.FrameSize, FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.Priority, 1, 0x82)),
        new("9113 §6.3 a priority on stream 0", Http2Error.Protocol, Priority(0, parent: 1)),
        new("9113 §6.3 a priority of the wrong length", Http2Error.FrameSize, FrameBytes.Of(FrameType.Priority, FrameFlags.None, 1, 1, 2, 3, 4)),
        new("7540 §5.3.1 a stream that depends on itself", Http2Error.Protocol, Priority(1, parent: 1)),
        new("9113 §6.4 a reset of stream 0", Http2Error.Protocol, FrameBytes.Of(FrameType.Reset, 0, 0)),
        new("9113 §6.4 a reset of the wrong length", Http2Error.FrameSize, Open, FrameBytes.Of(FrameType.Reset, FrameFlags.None, 1, 1, 2, 3)),
        new("9113 §6.5 an acknowledgement with settings", Http2Error.FrameSize, FrameBytes.Of(FrameType.Settings, FrameFlags.Ack, 0, FrameBytes.Setting(4, 1))),
        new("9113 §6.5 settings on a stream", Http2Error.Protocol, FrameBytes.Of(FrameType.Settings, FrameFlags.None, 1)),
        new("9113 §6.5 half a setting", Http2Error.FrameSize, FrameBytes.Of(FrameType.Settings, FrameFlags.None, 0, 1, 2, 3)),
        new("9113 §6.5.2 an invalid value for server push", Http2Error.Protocol, Settings(2, 2)),
        new("9113 §6.5.2 a window that is too large", Http2Error.FlowControl, Settings(4, -1)),
        new("9113 §6.5.2 frames shorter than allowed", Http2Error.Protocol, Settings(5, Frame.LengthMax - 1)),
        new("9113 §6.5.2 frames longer than allowed", Http2Error.Protocol, Settings(5, 1 << 24)),
        new("9113 §6.5.2 an unknown setting is ignored", Settings(0xee, 1)),
        new("9113 §6.6 a push promise from a client", Http2Error.Protocol, FrameBytes.Of(FrameType.PushPromise, FrameFlags.EndHeaders, 1, 0, 0, 0, 2)),
        new("9113 §6.7 a ping on a stream", Http2Error.Protocol, FrameBytes.Of(FrameType.Ping, FrameFlags.None, 1, new byte[8])),
        new("9113 §6.7 a ping of the wrong length", Http2Error.FrameSize, FrameBytes.Of(FrameType.Ping, FrameFlags.None, 0, 1)),
        new("9113 §6.7 an answer to no ping is ignored", FrameBytes.Of(FrameType.Ping, FrameFlags.Ack, 0, new byte[8])),
        new("9113 §6.8 a GOAWAY on a stream", Http2Error.Protocol, FrameBytes.Of(FrameType.GoAway, FrameFlags.None, 1, new byte[8])),
        new("9113 §6.9 a window update of 0", Http2Error.Protocol, FrameBytes.Of(FrameType.WindowUpdate, 0, 0)),
        new("9113 §6.9 a window update of 0 on a stream", 1, Http2Error.Protocol, Open, FrameBytes.Of(FrameType.WindowUpdate, 1, 0)),
        new("9113 §6.9 a window update of the wrong length", Http2Error.FrameSize, FrameBytes.Of(FrameType.WindowUpdate, FrameFlags.None, 0, 1, 2, 3, 4, 5)),
        new("9113 §6.9.1 a window that is too large", Http2Error.FlowControl, FrameBytes.Of(FrameType.WindowUpdate, 0, int.MaxValue)),
        new("9113 §6.9.1 a window of a stream that is too large", 1, Http2Error.FlowControl, Open, FrameBytes.Of(FrameType.WindowUpdate, 1, int.MaxValue)),
        new("9113 §6.10 a continuation without headers", Http2Error.Protocol, FrameBytes.Of(FrameType.Continuation, FrameFlags.EndHeaders, 1, Request)),
        new("9113 §6.10 a continuation of a complete block", Http2Error.Protocol, Open, FrameBytes.Of(FrameType.Continuation, FrameFlags.EndHeaders, 1)),
        new("9113 §6.10 a continuation of another stream", Http2Error.Protocol, Begun, FrameBytes.Of(FrameType.Continuation, FrameFlags.EndHeaders, 3)),
        new("9113 §6.10 a continuation on stream 0", Http2Error.Protocol, Begun, FrameBytes.Of(FrameType.Continuation, FrameFlags.EndHeaders, 0)),

        new("9113 §8.1 second headers that do not end the request", 1, Http2Error.Protocol, Open, Headers(1, FrameBytes.Block(("a", "b")))),
        new("9113 §8.1.1 more data than content-length says", 1, Http2Error.Protocol, Header("content-length", "1"), Data(1, 1, 2)),
        new("9113 §8.1.1 less data than content-length says", 1, Http2Error.Protocol, Header("content-length", "2"), FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, 1)),
        new("9113 §8.1.1 a content-length that is not a number", 1, Http2Error.Protocol, Header("content-length", "x"), Data(1, 1)),
        Malformed("8.2.1 capitals in a name", ("A", "")),
        Malformed("8.2.1 a blank in a name", ("a b", "")),
        Malformed("8.2.1 an empty name", ("", "a")),
        Malformed("8.2.1 a line break in a value", ("a", "b\nc")),
        Malformed("8.2.1 a zero in a value", ("a", "b\0")),
        Malformed("8.2.1 a blank before a value", ("a", " b")),
        Malformed("8.2.2 a header about the connection", ("connection", "keep-alive")),
        Malformed("8.2.2 an encoding of the transfer", ("transfer-encoding", "chunked")),
        Malformed("8.2.2 other things than trailers in te", ("te", "gzip")),
        Malformed("8.3 an unknown pseudo-header", (":a", "b")),
        Malformed("8.3 a pseudo-header of responses", (":status", "200")),
        Malformed("8.3 a pseudo-header twice", (":path", "/")),
        Malformed("8.3 a pseudo-header after others", ("a", "b"), (":authority", "c")),
        new("9113 §8.3 a pseudo-header in trailers", 1, Http2Error.Protocol, Open, FrameBytes.Of(
            FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.Block((":path", "/")))),
        Missing(":method"),
        Missing(":scheme"),
        Missing(":path"),
        new("9113 §8.3.1 an empty path", 1, Http2Error.Protocol, Headers(1, FrameBytes.Block((":method", "GET"), (":scheme", "http"), (":path", "")))),

        new("7541 §2.3.3 an index past the table", Http2Error.Compression, Headers(1, 0xff, 0x20)),
        new("7541 §4.2 a size update after a header", Http2Error.Compression, Headers(1, 0x82, 0x20)),
        new("7541 §5.1 a number that is too large", Http2Error.Compression, Headers(1, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f)),
        new("7541 §5.2 padding of a string with zeros", Http2Error.Compression, Headers(1, 0x00, 0x81, 0x00, 0x01, (byte)'a')),
        new("7541 §5.2 padding of a string with more than seven bits", Http2Error.Compression, Headers(1, 0x00, 0x82, 0x1f, 0xff, 0x01, (byte)'a')),
        new("7541 §5.2 an end-of-string code within a string", Http2Error.Compression, Headers(1, 0x00, 0x84, 0xff, 0xff, 0xff, 0xff, 0x00)),
        new("7541 §6.1 the index 0", Http2Error.Compression, Headers(1, 0x80)),
        new("7541 §6.3 a larger table than allowed", Http2Error.Compression, Headers(1, 0x3f, 0xe2, 0x1f)),
    ];

    public static TheoryData<string> Names => [.. Rules.Select(rule => rule.Name)];

    [Fact]
    public void Each_rule_has_a_name_of_its_own() => Assert.Equal(Rules.Length, Rules.DistinctBy(rule => rule.Name).Count());

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_rule_holds(string name)
    {
        var rule = Rules.Single(rule => rule.Name == name);
        await using var client = await Http2Harness.StartAsync(new Http2Server
        {
            StreamsMax = 2,
            Http = http => http.Request.Path == "/waits" ? Task.Delay(Timeout.Infinite, http.RequestAborted) : Task.CompletedTask,
        });
        await client.SendAsync(rule.Frames);
        if (rule is { Error: { } error, Stream: 0 })
        {
            var (_, code, reason) = await client.GoAwayAsync();
            Assert.True(error == code, $"{code}: {reason}");
            client.EndClient();
            Assert.Null(await client.TryNextAsync());
            return;
        }

        // Other connections are not affected.
        await client.SendAsync(FrameBytes.Call(77, 7));
        Assert.Equal([[7]], (await client.ReplyAsync(77)).Messages);
        Assert.Equal(rule.Error, rule.Stream == 0 ? null : client.Received(rule.Stream).Reset);
    }

    [Fact]
    public async Task A_client_that_continues_requests_cut_off_long_ago_keeps_its_connection()
    {
        await using var client = await Http2Harness.StartAsync();
        const int Last = 4_001;
        for (var stream = 1; stream <= Last; stream += 2)
        {
            await client.SendAsync(Headers(stream, Request));
        }

        await client.SendAsync(Data(1, 1), Data(Last, 1));
        await client.TakeAllAsync();
        Assert.Equal((Http2Error.StreamClosed, Http2Error.None), (client.Received(1).Reset, client.Received(Last).Reset));
    }

    [Theory]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\t")]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\b\u0006\0\0\0\0\0\0\0\0\0\0\0\0\0")]
    public async Task What_does_not_begin_with_the_preface_and_settings_is_refused(string beginning)
    {
        await using var client = new Http2Harness(new Http2Server());
        await client.SendAsync([.. beginning.Select(one => (byte)one)]);
        Assert.Equal(Http2Error.Protocol, (await client.GoAwayAsync()).Code);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 100_000)]
    [InlineData(Frame.LengthMax, 10)]
    public async Task Headers_that_never_end_are_too_much(int length, int count)
    {
        await using var client = await Http2Harness.StartAsync();
        var more = FrameBytes.Of(FrameType.Continuation, FrameFlags.None, 1, new byte[length]);
        await client.SendAsync([Begun, .. Enumerable.Repeat(more, count)]);
        Assert.Equal(Http2Error.EnhanceYourCalm, (await client.GoAwayAsync()).Code);
    }

    [Fact]
    public async Task Headers_that_are_large_only_when_decoded_are_too_much()
    {
        await using var client = await Http2Harness.StartAsync();
        // One header of 4,000 bytes, followed by many references to it.
        byte[] block = [0x40, 1, (byte)'a', 0x7f, 0xa1, 0x1e, .. new byte[4_000], .. Enumerable.Repeat((byte)0xbe, 100)];
        await client.SendAsync(Headers(1, block));
        Assert.Equal(Http2Error.EnhanceYourCalm, (await client.GoAwayAsync()).Code);
    }

    [Fact]
    public async Task Too_many_pings_are_called_so()
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { PingMinTime = TimeSpan.FromDays(1) });
        for (var i = 0; i < 10; i++)
        {
            // A response between the pings makes the next one legitimate.
            await client.SendAsync(FrameBytes.Call((2 * i) + 1));
            for (var ping = 0; ping < 3; ping++)
            {
                await client.TakeAllAsync();
            }
        }

        await client.SendAsync(FrameBytes.Ping);
        Assert.Equal((19, Http2Error.EnhanceYourCalm, "too_many_pings"), await client.GoAwayAsync());
    }

    [Theory]
    [InlineData("calls reset at once")]
    [InlineData("settings")]
    [InlineData("priorities")]
    [InlineData("empty data")]
    [Trait("Tier", "extended")]
    public async Task A_flood_of_frames_that_ask_for_nothing_ends_the_connection(string kind)
    {
        await using var client = await Http2Harness.StartAsync(new Http2Server { Unary = (_, _) => { }, Clock = new FakeTimeProvider() });
        await client.SendAsync(Headers(1, FrameBytes.CallBlock));
        for (var i = 0; i < 30_000; i++)
        {
            var stream = (2 * i) + 3;
            await client.SendAsync(kind switch
            {
                "settings" => FrameBytes.Settings,
                "priorities" => Priority(1, parent: 0),
                "empty data" => Data(1),
                _ => [.. FrameBytes.Call(stream), .. FrameBytes.Of(FrameType.Reset, stream, 8)],
            });
        }

        Assert.Equal(Http2Error.EnhanceYourCalm, (await client.GoAwayAsync()).Code);
    }

    private static byte[] Headers(int stream, params byte[] block) => FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, stream, block);

    private static byte[] EndingHeaders(byte[] block) =>
        FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, block);

    private static byte[] Header(string name, string value) => Headers(1, FrameBytes.BlockOf(StubRpc.CallPath, (name, value)));

    private static byte[] Data(int stream, params byte[] content) => FrameBytes.Of(FrameType.Data, FrameFlags.None, stream, content);

    private static byte[] Priority(int stream, int parent) =>
        FrameBytes.Of(FrameType.Priority, FrameFlags.None, stream, [.. FrameBytes.Number(parent), 0]);

    private static byte[] Settings(byte id, int value) =>
        FrameBytes.Of(FrameType.Settings, FrameFlags.None, 0, FrameBytes.Setting(id, value));

    private static byte[] Reserved(byte[] frame)
    {
        frame[5] |= 0x80;
        return frame;
    }

    private static Rule Malformed(string name, params ReadOnlySpan<(string Name, string Value)> fields) =>
        new("9113 §" + name, 1, Http2Error.Protocol, Headers(1, FrameBytes.HttpBlock("GET", "/", fields)));

    private static Rule Missing(string name)
    {
        (string Name, string Value)[] all = [(":method", "GET"), (":scheme", "http"), (":path", "/")];
        return new($"9113 §8.3.1 no {name}", 1, Http2Error.Protocol, Headers(1, FrameBytes.Block([.. all.Where(field => field.Name != name)])));
    }

    /// <param name="Name">The section of the RFC and the subject.</param>
    /// <param name="Stream">The stream that ends; 0 if the whole connection does.</param>
    /// <param name="Error">The expected error; null if there is none.</param>
    /// <param name="Frames">The frames from the client.</param>
    private sealed record Rule(string Name, int Stream, Http2Error? Error, params byte[][] Frames)
    {
        public Rule(string name, Http2Error error, params byte[][] frames)
            : this(name, 0, error, frames)
        {
        }

        public Rule(string name, params byte[][] frames)
            : this(name, 0, null, frames)
        {
        }
    }
}
