using System.Buffers.Binary;
using System.Diagnostics;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Requests;
using Kv.Node.Peers.Etcd;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;
using Prometheus;

namespace Kv.Node.Peers;

/// <summary>Sends each snapshot on a separate connection, so that gigabytes of data never delay a heartbeat.</summary>
/// <param name="addressOf">Returns the address of a peer; null if it is unknown.</param>
/// <param name="writeState">Writes the frames of a state to a stream, without the values that the receiver has.</param>
internal sealed class SnapshotSender(
    PeerOptions options, Func<ulong, PeerAddress?> addressOf,
    Func<StoreState, KnownValues?, ValueReader, Stream, CancellationToken, Task> writeState,
    NodeMetrics metrics, ILogger logger, CancellationToken stopping) : ISnapshotSender, IDisposable
{
    private readonly HttpClient _client = PeerHttp.CreateClient(options);

    public async Task<bool> SendAsync(Message installSnapshot, StoreState state, ValueReader values, CancellationToken token)
    {
        if (addressOf(installSnapshot.To) is not { } peer)
        {
            return false;
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, stopping);
        var started = Stopwatch.GetTimestamp();
        var hex = PeerHeaders.Hex(peer.Id);
        var peerMetrics = metrics.ForPeer(PeerHeaders.Hex(options.MemberId), hex);
        using var inFlight = peerMetrics.SnapshotsInFlight.TrackInProgress();
        var problem = "no URL";
        using var questions = new PeerClient(options, _client);
        foreach (var url in peer.Urls)
        {
            try
            {
                var known = options.Etcd.Contains(peer.Id) ? null : await ValuesOfAsync(questions, peer, either.Token);
                problem = await SendToAsync(installSnapshot, state, values, known, peer, url, peerMetrics, either.Token);
                if (problem.Length > 0 && known is not null
                    && await questions.AskAsync(peer, PeerCatalog.Position, NoQuery.Value, either.Token) is { Value: { IsBusy: false, Received: null } })
                {
                    // The peer has kept nothing, so it may lack one of the omitted values.
                    problem = await SendToAsync(installSnapshot, state, values, known: null, peer, url, peerMetrics, either.Token);
                }
            }
            catch (OperationCanceledException)
            {
                problem = "timeout without progress";
            }
            catch (Exception lost) when (lost is DamagedValueException or EtcdException)
            {
                problem = lost.Message;
            }

            if (problem.Length == 0)
            {
                peerMetrics.SnapshotSends.Inc();
                peerMetrics.SnapshotSendDuration.Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);
                return true;
            }

            if (either.IsCancellationRequested)
            {
                break;
            }
        }

        peerMetrics.SnapshotSendFailures.Inc();
        logger.SnapshotSendFailed(hex, problem);
        return false;
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Returns the values that a peer has; null if it runs an older release or does not respond.</summary>
    private static async Task<KnownValues?> ValuesOfAsync(PeerClient questions, PeerAddress peer, CancellationToken token) =>
        await questions.AskAsync(peer, PeerCatalog.Room, NoQuery.Value, token) is { Value: { Revision: > 0 } room }
            ? new(room.Revision, (await questions.AskAsync(peer, PeerCatalog.Position, NoQuery.Value, token)).Value?.Received)
            : null;

    // Returns the reason for a failure; empty if the peer has installed the snapshot.
    private async Task<string> SendToAsync(
        Message message, StoreState state, ValueReader values, KnownValues? known, PeerAddress peer, Uri url, PeerMetrics peerMetrics,
        CancellationToken token)
    {
        var hex = PeerHeaders.Hex(peer.Id);
        var index = ((MessageBody.InstallSnapshot)message.Body).Mark.Index;
        var watch = Stopwatch.StartNew();
        logger.SnapshotSending(index, hex);
        using var exchange = CancellationTokenSource.CreateLinkedTokenSource(token);
        exchange.CancelAfter(options.WriteTimeout);
        var isOfEtcd = options.Etcd.Contains(peer.Id);
        long bytes = 0;
        using var content = new UploadContent(async stream =>
        {
            var guarded = new DeadlineStream(stream, exchange, options.SnapshotStallTimeout);
            await (isOfEtcd
                ? EtcdSnapshots.WriteAsync(message, state, values, guarded, exchange.Token)
                : WriteAsync(message, state, values, known, guarded, exchange.Token));
            bytes = guarded.Transferred;
            peerMetrics.SentBytes.Inc(bytes);
            exchange.CancelAfter(options.SnapshotInstallTimeout);
        });
        content.Headers.ContentType = isOfEtcd ? new(EtcdSnapshots.ContentType) : null;
        using var request = PeerHttp.CreateUpload(url, PeerPaths.Snapshot, options, peer, content);
        try
        {
            using var response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, exchange.Token);
            if (!response.IsSuccessStatusCode)
            {
                var reason = (await response.Content.ReadAsStringAsync(exchange.Token)).Trim().ReplaceLineEndings(" ");
                return $"{(int)response.StatusCode} {reason}";
            }
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            // A peer that refuses a large snapshot resets the connection before its response is read.
            return PeerHttp.Describe(exception);
        }
        finally
        {
            await exchange.CancelAsync();
            await content.Finished;
        }

        logger.SnapshotSent(bytes, index, hex, watch.ElapsedMilliseconds);
        return "";
    }

    // Writes what SnapshotReceiver reads.
    private async Task WriteAsync(Message message, StoreState state, ValueReader values, KnownValues? known, Stream stream, CancellationToken token)
    {
        var frame = new FrameBuffer();
        if (frame.Add(message, options.FrameBytesMax) is var size && size > options.FrameBytesMax)
        {
            throw new IOException($"the message of the snapshot has {size} bytes, which exceeds the limit of {options.FrameBytesMax}");
        }

        await stream.WriteAsync(frame.Written, token);
        await writeState(state, known, values, stream, token);
        await stream.FlushAsync(token);
    }
}

/// <summary>Receives snapshots: one frame with the message, followed by the frames of the state, which are passed to
/// the engine as they arrive.</summary>
internal sealed class SnapshotReceiver(PeerServerContext context, ILogger logger, CancellationToken stopping)
{
    /// <summary>Serves POST /raft/snapshot. Responds with 204 once the state is durable.</summary>
    public async Task HandleAsync(HttpContext http, ulong sender)
    {
        var hex = PeerHeaders.Hex(sender);
        var metrics = context.Metrics.ForPeer(PeerHeaders.Hex(context.Options.MemberId), hex);
        var started = Stopwatch.GetTimestamp();
        using var arriving = metrics.SnapshotsArriving.TrackInProgress();
        using var exchange = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, stopping);
        var body = new DeadlineStream(http.Request.Body, exchange, context.Options.SnapshotStallTimeout);
        using var values = new TemporaryValues(context.Options.SnapshotFile);
        string reason;
        try
        {
            var (message, frames) = EtcdSnapshots.IsOne(http) && context.Handler.RulesForEtcdState is { } rules
                ? await EtcdSnapshots.ReadAsync(body, context.Options, rules, values, exchange.Token)
                : (await ReadMessageAsync(body, exchange.Token), body);
            if (message.From != sender || message.To != context.Options.MemberId)
            {
                throw new InvalidDataException("the message has another sender or receiver");
            }

            logger.SnapshotReceiving(((MessageBody.InstallSnapshot)message.Body).Mark.Index, hex);
            if (await context.ReceiveSnapshot(message, frames, exchange.Token))
            {
                metrics.SnapshotReceives.Inc();
                metrics.SnapshotReceiveDuration.Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);
                metrics.ReceivedBytes.Inc(body.Transferred);
                http.Response.StatusCode = StatusCodes.Status204NoContent;
                return;
            }

            reason = "the snapshot could not be used";
        }
        catch (OperationCanceledException)
        {
            reason = "read timeout, or the sender disconnected";
        }
        catch (Exception problem) when (problem is IOException or InvalidDataException)
        {
            reason = problem.Message;
        }

        metrics.SnapshotReceiveFailures.Inc();
        logger.SnapshotReceiveFailed(hex, reason);
        await RefuseAsync(http, reason);
    }

    private async Task<Message> ReadMessageAsync(Stream body, CancellationToken token)
    {
        var header = new byte[FrameBuffer.HeaderBytes];
        await body.ReadExactlyAsync(header, token);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        if (length > context.Options.FrameBytesMax)
        {
            throw new InvalidDataException($"a frame of {length} bytes exceeds the limit of {context.Options.FrameBytesMax}");
        }

        var frame = new byte[length];
        await body.ReadExactlyAsync(frame, token);
        return MessageCodec.TryDecode(frame, out var message) && message.IsSnapshot
            ? message
            : throw new InvalidDataException("the snapshot does not start with its message");
    }

    // Close the connection after the response, because the sender may still be writing its body and would not read
    // the response otherwise.
    private static async Task RefuseAsync(HttpContext http, string reason)
    {
        if (http.RequestAborted.IsCancellationRequested)
        {
            return;
        }

        http.Response.StatusCode = StatusCodes.Status422UnprocessableEntity;
        http.Response.Headers.Connection = "close";
        await http.Response.WriteAsync(reason.ReplaceLineEndings(" ") + "\n", http.RequestAborted);
        await http.Response.CompleteAsync();
        http.Abort();
    }
}
