using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Reflection;
using System.Text;
using Google.Protobuf.WellKnownTypes;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http2;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>The handlers of a test's server.</summary>
internal sealed record Http2Server
{
    /// <summary>Handles unary calls; by default, returns the request.</summary>
    public Action<byte[], UnaryCall> Unary { get; init; } = StubRpc.Echo;

    /// <summary>Handles unary calls whose request arrived in parts, without copying it.</summary>
    public Action<ArraySegment<byte>, UnaryCall>? UnaryHeld { get; init; }

    /// <summary>Handles streams; by default, returns their messages.</summary>
    public Func<IMessageStream, CancellationToken, Task>? Stream { get; init; }

    /// <summary>Handles requests that are not gRPC.</summary>
    public RequestDelegate Http { get; init; } = static _ => Task.CompletedTask;

    public long? BodyBytesMax { get; init; }

    public RequestIntake Intake { get; init; } = TestIntake.Of(Http2Harness.MessageBytesMax);

    public int StreamWindow { get; init; } = Http2Stream.ReceiveWindow;

    public EarlyBytes EarlyBytes { get; init; } = new(long.MaxValue);

    public int StreamsMax { get; init; } = 1_000;

    public TimeSpan PingMinTime { get; init; }

    public TimeSpan KeepAliveInterval { get; init; }

    public TimeSpan KeepAliveTimeout { get; init; }

    /// <summary>Whether the process was recently suspended.</summary>
    public bool IsResuming { get; init; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The maximum number of unread bytes on the way to the client; 0 for no limit.</summary>
    public int UnreadMax { get; init; }

    /// <summary>Whether the connection writes to a stream, as with TLS.</summary>
    public bool IsEncrypted { get; init; }
}

/// <summary>An <see cref="Http2Connection"/> whose client is the test. When a send operation returns, the connection has read all
/// its data, so tests can check that there is no response without waiting.</summary>
internal sealed class Http2Harness : IAsyncDisposable, IConnectionLifetimeNotificationFeature, IConnectionHeartbeatFeature
{
    public const int MessageBytesMax = 100_000;

    private static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    private readonly Pipe _requests = new(new PipeOptions(
        readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, useSynchronizationContext: false));

    private readonly Pipe _replies;
    private readonly PipeWriter _output;
    private readonly CancellationTokenSource _stopping = new();
    private readonly HeaderDecoder _table = NewDecoder();
    private readonly Dictionary<int, ReceivedReply> _received = [];
    private Action _heartbeat = static () => { };

    public Http2Harness(Http2Server server)
    {
        _replies = new Pipe(new PipeOptions(
            pauseWriterThreshold: server.UnreadMax, resumeWriterThreshold: server.UnreadMax / 2, useSynchronizationContext: false));
        _output = server.IsEncrypted ? PipeWriter.Create(_replies.Writer.AsStream()) : _replies.Writer;
        Connection = new DefaultConnectionContext("test", new Duplex(_requests.Reader, _output), null!);
        Connection.Features.Set<IConnectionLifetimeNotificationFeature>(this);
        Connection.Features.Set<IConnectionHeartbeatFeature>(this);
        if (server.IsEncrypted)
        {
            Connection.Features.Set(DispatchProxy.Create<ITlsHandshakeFeature, Handshake>());
        }

        Running = RunAsync(new Http2Connection(Connection, new Http2Settings
        {
            Serve = server.Http,
            BodyBytesMax = server.BodyBytesMax,
            TryAccept = new GrpcRoutes(
                [new StubRpc(server.Unary, server.UnaryHeld)], [new StubStreamRpc(server.Stream)],
                server.Intake).TryAccept,
            StreamWindow = server.StreamWindow,
            EarlyBytes = server.EarlyBytes,
            StreamsMax = server.StreamsMax,
            PingMinTime = server.PingMinTime,
            KeepAliveInterval = server.KeepAliveInterval,
            KeepAliveTimeout = server.KeepAliveTimeout,
            IsResuming = () => server.IsResuming,
            Clock = server.Clock,
            Logger = NullLogger.Instance,
        }));
    }

    public DefaultConnectionContext Connection { get; }

    /// <summary>Completes when the connection has ended.</summary>
    public Task Running { get; }

    /// <summary>Whether the client answers pings.</summary>
    public bool IsAlive { get; set; } = true;

    CancellationToken IConnectionLifetimeNotificationFeature.ConnectionClosedRequested
    {
        get => _stopping.Token;
        set => throw new NotSupportedException();
    }

    /// <summary>Starts a connection and exchanges the settings.</summary>
    public static async Task<Http2Harness> StartAsync(Http2Server? server = null)
    {
        var harness = new Http2Harness(server ?? new Http2Server());
        await harness.SendAsync(FrameBytes.Preface, FrameBytes.Settings);
        Assert.Equal((FrameType.Settings, FrameFlags.None), TypeOf(await harness.NextAsync()));
        Assert.Equal((FrameType.WindowUpdate, FrameFlags.None), TypeOf(await harness.NextAsync()));
        Assert.Equal((FrameType.Settings, FrameFlags.Ack), TypeOf(await harness.NextAsync()));
        return harness;
    }

    /// <summary>Sends frames as the client. Returns when the connection has read them, unless the client's own window is
    /// exhausted.</summary>
    public async Task SendAsync(params byte[][] frames)
    {
        foreach (var frame in frames)
        {
            _requests.Writer.Write(frame);
        }

        await _requests.Writer.FlushAsync();
    }

    /// <summary>Ends the client's side of the connection.</summary>
    public void EndClient() => _requests.Writer.Complete();

    /// <summary>Requests the server to stop.</summary>
    public void StopServer() => _stopping.Cancel();

    void IConnectionLifetimeNotificationFeature.RequestClose() => StopServer();

    /// <summary>Runs the heartbeat, which normally happens once per second.</summary>
    public void Beat() => _heartbeat();

    void IConnectionHeartbeatFeature.OnHeartbeat(Action<object> action, object state) => _heartbeat = () => action(state);

    /// <summary>Reads the next frame for the client, and answers pings; null at the end of the connection.</summary>
    public async Task<Received?> TryNextAsync()
    {
        while (await _replies.Reader.ReadFrameAsync().WaitAsync(TimeLimit) is { } next)
        {
            if (next.Frame.Type != FrameType.Ping || next.Frame.Has(FrameFlags.Ack) || !IsAlive)
            {
                return next;
            }

            await SendAsync(FrameBytes.Of(FrameType.Ping, FrameFlags.Ack, 0, next.Payload));
        }

        return null;
    }

    /// <summary>Reads a ping without answering it.</summary>
    public async Task<byte[]> ReadPingAsync()
    {
        IsAlive = false;
        var ping = await NextAsync();
        IsAlive = true;
        Assert.Equal((FrameType.Ping, FrameFlags.None), TypeOf(ping));
        return ping.Payload;
    }

    public async Task<Received> NextAsync() => await TryNextAsync() ?? throw new EndOfStreamException();

    /// <summary>Aborts the connection as the client.</summary>
    public void BreakOff()
    {
        _replies.Reader.Complete(new IOException("broken off"));
        _requests.Writer.Complete(new IOException("broken off"));
    }

    /// <summary>Reads all frames until the client's next ping is answered.</summary>
    public async Task<IReadOnlyList<Received>> TakeAllAsync()
    {
        await SendAsync(FrameBytes.Ping);
        var frames = new List<Received>();
        while (await NextAsync() is var next && next.Frame.Type != FrameType.Ping)
        {
            frames.Add(next);
            Take(next);
        }

        return frames;
    }

    /// <summary>Reads until the response of a stream is complete.</summary>
    public async Task<ReceivedReply> ReplyAsync(int stream)
    {
        while (!Received(stream).IsOver)
        {
            Take(await NextAsync());
        }

        return Received(stream);
    }

    /// <summary>Reads until the server announces the end of the connection.</summary>
    public async Task<(int LastStream, Http2Error Code, string Reason)> GoAwayAsync()
    {
        while (true)
        {
            var next = await NextAsync();
            Take(next);
            if (next.Frame.Type == FrameType.GoAway)
            {
                return (
                    BinaryPrimitives.ReadInt32BigEndian(next.Payload),
                    (Http2Error)BinaryPrimitives.ReadInt32BigEndian(next.Payload.AsSpan(4)),
                    Encoding.ASCII.GetString(next.Payload.AsSpan(8)));
            }
        }
    }

    /// <summary>Returns everything received on a stream so far.</summary>
    public ReceivedReply Received(int stream) =>
        _received.TryGetValue(stream, out var reply) ? reply : _received[stream] = new ReceivedReply();

    public async ValueTask DisposeAsync()
    {
        EndClient();
        await Running.WaitAsync(TimeLimit);
    }

    /// <summary>Creates a decoder for headers.</summary>
    public static HeaderDecoder NewDecoder() => new(static _ => null);

    /// <summary>Returns by how much the client's window for a stream has grown; 0 means the window of the connection.</summary>
    public static int Returned(IEnumerable<Received> frames, int stream) => frames
        .Where(received => received.Frame.Type == FrameType.WindowUpdate && received.Frame.Stream == stream)
        .Sum(received => BinaryPrimitives.ReadInt32BigEndian(received.Payload));

    public static (FrameType Type, FrameFlags Flags) TypeOf(Received received) => (received.Frame.Type, received.Frame.Flags);

    /// <summary>Adds a frame to the received data of its stream.</summary>
    public void Take(Received received)
    {
        var (frame, payload) = received;
        var reply = Received(frame.Stream);
        switch (frame.Type)
        {
            case FrameType.Headers:
                Assert.True(frame.Has(FrameFlags.EndHeaders));
                reply.Headers.Add(string.Join(
                    '|', _table.Decode(payload).Fields.Select(field => $"{field.Name}: {field.Value}")));
                break;
            case FrameType.Data:
                reply.Data.AddRange(payload);
                break;
            case FrameType.Reset:
                reply.Reset = (Http2Error)BinaryPrimitives.ReadInt32BigEndian(payload);
                break;
        }

        reply.IsOver |= frame.Type is FrameType.Headers or FrameType.Data && frame.Has(FrameFlags.EndStream);
    }

    private async Task RunAsync(Http2Connection connection)
    {
        await connection.RunAsync();
        await _output.CompleteAsync();
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    /// <summary>Throws on every use, since the connection does not read the handshake.</summary>
#pragma warning disable CA1852 // The proxy is made by inheriting from it.
    public class Handshake : DispatchProxy
#pragma warning restore CA1852
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => throw new NotSupportedException();
    }
}

/// <summary>The data that a client received on one stream.</summary>
internal sealed class ReceivedReply
{
    /// <summary>The headers and trailers.</summary>
    public List<string> Headers { get; } = [];

    public List<byte> Data { get; } = [];

    /// <summary>The contents of the messages, which must be complete.</summary>
    public IEnumerable<byte[]> Messages
    {
        get
        {
            byte[] data = [.. Data];
            for (var at = 0; at < data.Length;)
            {
                var length = GrpcMessage.ReadPrefix(data.AsSpan(at), int.MaxValue);
                at += GrpcMessage.PrefixBytes;
                yield return BytesValue.Parser.ParseFrom(data, at, length).Value.ToByteArray();
                at += length;
            }
        }
    }

    public bool IsOver { get; set; }

    /// <summary>The reason for the reset of the stream; null if it was not reset.</summary>
    public Http2Error? Reset { get; set; }
}
