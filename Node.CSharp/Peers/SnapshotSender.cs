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
/// <param name="term">Returns the current term of this member.</param>
/// <param name="writeState">Writes the frames of a state to a stream, without the values that the receiver has.</param>
internal sealed class SnapshotSender(
    PeerOptions options, Func<ulong, PeerAddress?> addressOf, Func<ulong> term,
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
        using var requests = new PeerClient(options, _client);
        foreach (var url in peer.Urls)
        {
            try
            {
                var known = options.Etcd.Contains(peer.Id) ? null : await ValuesOfAsync(requests, peer, either.Token);
                (problem, var isLost) = await SendToAsync(
                    installSnapshot, state, values, known, peer, url, peerMetrics, either.Token);
                if (problem.Length > 0 && known is not null && !isLost
                    && await requests.AskAsync(peer, PeerCatalog.Position, NoQuery.Value, either.Token)
                        is { Value: { IsBusy: false, Received: null } })
                {
                    // The peer has kept nothing, so it may lack one of the omitted values.
                    (problem, _) = await SendToAsync(
                        installSnapshot, state, values, known: null, peer, url, peerMetrics, either.Token);
                }
            }
            catch (OperationCanceledException)
            {
                problem = "the transfer was cancelled";
            }
            catch (Exception lost) when (lost is DamagedValueException or EtcdException or IOException)
            {
                problem = lost.Message;
            }

            if (problem.Length == 0)
            {
                peerMetrics.SnapshotSends.Inc();
                peerMetrics.SnapshotSendDuration.Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);
                return true;
            }

            if (either.IsCancellationRequested || !IsWanted(installSnapshot))
            {
                break;
            }
        }

        peerMetrics.SnapshotSendFailures.Inc();
        logger.SnapshotSendFailed(hex, problem);
        return false;
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Returns the values that a peer has; null if it does not respond.</summary>
    private static async Task<KnownValues?> ValuesOfAsync(PeerClient requests, PeerAddress peer, CancellationToken token) =>
        await requests.AskAsync(peer, PeerCatalog.Capacity, NoQuery.Value, token) is { Value: { } capacity }
            ? new(
                capacity.Revision, (await requests.AskAsync(peer, PeerCatalog.Position, NoQuery.Value, token)).Value?.Received)
            : null;

    /// <summary>False once the receiver would ignore the snapshot, or is no longer a member.</summary>
    private bool IsWanted(Message message) => term() <= message.Term && addressOf(message.To) is not null;

    /// <returns>The reason for a failure, which is empty if the peer has installed the snapshot, and
    /// <see cref="OutgoingSnapshot.IsLost"/>.</returns>
    private async Task<(string Problem, bool IsLost)> SendToAsync(
        Message message, StoreState state, ValueReader values, KnownValues? known, PeerAddress peer, Uri url, PeerMetrics peerMetrics,
        CancellationToken token)
    {
        var hex = PeerHeaders.Hex(peer.Id);
        var index = ((MessageBody.InstallSnapshot)message.Body).Mark.Index;
        var watch = Stopwatch.StartNew();
        logger.SnapshotSending(index, hex);
        var isOfEtcd = options.Etcd.Contains(peer.Id);
        var snapshot = new OutgoingSnapshot(
            _client, options, peer, message, Write, () => IsWanted(message), peerMetrics, logger);
        string? problem = null;
        try
        {
            problem = await snapshot.SendAsync(url, token);
        }
        finally
        {
            await (problem is "" ? Task.CompletedTask : snapshot.AbandonAsync(stopping));
        }

        if (problem.Length == 0)
        {
            logger.SnapshotSent(snapshot.Bytes, index, hex, watch.ElapsedMilliseconds);
        }

        return (problem, snapshot.IsLost);

        Task Write(Stream stream, CancellationToken writing) => isOfEtcd
            ? EtcdSnapshots.WriteAsync(message, state, values, stream, writing)
            : WriteAsync(message, state, values, known, stream, writing);
    }

    // Writes what SnapshotReceiver reads.
    private async Task WriteAsync(Message message, StoreState state, ValueReader values, KnownValues? known, Stream stream, CancellationToken token)
    {
        var frame = new FrameBuffer();
        if (frame.Add(message, options.FrameBytesMax) is var size && size > options.FrameBytesMax)
        {
            throw new IOException($"the message of the snapshot has {size} bytes, which exceeds the limit of {options.FrameBytesMax}");
        }

        await frame.WriteToAsync(stream, token);
        await writeState(state, known, values, stream, token);
        await stream.FlushAsync(token);
    }
}
