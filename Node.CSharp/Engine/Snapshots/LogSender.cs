// Raft keeps a short log in memory, and requests a snapshot for a follower that needs older entries. A snapshot of a large store takes
// minutes, after which the follower would be too far behind again. So the leader sends the entries from its files instead. They are
// committed, and to the follower they are ordinary appends. Raft sees its responses, and takes over once the next entry is in memory.
using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Snapshots;

/// <summary>Lets the followers of a large store catch up from the log on disk, and keeps the log that they need.</summary>
/// <param name="open">Creates a reader of the log.</param>
/// <param name="latest">Returns the latest state of Raft.</param>
internal sealed class LogSender(
    NodeContext node, WalOptions options, Func<AppliedLog> open, SnapshotKeeper snapshots, IPeerNetwork network, IPeerQuestions peers,
    Func<RaftState> latest)
{
    private const int MessagesPerWindow = 16;

    /// <summary>Approximate memory for an entry, without its data.</summary>
    private const int EntryBytes = 128;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>The newest transfer for each follower.</summary>
    private readonly ConcurrentDictionary<ulong, Transfer> _transfers = new();

    /// <summary>True if the store is so large that the log is cheaper than a snapshot.</summary>
    public bool Suits(StoreState state) => node.Policy.For(state).SendsStoredLog && state.SizeBytes >= options.CatchUpStoreBytes;

    /// <summary>Starts to keep the log for a follower, until <see cref="End"/>. An earlier transfer to it stops.</summary>
    /// <param name="term">The term in which Raft has requested a snapshot.</param>
    public Transfer Begin(PeerAddress peer, ulong term) => _transfers[peer.Id] = new Transfer(peer, term);

    public void End(Transfer transfer)
    {
        _transfers.TryRemove(new(transfer.Peer.Id, transfer));
        if (transfer.HasKeptLog)
        {
            // Only a snapshot deletes the log, and there may be no further writes to cause one.
            snapshots.Request();
        }
    }

    /// <summary>False once Raft serves the follower itself, or this member no longer leads.</summary>
    public bool IsAwaited(Transfer transfer) => !node.Stopping.IsCancellationRequested && MatchOf(transfer, latest()) is not null;

    /// <summary>Keeps the log that a follower needs, unless it takes more disk space than is left.</summary>
    /// <param name="index">The index up to which the node itself no longer needs the log.</param>
    /// <returns>The index up to which the log may be deleted.</returns>
    public ulong LimitRelease(ulong index)
    {
        var log = open();
        foreach (var transfer in _transfers.Values)
        {
            if (transfer.Index is var kept && kept < index && log.ReachesBackTo(kept + 1) && log.FitsTwice(kept + 1))
            {
                (index, transfer.HasKeptLog) = (kept, true);
            }
        }

        return index;
    }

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
        while (await WaitForResponseAsync(transfer)
            && await peers.AskAsync(transfer.Peer, PeerCatalog.Position, NoQuery.Value, node.Stopping) is { Value: { } position })
        {
            transfer.Index = position.Index;
            if (position.IsBusy)
            {
                await node.PauseAsync(node.Stopping);
                continue;
            }

            // Only the log of this term's leader may be sent in its name. A member without any entry lacks the first configuration.
            var raft = latest();
            if (MatchOf(transfer, raft) is null || position.Index == 0
                || !cursor.TryMoveAfter(position.Index, raft.LastSettled, raft.TermAt(raft.LastSettled)))
            {
                return;
            }

            if (!isLogged)
            {
                node.Logger.LogSending(position.Index + 1, transfer.Peer.Id.ToString("x"));
                isLogged = true;
            }

            SendWindow(transfer, position, cursor);
        }
    }

    /// <summary>The follower's last durable entry; null if Raft no longer waits for this transfer.</summary>
    private ulong? MatchOf(Transfer transfer, RaftState raft) =>
        _transfers.GetValueOrDefault(transfer.Peer.Id) == transfer && raft.Status is var status && status.Term == transfer.Term
            && Array.Find(status.Followers, follower => follower.Node == transfer.Peer.Id) is { IsInSnapshot: true } follower
            ? follower.Match
            : null;

    /// <summary>Waits until the follower has confirmed what was sent, or has stopped responding because a message was lost.</summary>
    /// <returns>False if Raft no longer waits for this transfer.</returns>
    private async Task<bool> WaitForResponseAsync(Transfer transfer)
    {
        var (confirmed, since) = (0UL, node.Clock.GetTimestamp());
        while (MatchOf(transfer, latest()) is { } match)
        {
            (confirmed, since) = match > confirmed || network.IsSendingTo(transfer.Peer.Id) ? (match, node.Clock.GetTimestamp()) : (confirmed, since);
            if (match >= transfer.Sent || node.Clock.GetElapsedTime(since) >= 2 * node.Options.ElectionTimeout)
            {
                return true;
            }

            await Task.Delay(PollInterval, node.Clock, node.Stopping);
        }

        return false;
    }

    /// <summary>Sends the next entries, or an empty append if there are none, so that the follower responds.</summary>
    private void SendWindow(Transfer transfer, LogPosition position, LogCursor cursor)
    {
        var (index, term) = (position.Index, position.Term);
        for (var i = 0; i < MessagesPerWindow && (i == 0 || cursor.HasNext); i++)
        {
            var (entries, bytes) = (new List<Entry>(), 0L);
            while (cursor.HasNext && bytes < options.CatchUpWindowBytes / MessagesPerWindow)
            {
                entries.Add(cursor.Next());
                bytes += entries[^1].Data.Length + EntryBytes;
            }

            var last = entries is [.., var entry] ? (entry.Index, entry.Term) : (Index: index, Term: term);
            network.Send(new Message(node.MemberId, transfer.Peer.Id, transfer.Term, MessageBody.NewAppend(index, term, [.. entries], last.Index)));
            (index, term) = last;
        }

        transfer.Sent = index;
    }

    /// <summary>The progress of a follower, from Raft's request for a snapshot until it has caught up.</summary>
    internal sealed class Transfer(PeerAddress peer, ulong term)
    {
        public PeerAddress Peer => peer;

        public ulong Term => term;

        /// <summary>The follower needs the log after this index.</summary>
        public ulong Index { get; set; } = ulong.MaxValue;

        /// <summary>The last index that was sent, as an entry or in a snapshot.</summary>
        public ulong Sent { get; set; }

        public bool HasKeptLog { get; set; }

        /// <summary>Keeps the log after a state that is sent as a snapshot, and returns that state.</summary>
        public StoreState ContinueAfter(StoreState snapshot)
        {
            Index = Sent = snapshot.AppliedIndex;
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
