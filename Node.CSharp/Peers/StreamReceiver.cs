using System.Collections.Concurrent;
using System.IO.Pipelines;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Kv.Node.Peers;

/// <summary>Receives message streams, at most one per sender. A new stream replaces the old one, which may belong to
/// a connection that the sender has abandoned.</summary>
/// <param name="isMain">False for the streams of urgent messages, which start and end with the main ones.</param>
internal sealed class StreamReceiver(PeerServerContext context, bool isMain, ILogger logger, CancellationToken stopping)
{
    private const string EndedBySender = "closed by the peer";

    private readonly ConcurrentDictionary<ulong, CancellationTokenSource> _streams = new();

    /// <summary>Serves a stream until either side ends it.</summary>
    public async Task HandleAsync(HttpContext http, ulong sender)
    {
        if (stopping.IsCancellationRequested)
        {
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await http.Response.WriteAsync("this member is stopping\n", http.RequestAborted);
            return;
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, stopping);
        await ReplaceAsync(sender, ending);
        var hex = PeerHeaders.Hex(sender);
        if (isMain)
        {
            logger.PeerStreamOpened(hex);
            context.PeerSeen(sender, PeerHeaders.ReadPeerUrls(http.Request.Headers));
        }

        string reason;
        try
        {
            reason = await ReceiveAsync(await OpenAsync(http), sender, ending);
            // Leave the socket's thread.
            await Task.Yield();
        }
        finally
        {
            _streams.TryRemove(new KeyValuePair<ulong, CancellationTokenSource>(sender, ending));
        }

        if (isMain)
        {
            logger.PeerStreamEnded(hex, reason);
        }

        if (reason != EndedBySender)
        {
            if (!stopping.IsCancellationRequested)
            {
                context.Metrics.StreamFailures.WithLabels(PeerPaths.Stream, "message").Inc();
            }

            // The sender is still writing its body, and only closing the connection stops it.
            http.Abort();
            return;
        }

        if (!http.Response.HasStarted)
        {
            http.Response.StatusCode = StatusCodes.Status204NoContent;
        }
    }

    /// <summary>Switches to plain frames if the sender asks for that. The thread that reads the socket then also handles them.</summary>
    private static async Task<PipeReader> OpenAsync(HttpContext http)
    {
        if (http.Request.Headers.Upgrade != PeerHeaders.Frames || http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            return http.Request.BodyReader;
        }

        http.Response.Headers.Upgrade = PeerHeaders.Frames;
        await upgrade.UpgradeAsync();
        http.Features.Get<ReceivingScheduler>()?.GoDirect();
        return http.Features.GetRequiredFeature<IConnectionTransportFeature>().Transport.Input;
    }

    private async Task ReplaceAsync(ulong sender, CancellationTokenSource ending)
    {
        while (!_streams.TryAdd(sender, ending))
        {
            if (_streams.TryRemove(sender, out var replaced))
            {
                await CancelAsync(replaced);
            }
        }
    }

    private static async Task CancelAsync(CancellationTokenSource replaced)
    {
        try
        {
            await replaced.CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // The previous stream has just ended.
        }
    }

    // Returns the reason why the stream ended.
    private async Task<string> ReceiveAsync(PipeReader body, ulong sender, CancellationTokenSource ending)
    {
        var metrics = context.Metrics.ForPeer(PeerHeaders.Hex(context.Options.MemberId), PeerHeaders.Hex(sender));
        var frames = new FrameReader(context.Options.FrameBytesMax);
        try
        {
            while (true)
            {
                ending.CancelAfter(context.Options.ReadTimeout);
                var read = await body.ReadAsync(ending.Token);
                var buffer = read.Buffer;
                while (frames.TryRead(ref buffer, out var frame))
                {
                    Deliver(frame, sender);
                }

                if (!frames.IsAtBoundary)
                {
                    context.Handler.ReceivedPart();
                }

                context.PeerHeard(sender);
                metrics.ReceivedBytes.Inc(read.Buffer.Length - buffer.Length);
                var isComplete = read.IsCompleted;
                var isWhole = buffer.IsEmpty && frames.IsAtBoundary;
                body.AdvanceTo(buffer.Start, buffer.End);
                if (context.IsRemoved(sender))
                {
                    return "the peer has been removed from the cluster";
                }

                if (isComplete)
                {
                    return isWhole ? EndedBySender : "the stream ended within a message";
                }
            }
        }
        catch (InvalidDataException problem)
        {
            metrics.ReceivedFailures.Inc();
            return problem.Message;
        }
        catch (Exception problem) when (problem is IOException or OperationCanceledException)
        {
            return stopping.IsCancellationRequested ? "this member is stopping"
                : problem is OperationCanceledException ? "read timeout, or replaced by a newer stream"
                : problem.GetBaseException().Message;
        }
    }

    private void Deliver(byte[] frame, ulong sender)
    {
        if (!MessageCodec.TryDecode(frame, out var message))
        {
            throw new InvalidDataException("a frame with an invalid message");
        }

        if (message.From != sender || message.To != context.Options.MemberId || message.IsSnapshot)
        {
            throw new InvalidDataException(
                $"unexpected message from {PeerHeaders.Hex(message.From)} to {PeerHeaders.Hex(message.To)}");
        }

        if (message.Body.IsAppend)
        {
            context.Options.Traffic?.Received.Add(frame.Length);
        }

        context.Handler.Received(message);
    }
}
