using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Snapshots;

/// <summary>Lets the followers of a large store catch up from the log on disk, as <see cref="CatchUp"/> requests.</summary>
/// <param name="open">Creates a reader of the log.</param>
/// <param name="latest">Returns the latest state of Raft.</param>
internal sealed class LogSender(
    NodeContext node, WalOptions options, Func<AppliedLog> open, SnapshotKeeper snapshots, IPeerNetwork network, IPeerRequests peers,
    Func<RaftState> latest)
{
    /// <summary>How long an interrupted transfer waits for the other member. Until then, the leader keeps the
    /// state and the log that the follower needs.</summary>
    public static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>The newest transfer for each follower.</summary>
    private readonly ConcurrentDictionary<ulong, Transfer> _transfers = new();

    /// <summary>True if the store is so large that the log is cheaper than a snapshot.</summary>
    public bool Suits(StoreState state) => CatchUp.Suits(state, options.CatchUpStoreBytes);

    /// <summary>Starts to keep the log for a follower, until <see cref="End"/>. An earlier transfer to it stops.</summary>
    /// <param name="term">The term in which Raft has requested a snapshot.</param>
    public Transfer Begin(PeerAddress peer, ulong term) =>
        _transfers[peer.Id] = new Transfer(peer, term, snapshots.Pins.AddFollower(open()));

    public void End(Transfer transfer)
    {
        _transfers.TryRemove(new(transfer.Peer.Id, transfer));
        snapshots.Pins.Remove(transfer.Pin);
        if (transfer.Pin.HasKeptLog)
        {
            // Only a snapshot deletes the log, and there may be no further writes to cause one.
            snapshots.Request();
        }
    }

    /// <summary>False once Raft serves the follower itself, or this member no longer leads.</summary>
    public bool IsAwaited(Transfer transfer) =>
        !node.Stopping.IsCancellationRequested && _transfers.GetValueOrDefault(transfer.Peer.Id) == transfer && transfer.Progress.IsAwaited(latest());

    /// <summary>Sends entries in the background. If the transfer is still awaited afterwards, the follower needs a snapshot.</summary>
    public Task SendAsync(Transfer transfer) => node.RunInBackground(async () =>
    {
        try
        {
            await SendWindowsAsync(transfer);
        }
        catch (StorageException failure)
        {
            node.Logger.LogNotSent(transfer.Peer.Id.ToString("x"), failure.Message);
        }
    });

    /// <summary>Requests the follower's position before each window, so that lost messages and restarts need no handling.</summary>
    private async Task SendWindowsAsync(Transfer transfer)
    {
        using var cursor = new LogCursor(open());
        var isLogged = false;
        while (await WaitForResponseAsync(transfer) && await ReadPositionAsync(transfer) is { } position)
        {
            transfer.Pin.Index = position.Index;
            if (position.IsBusy)
            {
                await node.PauseAsync(node.Stopping);
                continue;
            }

            if (!IsAwaited(transfer)
                || transfer.Progress.Request(latest(), position.Index, position.Term, options.CatchUpWindowBytes) is not { } request
                || !cursor.TryMoveAfter(request.After, request.Last, request.LastTerm))
            {
                return;
            }

            if (!isLogged)
            {
                node.Logger.LogSending(position.Index + 1, transfer.Peer.Id.ToString("x"));
                isLogged = true;
            }

            SendWindow(transfer, request, cursor);
        }
    }

    /// <summary>Waits out an outage once the transfer keeps a part of the log. Without that part, the
    /// follower would need another snapshot.</summary>
    private async Task<LogPosition?> ReadPositionAsync(Transfer transfer)
    {
        var started = node.Clock.GetTimestamp();
        while (true)
        {
            var reply =
                await peers.AskAsync(transfer.Peer, PeerCatalog.Position, NoQuery.Value, node.Stopping);
            if (reply.Outcome
                    is not (PeerOutcome.Unreachable or PeerOutcome.NoResponse or PeerOutcome.Declined)
                || transfer.Pin.Index == ulong.MaxValue
                || node.Clock.GetElapsedTime(started) >= OutageMax
                || !IsAwaited(transfer))
            {
                return reply.Value;
            }

            await node.PauseAsync(node.Stopping);
        }
    }

    /// <summary>Waits until the follower has confirmed what was sent, or has stopped responding because a message was lost.</summary>
    /// <returns>False if Raft no longer waits for this transfer.</returns>
    private async Task<bool> WaitForResponseAsync(Transfer transfer)
    {
        for (var isFirst = true; IsAwaited(transfer); isFirst = false)
        {
            var nowMs = (long)node.Clock.GetElapsedTime(0).TotalMilliseconds;
            transfer.Progress = transfer.Progress.Observe(latest(), isFirst || network.IsSendingTo(transfer.Peer.Id), nowMs);
            if (transfer.Progress.MayContinue(nowMs, (long)node.Options.ElectionTimeout.TotalMilliseconds))
            {
                return true;
            }

            await Task.Delay(PollInterval, node.Clock, node.Stopping);
        }

        return false;
    }

    private void SendWindow(Transfer transfer, EntryRequest? request, LogCursor cursor)
    {
        while (request is not null)
        {
            var (read, bytes) = (new List<Entry>(), 0L);
            while (cursor.HasNext && request.HasSpace(read.Count, bytes))
            {
                read.Add(cursor.Next());
                bytes += read[^1].Data.Length;
            }

            var entries = read.ToArray();
            network.Send(request.Append(entries));
            transfer.Progress = transfer.Progress.Sent(request.After + (ulong)entries.Length);
            request = cursor.HasNext ? request.Next(entries) : null;
        }
    }

    internal sealed class Transfer(PeerAddress peer, ulong term, LogPin pin)
    {
        public PeerAddress Peer => peer;

        public LogPin Pin => pin;

        public CatchUp Progress { get; set; } = CatchUp.Begin(peer.Id, term);

        /// <summary>Keeps the log after a state that is sent as a snapshot, and returns that state.</summary>
        public StoreState ContinueAfter(StoreState snapshot)
        {
            (pin.Index, Progress) = (snapshot.AppliedIndex, Progress.Sent(snapshot.AppliedIndex));
            return snapshot;
        }
    }
}

/// <summary>The last entry that a member knows to be committed. Every leader has the same log up to it.</summary>
/// <param name="IsBusy">True if the member is receiving a snapshot, or if further entries would only wait in its memory.</param>
/// <param name="Received">What it has kept of a snapshot whose transfer broke off.</param>
internal sealed record LogPosition(
    [property: JsonPropertyName("index")] ulong Index,
    [property: JsonPropertyName("term")] ulong Term,
    [property: JsonPropertyName("busy")] bool IsBusy,
    [property: JsonPropertyName("received")] ReceivedPart? Received = null);
