using System.Collections.Concurrent;
using System.Diagnostics;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform;
using Kv.Node.Storage.Snapshots;

namespace Kv.Node.Engine.Snapshots;

/// <summary>Sends the applied state to followers that are too far behind for the log, and holds received states until
/// Raft accepts or ignores them.</summary>
/// <param name="isStalled">Returns true while the log or the applier makes no progress.</param>
internal sealed class SnapshotExchange(
    NodeContext node, SnapshotStore store, IPeerNetwork network, Mailbox mailbox, Applier applier, LogSender log,
    DataKeyGate dataKeys, Func<bool> isStalled)
{
    private static readonly TimeSpan SpaceInterval = TimeSpan.FromSeconds(5);

    /// <summary>The values of a transfer that broke off are kept this long for the next attempt.</summary>
    private static readonly TimeSpan ResumeTime = TimeSpan.FromMinutes(10);

    /// <summary>States that Raft has not processed. A leader may send the next one before that.</summary>
    private readonly ConcurrentDictionary<(ulong Term, ulong Index), StoreState> _received = new();

    /// <summary>Followers that receive a state because they cannot read or store the log.</summary>
    private readonly ConcurrentDictionary<ulong, bool> _replacing = new();
    private int _arriving;
    private long _endedAt;
    private long _shortAt;

    /// <summary>True from the start of a transfer until Raft has processed its state.</summary>
    public bool IsReceiving => Volatile.Read(ref _arriving) > 0 || !_received.IsEmpty;

    /// <summary>Null to accept every snapshot that can be written.</summary>
    public ISnapshotSpace? Space { get; set; }

    /// <summary>Also true for a while after a snapshot did not fit, which the leader would repeat at
    /// once.</summary>
    private bool LacksSpace => Space is { IsHopeless: true }
        || (Volatile.Read(ref _shortAt) is not 0 and var at && node.Clock.GetElapsedTime(at) < SpaceInterval);

    /// <summary>Gives up the values of a transfer that was not repeated. Called periodically.</summary>
    public void Expire()
    {
        if (!IsReceiving && node.Clock.GetElapsedTime(Volatile.Read(ref _endedAt)) >= ResumeTime)
        {
            store.ForgetReceived();
        }
    }

    /// <summary>Starts sending a state, or in a large store the log on disk, and reports the result to Raft.</summary>
    public void Send(ulong peer, ulong term, StoreState state) =>
        _ = log.Suits(state) && state.Members.FirstOrDefault(member => member.Id == peer) is { } follower
            ? CatchUpAsync(PeerAddress.Of(follower), term)
            : SendAsync(peer, term, state);

    /// <summary>Starts sending a state to a follower that cannot use its next log entries, unless that is
    /// already in progress. Raft continues after the state as soon as the follower confirms that it has
    /// it.</summary>
    public void SendInstead(ulong peer, ulong term, StoreState state)
    {
        if (_replacing.TryAdd(peer, true))
        {
            _ = SendInsteadAsync();
        }

        async Task SendInsteadAsync()
        {
            await SendAsync(peer, term, state);
            _replacing.TryRemove(peer, out _);
        }
    }

    /// <summary>Receives a snapshot from a peer. The file is durable before Raft is notified, so the log may refer to it
    /// immediately.</summary>
    /// <param name="message">The message that announces the snapshot.</param>
    /// <param name="frames">The frames of the state, read while they arrive.</param>
    /// <param name="token">Cancelled when the sender disconnects.</param>
    /// <returns>False if the frames are damaged or do not match the message, or the disk is full or hangs.</returns>
    public async Task<bool> ReceiveAsync(Message message, Stream frames, CancellationToken token)
    {
        if (message.Body is not MessageBody.InstallSnapshot install)
        {
            return false;
        }

        // Each state would stay in the memory of a stalled member. Wait before refusing, because the leader retries immediately.
        var arrived = node.Clock.GetTimestamp();
        for (; isStalled() || LacksSpace; await node.PauseAsync(token))
        {
            if (node.Clock.GetElapsedTime(arrived) >= node.RequestTimeout)
            {
                var reason = LacksSpace ? "the disk is full" : "this member makes no progress";
                node.Logger.SnapshotRefused(message.From.ToString("x"), reason);
                return false;
            }
        }

        var started = Stopwatch.GetTimestamp();
        Interlocked.Increment(ref _arriving);
        try
        {
            using var tracked = node.Arrivals.Track(frames);
            var (received, info) = await store.ReceiveAsync(
                tracked, applier.State, install.Mark, token, Space is null ? null : Space.Fits);
            node.Metrics.ReceivedSaveDuration.Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);
            node.Metrics.ReceivedFsyncDuration.Observe(info.SyncTime.TotalSeconds);
            await dataKeys.RequireAsync(received, token);
            node.Logger.SnapshotReceived(message.From.ToString("x"), received.AppliedIndex, received.KeyCount);
            _received[(install.Mark.Term, install.Mark.Index)] = received;
            mailbox.Post(Input.NewReceived(message));
            return true;
        }
        catch (Exception problem) when (problem is InvalidDataException or EndOfStreamException or DiskFailureException { IsShortage: true })
        {
            node.Logger.SnapshotRefused(message.From.ToString("x"), problem.Message);
            if (problem is DiskFailureException)
            {
                Volatile.Write(ref _shortAt, node.Clock.GetTimestamp());
                Space?.NoteMissed();
            }

            return false;
        }
        catch (StorageException failure)
        {
            node.OnFault(failure);
            return false;
        }
        finally
        {
            Volatile.Write(ref _endedAt, node.Clock.GetTimestamp());
            Interlocked.Decrement(ref _arriving);
        }
    }

    /// <summary>Returns the state received for this mark.</summary>
    /// <exception cref="Core.InvariantException">Raft requested a state that was not received.</exception>
    public StoreState Received(SnapshotMark mark) =>
        _received.TryGetValue((mark.Term, mark.Index), out var state)
            ? state
            : throw new Core.InvariantException(
                "snapshot-not-held", $"no received snapshot at index {mark.Index}, term {mark.Term}");

    /// <summary>Called after Raft has accepted or ignored the snapshot with this mark.</summary>
    public void Forget(SnapshotMark mark) => _received.TryRemove((mark.Term, mark.Index), out _);

    /// <summary>Never throws. Raft always receives the result and retries if necessary.</summary>
    private async Task SendAsync(ulong peer, ulong term, StoreState state)
    {
        var sent = false;
        try
        {
            sent = await TransferAsync(peer, term, state);
        }
        catch (OperationCanceledException) when (node.Stopping.IsCancellationRequested)
        {
            // The node is stopping.
        }
        finally
        {
            mailbox.Post(Input.NewSnapshotSent(peer, state.AppliedIndex, sent));
        }
    }

    /// <summary>Sends the log if it reaches back far enough, otherwise a snapshot and the log after it.</summary>
    private async Task CatchUpAsync(PeerAddress peer, ulong term)
    {
        var transfer = log.Begin(peer, term);
        var sent = false;
        try
        {
            await log.SendAsync(transfer);
            if (log.IsAwaited(transfer))
            {
                sent = await TransferAsync(peer.Id, term, transfer.ContinueAfter(applier.State));
            }

            if (sent)
            {
                await log.SendAsync(transfer);
            }
        }
        finally
        {
            if (log.IsAwaited(transfer))
            {
                mailbox.Post(Input.NewSnapshotSent(peer.Id, transfer.Pin.Index, sent));
            }

            log.End(transfer);
        }
    }

    private async Task<bool> TransferAsync(ulong peer, ulong term, StoreState state)
    {
        using var pin = applier.Values.Pin();
        return await network.Snapshots.SendAsync(
            new Message(node.MemberId, peer, term, MessageBody.NewInstallSnapshot(state.Mark)), state, applier.Values, node.Stopping);
    }
}

/// <summary>Protects the <see cref="DiskReserve"/> from snapshots of the leader.</summary>
internal interface ISnapshotSpace
{
    /// <summary>True if a transfer need not even begin.</summary>
    bool IsHopeless { get; }

    /// <summary>True if this member can keep a snapshot that it has just written.</summary>
    bool Fits(StoreState received, long fileBytes);

    /// <summary>Records that a snapshot did not fit on the disk.</summary>
    void NoteMissed();
}
