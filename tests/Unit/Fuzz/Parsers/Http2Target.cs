using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Harness;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http2;
using Kv.Node.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Fuzz.Parsers;

/// <summary>An HTTP/2 connection of a client. It must end, and the client must receive complete frames that do not depend on how
/// the input is split. The first byte of the input determines the split.</summary>
internal sealed class Http2Target() : Target("http2")
{
    public override int QuickInputs => 3_000;

    public override IEnumerable<string> Words => ["http://", "://", ":authority", StubRpc.CallPath, StubStreamRpc.StreamPath, "application/grpc", "\u0001"];

    public override IEnumerable<byte[]> Corpus()
    {
        byte[] begin = [.. FrameBytes.Preface, .. FrameBytes.Settings];
        byte[] known = [0x83, 0x86, 0x44, (byte)StubRpc.CallPath.Length, .. Encoding.ASCII.GetBytes(StubRpc.CallPath), 0x5f, 16, .. "application/grpc"u8];
        byte[] huffman = [0x82, 0x86, 0x84, 0x41, 0x8c, 0xf1, 0xe3, 0xc2, 0xe5, 0xf2, 0x3a, 0x6b, 0xa0, 0xab, 0x90, 0xf4, 0xff];
        yield return [0, .. begin, .. FrameBytes.Call(1, 1, 2, 3), .. FrameBytes.Ping, .. FrameBytes.Call(3)];
        yield return
        [
            77, .. begin,
            .. FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, known),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.Padded, 1, 2, 0, 0, 0, 0, 0, 0),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, 1, 7),
            .. FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 3, 0x83, 0x86, 0xbf, 0xbe),
            .. FrameBytes.Of(FrameType.Reset, 3, 8),
            .. FrameBytes.Of(FrameType.Settings, FrameFlags.None, 0, [.. FrameBytes.Setting(1, 0), .. FrameBytes.Setting(4, 3)]),
            .. FrameBytes.Call(5, 1, 2, 3),
            .. FrameBytes.Of(FrameType.WindowUpdate, 5, 100),
        ];
        yield return
        [
            50, .. begin,
            .. FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.StreamBlock),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, [.. FrameBytes.Message([10, 1, 7]), 0, 0, 0]),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, 0, 3, 10, 1, 8),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1),
            .. FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 3, FrameBytes.StreamBlock),
            .. FrameBytes.Of(FrameType.Reset, 3, 8),
        ];
        yield return
        [
            200, .. begin,
            .. FrameBytes.Of(FrameType.Headers, FrameFlags.Padded | FrameFlags.Priority, 1, [1, 0, 0, 0, 0, 9, .. huffman, 0]),
            .. FrameBytes.Of(FrameType.Continuation, FrameFlags.EndHeaders, 1, FrameBytes.Block((":authority", "http://a"))),
            .. FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, 1, 2, 3),
            .. FrameBytes.Of(FrameType.WindowUpdate, 1, 100),
            .. FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, 0x20, 0x82),
        ];
    }

    public override Answer Run(byte[] input)
    {
        var stream = input.AsMemory(Math.Min(1, input.Length));
        var seed = input.Length == 0 ? (byte)0 : input[0];
        var client = Serve([stream]);
        var (whole, cut) = (Transcript(client), Transcript(Serve(Pieces.Cut(stream, seed))));
        OracleException.Require(whole == cut, $"the response depends on how the input is split: {whole}\n{cut}");

        var decision = ProtocolDetector.Detect(new ReadOnlySequence<byte>(stream));
        OracleException.Require(
            decision == ProtocolDetector.Detect(Pieces.Sequence(Pieces.Cut(stream, 1))), "the detected protocol depends on how the input is split");
        var replies = Frames(client);
        var isRefused = replies.Any(frame => frame.Type == FrameType.GoAway);
        return new Answer(!isRefused, $"{decision} {Kinds(replies)}");
    }

    /// <summary>Serves a whole connection.</summary>
    /// <returns>The bytes that the client receives.</returns>
    private static byte[] Serve(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        var output = new MemoryStream();
        var transport = new Duplex(Pieces.Reader(pieces), PipeWriter.Create(output));
        var connection = new DefaultConnectionContext("fuzz", transport, transport);
        new Http2Connection(connection, new Http2Settings
        {
            Serve = AnswerAsync,
            BodyBytesMax = 100,
            TryAccept = new GrpcRoutes(
                [new StubRpc(StubRpc.Echo)], [new StubStreamRpc()], TestIntake.Of(100)).TryAccept,
            StreamsMax = 3,
            PingMinTime = TimeSpan.FromSeconds(1),
            Clock = new FakeTimeProvider(),
            Logger = NullLogger.Instance,
        }).RunAsync().WaitAsync(Eventually.TimeLimit).GetAwaiter().GetResult();
        transport.Output.Complete();
        return output.ToArray();
    }

    /// <summary>Responds immediately, so that the order of the output is predictable.</summary>
    private static Task AnswerAsync(HttpContext http)
    {
        http.Response.Headers.Date = "now";
        return http.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(http.Request.Path.ToUriComponent())).AsTask();
    }

    private static List<Frame> Frames(ReadOnlySpan<byte> bytes)
    {
        var frames = new List<Frame>();
        while (!bytes.IsEmpty)
        {
            OracleException.Require(bytes.Length >= Frame.HeaderBytes, "an incomplete frame was sent");
            var frame = Frame.Read(bytes);
            OracleException.Require(bytes.Length >= Frame.HeaderBytes + frame.Length, "an incomplete frame was sent");
            frames.Add(frame);
            bytes = bytes[(Frame.HeaderBytes + frame.Length)..];
        }

        return frames;
    }

    /// <summary>Describes the response without its timing-dependent parts. The number of frames of a body depends on when its
    /// window opens. If the connection ends, a race decides whether the end of the body is sent before: as a flag, or as a reset
    /// without an error if the request had not ended.</summary>
    private static string Transcript(ReadOnlySpan<byte> bytes)
    {
        var lines = new StringBuilder();
        var last = default(Frame);
        foreach (var frame in Frames(bytes))
        {
            var payload = bytes.Slice(Frame.HeaderBytes, frame.Length);
            bytes = bytes[(Frame.HeaderBytes + frame.Length)..];
            if (frame.Type == FrameType.Reset && payload.IndexOfAnyExcept((byte)0) < 0)
            {
                continue;
            }

            var isMore = frame.Type == FrameType.Data && last.Type == FrameType.Data && frame.Stream == last.Stream;
            lines.Append(isMore ? "" : $"\n{frame.Type} {frame.Stream} ")
                .Append(Convert.ToHexString(payload))
                .Append(frame.Type == FrameType.Data ? "" : $" {frame.Flags}");
            last = frame;
        }

        return lines.ToString();
    }

    private static string Kinds(IEnumerable<Frame> frames) =>
        string.Join(' ', frames.Select(frame => frame.Type).Distinct().Order());

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
