using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Peers.Etcd;
using Kv.Node.Storage.Values;
using Prometheus;

namespace Kv.Node.Peers;

/// <summary>Receives snapshots: one frame with the message, followed by the frames of the state, which are
/// passed to the engine as they arrive. A transfer with an id outlives its connection, so that the sender can
/// continue it. Its checksums form one chain across all connections.</summary>
internal sealed class SnapshotReceiver
{
    private readonly PeerServerContext _context;
    private readonly ILogger _logger;
    private readonly CancellationToken _stopping;

    /// <summary>A finished transfer stays until the next one begins, because its response may be
    /// lost.</summary>
    private readonly ConcurrentDictionary<(ulong Sender, ulong Id), IncomingSnapshot> _transfers = new();

    public SnapshotReceiver(PeerServerContext context, ILogger logger, CancellationToken stopping)
    {
        (_context, _logger, _stopping) = (context, logger, stopping);
        // The server waits only for requests, but no reader may outlive the storage.
        stopping.Register(() => ForgetIdleAsync().Wait(context.Options.WriteTimeout, CancellationToken.None));
    }

    /// <summary>Serves POST /raft/snapshot. Responds with 204 once the state is durable.</summary>
    public async Task HandleAsync(HttpContext http, ulong sender)
    {
        var key = KeyOf(http, sender);
        var offset = PeerHeaders.ParseOffset(http.Request.Headers[PeerHeaders.Offset]);
        var transfer = offset is null ? await BeginAsync(http, key) : Find(key);
        if (transfer is null || offset > transfer.Offset)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        using var exchange = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, _stopping);
        var body = new DeadlineStream(http.Request.Body, exchange, _context.Options.SnapshotStallTimeout);
        if (!await transfer.FeedAsync(body, offset ?? 0, exchange))
        {
            http.Abort();
            await (key.Id == 0 || _stopping.IsCancellationRequested
                ? transfer.AbandonAsync()
                : Task.CompletedTask);
            return;
        }

        if (await transfer.Result is { Length: > 0 } reason)
        {
            await RefuseAsync(http, reason);
            return;
        }

        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>Serves GET /raft/snapshot. Responds with the offset at which the sender has to
    /// continue.</summary>
    public async Task ReportAsync(HttpContext http, ulong sender)
    {
        if (Find(KeyOf(http, sender)) is not { } transfer)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
        }
        else if (transfer.Result.IsCompleted && await transfer.Result is { Length: > 0 } reason)
        {
            http.Response.StatusCode = StatusCodes.Status422UnprocessableEntity;
            await http.Response.WriteAsync(reason.ReplaceLineEndings(" ") + "\n", http.RequestAborted);
        }
        else
        {
            http.Response.Headers[PeerHeaders.Offset] =
                transfer.Offset.ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>Serves DELETE /raft/snapshot, with which the sender gives up.</summary>
    public Task AbandonAsync(HttpContext http, ulong sender) =>
        Find(KeyOf(http, sender))?.AbandonAsync() ?? Task.CompletedTask;

    /// <summary>The id is 0 if the sender is an etcd member.</summary>
    private static (ulong Sender, ulong Id) KeyOf(HttpContext http, ulong sender) =>
        (sender, PeerHeaders.ReadId(http.Request.Headers, PeerHeaders.Transfer));

    private IncomingSnapshot? Find((ulong Sender, ulong Id) key) =>
        _transfers.GetValueOrDefault(key) is { IsAbandoned: false } transfer ? transfer : null;

    private async Task<IncomingSnapshot> BeginAsync(HttpContext http, (ulong Sender, ulong Id) key)
    {
        // Each waiting transfer holds a part of a state, so they must not accumulate.
        await ForgetIdleAsync();
        var isOfEtcd = EtcdSnapshots.IsOne(http);
        var transfer =
            new IncomingSnapshot((own, body, token) => ReadAsync(own, key.Sender, isOfEtcd, body, token));
        if (key.Id != 0)
        {
            _transfers[key] = transfer;
        }

        _ = WatchAsync(transfer);
        return transfer;
    }

    private async Task ForgetIdleAsync()
    {
        foreach (var idle in _transfers.Where(
            entry => entry.Value.IsWaiting || entry.Value.Result.IsCompleted))
        {
            _transfers.TryRemove(idle);
            await idle.Value.AbandonAsync();
        }
    }

    /// <summary>Gives up a transfer whose sender does not return, or is no longer the leader.</summary>
    private async Task WatchAsync(IncomingSnapshot transfer)
    {
        var options = _context.Options;
        Task result = transfer.Result;
        while (true)
        {
            await result.WaitAsync(options.ReconnectDelayMax)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (result.IsCompleted)
            {
                return;
            }

            if (_stopping.IsCancellationRequested || (transfer.IsWaiting
                && (transfer.SinceProgress >= options.SnapshotResumeTimeout
                    || transfer.Term < _context.Handler.Term)))
            {
                await transfer.AbandonAsync();
            }
        }
    }

    /// <returns>The reason for a failure; empty if the snapshot is installed.</returns>
    private async Task<string> ReadAsync(
        IncomingSnapshot transfer, ulong sender, bool isOfEtcd, Stream body, CancellationToken token)
    {
        var hex = PeerHeaders.Hex(sender);
        var metrics = _context.Metrics.ForPeer(PeerHeaders.Hex(_context.Options.MemberId), hex);
        var started = Stopwatch.GetTimestamp();
        using var arriving = metrics.SnapshotsArriving.TrackInProgress();
        using var values = new TemporaryValues(_context.Options.SnapshotFile);
        string reason;
        try
        {
            var (message, frames) = isOfEtcd && _context.Handler.RulesForEtcdState is { } rules
                ? await EtcdSnapshots.ReadAsync(body, _context.Options, rules, values, token)
                : (await ReadMessageAsync(body, token), body);
            if (message.From != sender || message.To != _context.Options.MemberId)
            {
                throw new InvalidDataException("the message has another sender or receiver");
            }

            transfer.Term = message.Term;
            _logger.SnapshotReceiving(((MessageBody.InstallSnapshot)message.Body).Mark.Index, hex);
            if (await _context.ReceiveSnapshot(message, frames, token))
            {
                metrics.SnapshotReceives.Inc();
                metrics.SnapshotReceiveDuration.Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);
                metrics.ReceivedBytes.Inc(transfer.Offset);
                return "";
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
        _logger.SnapshotReceiveFailed(hex, reason);
        return reason;
    }

    private async Task<Message> ReadMessageAsync(Stream body, CancellationToken token)
    {
        var header = new byte[FrameBuffer.HeaderBytes];
        await body.ReadExactlyAsync(header, token);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        if (length > _context.Options.FrameBytesMax)
        {
            throw new InvalidDataException($"a frame of {length} bytes exceeds the limit of {_context.Options.FrameBytesMax}");
        }

        var frame = new byte[length];
        await body.ReadExactlyAsync(frame, token);
        return MessageCodec.TryDecode(frame, out var message) && message.IsSnapshot
            ? message
            : throw new InvalidDataException("the snapshot does not start with its message");
    }

    // Close the connection after the response, because the sender may still be writing its body and would not
    // read the response otherwise.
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
