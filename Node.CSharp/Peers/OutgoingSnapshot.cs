using System.Diagnostics;
using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.ExceptionServices;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Peers.Etcd;

namespace Kv.Node.Peers;

/// <summary>Delivers the bytes of one snapshot over as many connections as it takes. They are written only
/// once: after a cut, the writer waits, and the transfer continues at the offset that the receiver reports.
/// <see cref="IncomingSnapshot"/> is the other side. An etcd member gets one connection.</summary>
/// <param name="write">Writes the bytes. Called once the peer has accepted the request.</param>
/// <param name="isWanted">Returns false once the transfer is not worth waiting for.</param>
internal sealed class OutgoingSnapshot(
    HttpClient client, PeerOptions options, PeerAddress peer, Message message,
    Func<Stream, CancellationToken, Task> write, Func<bool> isWanted, PeerMetrics metrics, ILogger logger)
{
    private readonly string _id = PeerHeaders.Hex((ulong)Random.Shared.NextInt64(1, long.MaxValue));
    private readonly bool _isOfEtcd = options.Etcd.Contains(peer.Id);
    private readonly Pipe _pipe = new(new PipeOptions(
        pauseWriterThreshold: 512 << 10, resumeWriterThreshold: 256 << 10, minimumSegmentSize: 64 << 10,
        useSynchronizationContext: false));

    private Task? _writing;
    private volatile ExceptionDispatchInfo? _failure;

    /// <summary>The URL that responded last.</summary>
    private Uri _url = null!;

    /// <summary>Size of the snapshot, as far as it was sent.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if the transfer has failed because of an outage, and not because of its
    /// content.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Passes on the exceptions of the writer. Call this only once.</summary>
    /// <returns>The reason for a failure; empty if the peer has installed the snapshot.</returns>
    public async Task<string> SendAsync(Uri url, CancellationToken token)
    {
        using var writer = CancellationTokenSource.CreateLinkedTokenSource(token);
        _url = url;
        try
        {
            return await DeliverAsync(writer.Token);
        }
        finally
        {
            await writer.CancelAsync();
            await (_writing ?? Task.CompletedTask);
            await _pipe.Reader.CompleteAsync();
        }
    }

    /// <summary>Lets the receiver of a failed transfer stop waiting. If this request is lost, the receiver's
    /// own timeout applies.</summary>
    public async Task AbandonAsync(CancellationToken token)
    {
        if (_writing is not null && !_isOfEtcd && !token.IsCancellationRequested)
        {
            Task asking = AskAsync(HttpMethod.Delete, _url, token);
            await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<string> DeliverAsync(CancellationToken token)
    {
        var bytes = new ReplayBuffer(_pipe.Reader.AsStream(), _isOfEtcd ? 0 : options.SnapshotReplayBytes);
        var (hex, index) = (PeerHeaders.Hex(peer.Id), ((MessageBody.InstallSnapshot)message.Body).Mark.Index);
        var sinceProgress = Stopwatch.StartNew();
        long? offset = null;
        while (true)
        {
            var reply = await PostAsync(bytes, offset, token);
            _failure?.Throw();
            if (bytes.Length > Bytes)
            {
                Bytes = bytes.Length;
                sinceProgress.Restart();
            }

            if (!reply.IsOutage || _writing is null || _isOfEtcd)
            {
                return reply.Problem;
            }

            logger.SnapshotInterrupted(hex, reply.Problem);
            var status = await FindReceiverAsync(sinceProgress, reply.Problem, token);
            if (status.Offset is not { } received)
            {
                return status.Problem;
            }

            if (!bytes.Has(received))
            {
                return $"the connection lost more than {options.SnapshotReplayBytes} bytes";
            }

            if (received > (offset ?? 0))
            {
                sinceProgress.Restart();
            }

            (offset, IsLost) = (received, false);
            logger.SnapshotResumed(index, hex, received);
        }
    }

    /// <summary>Waits until the receiver responds, and returns its offset or why the transfer has
    /// ended.</summary>
    private async Task<Reply> FindReceiverAsync(
        Stopwatch sinceProgress, string problem, CancellationToken token)
    {
        for (var delay = options.ReconnectDelayMin; ; delay = options.ReconnectDelayMax)
        {
            await Task.Delay(delay, token);
            if (!isWanted() || sinceProgress.Elapsed >= options.SnapshotResumeTimeout)
            {
                IsLost = true;
                return new(problem);
            }

            foreach (var url in peer.Urls.OrderBy(url => url != _url).ToArray())
            {
                var reply = await AskAsync(HttpMethod.Get, url, token);
                if (!reply.IsOutage)
                {
                    // A refusal can also cut the connection, but then the receiver is back at once.
                    var isRefusal = reply.Status == HttpStatusCode.UnprocessableEntity;
                    (_url, IsLost) = (url, IsLost && !isRefusal);
                    return isRefusal
                        ? reply
                        : reply with { Problem = $"{problem}; the peer cannot continue" };
                }
            }

            IsLost = true;
        }
    }

    /// <param name="offset">Null to begin the transfer.</param>
    private async Task<Reply> PostAsync(ReplayBuffer bytes, long? offset, CancellationToken token)
    {
        using var exchange = CancellationTokenSource.CreateLinkedTokenSource(token);
        exchange.CancelAfter(options.WriteTimeout);
        using var content = new UploadContent(async stream =>
        {
            _writing ??= Task.Run(() => WriteAsync(token), CancellationToken.None);
            var guarded = new DeadlineStream(stream, exchange, options.SnapshotStallTimeout);
            await guarded.FlushAsync(exchange.Token);
            for (var at = offset ?? 0; await bytes.ReadAsync(at, exchange.Token) is { IsEmpty: false } piece;)
            {
                await guarded.WriteAsync(piece, exchange.Token);
                await guarded.FlushAsync(exchange.Token);
                metrics.SentBytes.Inc(piece.Length);
                at += piece.Length;
            }

            exchange.CancelAfter(options.SnapshotInstallTimeout);
        });
        content.Headers.ContentType = _isOfEtcd ? new(EtcdSnapshots.ContentType) : null;
        using var request = PeerHttp.CreateUpload(_url, PeerPaths.Snapshot, options, peer, content);
        if (offset is { } resumed)
        {
            request.Headers.Add(PeerHeaders.Offset, resumed.ToString(CultureInfo.InvariantCulture));
        }

        try
        {
            return await ExchangeAsync(request, exchange.Token, token);
        }
        finally
        {
            await exchange.CancelAsync();
            await content.Finished;
        }
    }

    /// <summary>Never throws. A failure cuts the connection, so that it does not look like the end.</summary>
    private async Task WriteAsync(CancellationToken token)
    {
        try
        {
            await write(_pipe.Writer.AsStream(leaveOpen: true), token);
            await _pipe.Writer.CompleteAsync();
        }
        catch (Exception failure)
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
            await _pipe.Writer.CompleteAsync(new IOException(failure.Message, failure));
        }
    }

    private async Task<Reply> AskAsync(HttpMethod method, Uri url, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(options.WriteTimeout);
        using var request = PeerHttp.CreateRequest(method, url, PeerPaths.Snapshot, options, peer.Id);
        return await ExchangeAsync(request, limit.Token, token);
    }

    private async Task<Reply> ExchangeAsync(
        HttpRequestMessage request, CancellationToken limit, CancellationToken token)
    {
        if (!_isOfEtcd)
        {
            request.Headers.Add(PeerHeaders.Transfer, _id);
        }

        try
        {
            using var response =
                await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit);
            if (!response.IsSuccessStatusCode)
            {
                var reason = (await response.Content.ReadAsStringAsync(limit)).Trim().ReplaceLineEndings(" ");
                return new($"{(int)response.StatusCode} {reason}", response.StatusCode);
            }

            var offset =
                response.Headers.TryGetValues(PeerHeaders.Offset, out var values) ? values.First() : null;
            return new("", response.StatusCode, PeerHeaders.ParseOffset(offset));
        }
        catch (Exception problem) when (PeerClient.IsNoAnswer(problem, token))
        {
            // A peer that refuses a large snapshot also resets the connection before its response is read.
            return new(problem is OperationCanceledException
                ? "timeout without progress"
                : PeerHttp.Describe(problem));
        }
    }

    /// <param name="Problem">Empty after a success.</param>
    /// <param name="Status">Null without a response.</param>
    /// <param name="Offset">Number of bytes that the receiver has, if it has reported that.</param>
    private sealed record Reply(string Problem, HttpStatusCode? Status = null, long? Offset = null)
    {
        /// <summary>Also true for the responses of a proxy without a connection, and of a starting
        /// member.</summary>
        public bool IsOutage => Status
            is null or HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable
                or HttpStatusCode.GatewayTimeout;
    }
}
