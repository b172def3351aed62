using System.Buffers;
using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Peers;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;

namespace Kv.Simulation.Network;

/// <summary>The network of a process. Messages may be lost, late, duplicated or out of order; snapshots have their own
/// connections.</summary>
internal sealed class MemberNetwork(World world, SimMember self, SimProcess process) : IPeerNetwork, ISnapshotSender
{
    /// <summary>Time after which a sender cancels a snapshot transfer.</summary>
    private const long SnapshotTimeout = 5 * VirtualTime.Second;

    /// <summary>Time until a peer's clock is known on a new connection.</summary>
    private static readonly TimeSpan ClockReadAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>A connection breaks if its peer acknowledges nothing for this time.</summary>
    private const long ConnectionTimeout = 5 * VirtualTime.Second;

    private readonly Dictionary<ulong, SimMember> _peers = [];
    private readonly HashSet<SimProcess> _greeted = [];
    private HashSet<ulong> _members = [];
    private HashSet<ulong> _started = [];
    private IPeerHandler? _handler;

    public void Start(IPeerHandler handler)
    {
        _handler = handler;
        self.Handler = handler;
    }

    /// <summary>Records a peer that has connected and may not be known yet.</summary>
    public void PeerSeen(ulong peerId, SimMember peer) => _peers.TryAdd(peerId, peer);

    public void SetPeers(IReadOnlyList<PeerAddress> peers)
    {
        var known = peers.Select(peer => peer.Id).ToHashSet();
        foreach (var gone in _members.Where(id => !known.Contains(id)))
        {
            _peers.Remove(gone);
        }

        _members = known;
        _started = [.. peers.Where(peer => peer.IsStarted).Select(peer => peer.Id)];
        foreach (var peer in peers)
        {
            if (world.Find(peer.Urls[0]) is { } member && member != self)
            {
                _peers[peer.Id] = member;
            }
        }
    }

    public TimeSpan? ConnectedFor(ulong peerId) =>
        _peers.TryGetValue(peerId, out var peer) && peer.Process is { IsPaused: false } && (!world.Swarm.Joins || peer.Id == peerId)
            ? ConnectedFor(peer)
            : null;

    public TimeSpan? RoundTripTo(ulong peerId) => _peers.TryGetValue(peerId, out var peer)
        ? TimeSpan.FromTicks(2 * world.Links.Distance(self.Number, peer.Number))
        : null;

    /// <summary>An etcd member assumes that every other leader is an etcd member. If it is the leader itself, it does
    /// not know.</summary>
    public bool? IsOfEtcd(ulong peerId) =>
        self.IsOfEtcd ? self.Engine?.Leadership.Leader == self.Engine?.Context.MemberId ? null : true
        : !_peers.TryGetValue(peerId, out var peer) ? null
        : peer.IsOfEtcd ? true
        : ConnectedFor(peerId) is null ? null : false;

    /// <summary>etcd members do not track the releases of other members.</summary>
    public string? EtcdReleaseOf(ulong peerId) =>
        !self.IsOfEtcd && ConnectedFor(peerId) is not null && _peers[peerId] is { IsOfEtcd: true } peer ? peer.EtcdRelease : null;

    /// <summary>etcd members send every entry, whether the peer can read it or not.</summary>
    public bool CanRead(ulong peerId, Entry[] entries)
    {
        // Some runs upgrade from 3.5 straight to 3.7, which etcd does not support. No snapshot can replace an uncommitted entry
        // of 3.5, so the operator has to go back.
        if (world.Links.IsHealed && EtcdReleaseOf(peerId) is { } release && world.Swarm.EtcdRelease.StartsWith("3.5.", StringComparison.Ordinal)
            && !EtcdCompatibility.CanRead(release, Array.FindAll(entries, entry => entry.Index > self.Engine!.Raft.State.Commit)))
        {
            _peers[peerId].IsUpgradeUndone = true;
        }

        return self.IsOfEtcd || IsOfEtcd(peerId) is false || EtcdCompatibility.CanRead(EtcdReleaseOf(peerId), entries);
    }

    public ulong? ClockOf(ulong peerId) =>
        !_peers.TryGetValue(peerId, out var peer) || ConnectedFor(peer) is not { } connected ? null
        : SpeaksAsEtcd(peer) ? 0
        : connected >= ClockReadAfter ? (ulong)peer.Clock.GetElapsedTime(0).TotalMilliseconds
        : null;

    public (long Earliest, long Latest)? TimeOfDayOf(ulong peerId) =>
        ConnectedFor(peerId) >= ClockReadAfter
            && _peers[peerId].Clock.GetUtcNow().ToUnixTimeMilliseconds() is var now
            ? (now, now)
            : null;

    public void Send(Message message)
    {
        if (!_peers.TryGetValue(message.To, out var peer))
        {
            return;
        }

        world.Observers.OnSend(self, message);
        if (message.Body.IsPropose)
        {
            world.Links.ForwardedBytes += MessageSize.Estimate(message);
            if (world.Links.DropsProposals)
            {
                return;
            }
        }

        // Forwarded proposals must arrive at most once, which a TCP connection ensures. Raft tolerates all other
        // duplicates.
        var copies = !world.Links.IsHealed && !message.Body.IsPropose && world.Chance.Permille(world.Swarm.DuplicatePermille) ? 2 : 1;
        for (var i = 0; i < copies; i++)
        {
            var delay = world.Links.MessageDelay(self.Number, peer.Number, message);
            if (delay < 0 && world.Trace.IsKept)
            {
                world.Trace.Log(self.Name, $"loses {Describe(message)} to {peer.Name}");
            }

            if (delay >= 0)
            {
                DeliverParts(peer, message, delay);
                world.Events.After(delay, () => Deliver(peer, message));
            }
            else if (message.Body.IsPropose)
            {
                SendAgain(peer, peer.Process, message, world.Events.Now + ConnectionTimeout);
            }
            else if (world.Chance.Permille(100))
            {
                world.Events.After(VirtualTime.Millisecond, () => process.Run(() => _handler!.Unreachable(message.To)));
            }
        }
    }

    public ISnapshotSender Snapshots => this;

    public async Task<bool> SendAsync(Message installSnapshot, StoreState state, ValueReader values, CancellationToken token)
    {
        world.Observers.Statistics.Snapshots++;
        var done = new TaskCompletionSource<bool>();
        void End(bool isInstalled) => process.Run(() => done.TrySetResult(isInstalled));
        world.Events.After(SnapshotTimeout, () => End(false));
        if (!_peers.TryGetValue(installSnapshot.To, out var peer)
            || world.Links.ConnectionDelay(self.Number, peer.Number) is not (>= 0 and var delay))
        {
            return await done.Task;
        }

        await process.Reads;
        var bytes = new ArrayBufferWriter<byte>();
        var frames = SnapshotEncoder.For(state, peer.Engine is { } engine ? new(engine.Store.State.Revision, engine.ReadPosition().Received) : null);
        try
        {
            await foreach (var piece in frames.PiecesAsync(values, token))
            {
                bytes.Write(piece.Span);
            }
        }
        catch (DamagedValueException) when (self.Disk.Misreads > 0)
        {
            return false;
        }

        // Some transfers are interrupted.
        var arrived = !world.Links.IsHealed && world.Chance.Permille(world.Swarm.LossPermille)
            ? bytes.WrittenMemory[..world.Chance.Below(bytes.WrittenCount)]
            : bytes.WrittenMemory;
        world.Events.After(delay, () => peer.Process?.Run(() => Receive(peer, installSnapshot, arrived, End)));
        return await done.Task;
    }

    /// <summary>TCP retries until the connection breaks or the peer's process ends. Raft must tolerate such delays for
    /// forwarded proposals; for its other messages, a loss is the harder case.</summary>
    private void SendAgain(SimMember peer, SimProcess? receiver, Message message, long until) =>
        world.Events.After(100 * VirtualTime.Millisecond, () =>
        {
            if (peer.Process != receiver || world.Events.Now > until)
            {
                return;
            }

            if (world.Links.MessageDelay(self.Number, peer.Number, message) is >= 0 and var delay)
            {
                world.Events.After(delay, () => Deliver(peer, message));
            }
            else
            {
                SendAgain(peer, receiver, message, until);
            }
        });

    private TimeSpan? ConnectedFor(SimMember peer) => world.Links.ConnectedFor(self.Number, peer.Number) is { } whole
        ? TimeSpan.FromTicks(Math.Min(whole, world.Events.Now - Math.Max(peer.StartedAt, self.StartedAt)))
        : null;

    private async void Receive(SimMember peer, Message message, ReadOnlyMemory<byte> bytes, Action<bool> end)
    {
        if (peer.Engine?.Context.MemberId != message.To || !Greets(peer, message.To))
        {
            return;
        }

        using var frames = new MemoryStream(bytes.ToArray());
        var isInstalled = await peer.Engine.SnapshotExchange.ReceiveAsync(message, frames, CancellationToken.None);
        if (world.Links.ConnectionDelay(peer.Number, self.Number) is >= 0 and var delay)
        {
            world.Events.After(delay, () => end(isInstalled));
        }
    }

    /// <summary>On a thin link, the packets of a large message arrive long before its end.</summary>
    private void DeliverParts(SimMember peer, Message message, long delay)
    {
        var rate = world.Swarm.PeerBytesPerSecond;
        for (var left = rate > 0 ? MessageSize.Estimate(message) - Links.PacketBytes : 0; left > 0; left -= Links.PacketBytes)
        {
            world.Events.After(delay - (left * VirtualTime.Second / rate), () => peer.Process?.Run(() => peer.Handler?.ReceivedPart()));
        }
    }

    private void Deliver(SimMember peer, Message message) => peer.Process?.Run(() =>
    {
        if (peer.Engine is not { } engine || engine.Context.MemberId != message.To)
        {
            return;
        }

        world.Trace.Note(message.Term ^ (message.From << 32) ^ message.To);
        if (world.Trace.IsKept)
        {
            world.Trace.Log(peer.Name, $"gets {Describe(message)}");
        }

        if (!engine.Store.State.RemovedMembers.Contains(message.From))
        {
            if (!Greets(peer, message.To))
            {
                return;
            }

            peer.Network!.PeerSeen(message.From, self);
            if (SpeaksAsEtcd(peer))
            {
                EtcdWire.Deliver(message, self, peer);
            }
            else
            {
                peer.Handler!.Received(Recoded(message));
            }
        }
        else if (!world.Links.IsCut(peer.Number, self.Number))
        {
            world.Events.After(VirtualTime.Millisecond, () => process.Run(() => _handler!.RemovalConfirmed(message.To)));
        }
    });

    /// <summary>Informs a process, once, whether this member knows it as started. Returns false if the process accepts
    /// no messages from this member.</summary>
    private bool Greets(SimMember peer, ulong peerId) =>
        _greeted.Contains(peer.Process!) || ((!_started.Contains(peerId) || peer.Handler!.ConfirmStarted()) && _greeted.Add(peer.Process!));

    private bool SpeaksAsEtcd(SimMember peer) => self.IsOfEtcd || peer.IsOfEtcd;

    /// <summary>Encodes and decodes the message.</summary>
    private static Message Recoded(Message message)
    {
        var bytes = new FieldWriter(64);
        MessageCodec.Encode(message, bytes);
        return MessageCodec.TryDecode(bytes.Detach(), out var decoded)
            ? decoded
            : throw new Violation("codec", $"{Describe(message)} changes when encoded and decoded");
    }

    private static string Describe(Message message) => Kv.Core.Raft.Describe.Message(message);
}
