using System.Buffers.Binary;
using System.IO.Pipelines;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Kv.Node.Api.Http2;

/// <summary>The life of a client's HTTP/2 connection (RFC 9113): its start, its end and the pings in between. Requests go from
/// <see cref="FrameReader"/> to their streams, and responses from there to <see cref="FrameWriter"/>.</summary>
internal sealed class Http2Connection
{
    /// <summary>Maximum number of unprocessed bytes the client may send on all streams together.</summary>
    private const int ReceiveWindow = 8 << 20;

    /// <summary>Maximum number of bytes to read and discard after sending the reason for closing the connection. Closing a socket
    /// with unread bytes resets the connection, and the client would lose the reason.</summary>
    private const int FarewellBytesMax = 1 << 20;

    /// <summary>Each segment becomes at least one TLS record.</summary>
    private const int PlainSegmentBytes = 32 << 10;

    private static readonly TimeSpan FarewellTimeout = TimeSpan.FromSeconds(1);

    private readonly ConnectionContext _connection;

    /// <summary>Between the writer and the TLS stream, which does not accept writes during a flush.</summary>
    private readonly Pipe? _plain;

    private readonly Http2Settings _settings;
    private readonly FrameWriter _writer;
    private readonly StreamTable _streams;
    private readonly FrameReader _reader;
    private long _pingedAt;

    public Http2Connection(ConnectionContext connection, Http2Settings settings)
    {
        (_connection, _settings) = (connection, settings);
        _plain = connection.Features.Get<ITlsHandshakeFeature>() is null
            ? null
            : new Pipe(new PipeOptions(readerScheduler: SendingScheduler.Instance, minimumSegmentSize: PlainSegmentBytes, useSynchronizationContext: false));
        connection.Features.Get<ReceivingScheduler>()?.GoDirect();
        var guard = new FloodGuard(settings.PingMinTime, settings.Clock);
        _writer = new FrameWriter(_plain?.Writer ?? connection.Transport.Output, guard, settings.CountSent);
        _streams = new StreamTable(settings, _writer, guard);
        var decoder = new HeaderDecoder(fields => settings.TryAccept(fields, connection) ?? new HttpRequestHeaders(fields, connection));
        _reader = new FrameReader(connection.Transport.Input, decoder, _streams);
    }

    private static ReadOnlySpan<byte> KeepAlivePing => "alive???"u8;

    /// <summary>Serves the connection until it closes.</summary>
    public async Task RunAsync()
    {
        SendSettings();
        var encrypting = _plain is null ? Task.CompletedTask : CopyAsync(_plain.Reader, _connection.Transport.Output);
        var stopping = _connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        if (_settings.KeepAliveInterval > TimeSpan.Zero)
        {
            _connection.Features.Get<IConnectionHeartbeatFeature>()?.OnHeartbeat(
                static connection => ((Http2Connection)connection).KeepAlive(), this);
        }

        await using (stopping.UnsafeRegister(static connection => _ = ((Http2Connection)connection!).DrainAsync(), this))
        {
            var reading = ReadAsync();
            await Task.WhenAny(reading, _streams.Ended);
            if (!_reader.IsClientLeaving)
            {
                await reading.WaitAsync(FarewellTimeout, _settings.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            _connection.Transport.Input.CancelPendingRead();
            await reading;
        }

        _plain?.Writer.Complete();
        await encrypting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Sends the server's settings, which must be the first frame (RFC 9113 §3.4).</summary>
    private void SendSettings()
    {
        const int SettingBytes = sizeof(ushort) + sizeof(int);
        ReadOnlySpan<(ushort Id, int Value)> all =
        [
            (Id: 0x3, _settings.StreamsMax),
            (Id: 0x4, _settings.StreamWindow),
            (Id: 0x6, HeaderDecoder.SizeMax),
        ];
        var payload = new byte[all.Length * SettingBytes];
        for (var i = 0; i < all.Length; i++)
        {
            BinaryPrimitives.WriteUInt16BigEndian(payload.AsSpan(i * SettingBytes), all[i].Id);
            BinaryPrimitives.WriteInt32BigEndian(payload.AsSpan((i * SettingBytes) + sizeof(ushort)), all[i].Value);
        }

        lock (_writer.Gate)
        {
            _writer.Write(new Frame(payload.Length, FrameType.Settings, FrameFlags.None, Stream: 0), payload);
        }

        _writer.GiveBack(0, ReceiveWindow - FrameWriter.WindowAtFirst);
    }

    private static async Task CopyAsync(PipeReader from, PipeWriter to)
    {
        try
        {
            await from.CopyToAsync(to);
        }
        finally
        {
            // Complete the reader, so that a writer does not wait for it.
            await from.CompleteAsync();
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            await _reader.RunAsync();
        }
        catch (Exception e) when (IsDisconnection(e))
        {
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            if (e is not Http2Exception)
            {
                _settings.Logger.CallFailed(e);
            }

            _streams.Fail(e as Http2Exception ?? new Http2Exception(Http2Error.Internal, "internal error"));
            // End the calls now, even if the client is slow to receive the error.
            _streams.Abandon();
            await ReadFarewellAsync(_connection.Transport.Input);
        }
        finally
        {
            _streams.Abandon();
        }
    }

    private static async Task ReadFarewellAsync(PipeReader input)
    {
        try
        {
            ReadResult read;
            var bytes = 0L;
            do
            {
                read = await input.ReadAsync();
                bytes += read.Buffer.Length;
                input.AdvanceTo(read.Buffer.End);
            }
            while (!read.IsCompleted && !read.IsCanceled && bytes < FarewellBytesMax);
        }
        catch (Exception e) when (IsDisconnection(e))
        {
        }
    }

    private static bool IsDisconnection(Exception error) => error is IOException or OperationCanceledException;

    /// <summary>Sends a ping to a silent client, and closes the connection if the client does not answer in time. Kestrel calls
    /// this every second.</summary>
    private void KeepAlive()
    {
        var now = _settings.Clock.GetTimestamp();
        var heardAt = _reader.HeardAt;
        if (_pingedAt > heardAt)
        {
            if (_settings.KeepAliveTimeout > TimeSpan.Zero && _settings.Clock.GetElapsedTime(_pingedAt, now) > _settings.KeepAliveTimeout)
            {
                _connection.Abort(new ConnectionAbortedException("keep-alive timeout"));
            }
        }
        else if (_settings.Clock.GetElapsedTime(heardAt, now) >= _settings.KeepAliveInterval)
        {
            _pingedAt = now;
            _writer.Ping(KeepAlivePing);
        }
    }

    /// <summary>Closes the connection without losing a call. Announces the shutdown first, and still serves the requests that the
    /// client sends before it receives the announcement. The client can safely retry later ones elsewhere.</summary>
    private async Task DrainAsync()
    {
        lock (_writer.Gate)
        {
            _writer.WriteGoAway(int.MaxValue, Http2Error.None, "");
        }

        _writer.Ping(FrameReader.GoodbyePing);
        await _reader.Goodbye.WaitAsync(FarewellTimeout, _settings.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _streams.EndWhenDone(isDrained: true);
    }
}
