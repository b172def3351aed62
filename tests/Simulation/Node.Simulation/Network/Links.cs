using Kv.Core.Raft;
using Kv.Node.Peers;
using Kv.Simulation.Time;

namespace Kv.Simulation.Network;

/// <summary>The links between the members, and to the single location of all clients. Each direction has its own
/// faults.</summary>
internal sealed class Links(SwarmOptions swarm, EventQueue events, Chance chance)
{
    /// <summary>The number of the clients' location; members start at 1.</summary>
    public const int Clients = 0;

    public const int PacketBytes = 1_400;

    private readonly Dictionary<(int From, int To), Link> _links = [];

    /// <summary>True after all faults have ended.</summary>
    public bool IsHealed { get; private set; }

    /// <summary>The member whose messages are lost if they exceed a packet; 0 for none.</summary>
    public int LosesLargeFrom { get; set; }

    /// <summary>Forwarded proposals vanish without any report, as at a leader with a slow disk.</summary>
    public bool DropsProposals { get; set; }

    /// <summary>The speed of forwarded proposals; 0 for that of all other messages.</summary>
    public long ProposalBytesPerSecond { get; set; }

    /// <summary>The size of all proposals that were forwarded, including the dropped ones.</summary>
    public long ForwardedBytes { get; set; }

    public bool IsCut(int from, int to) => Get(from, to).IsCut;

    /// <summary>Cuts or restores one direction.</summary>
    public void SetCut(int from, int to, bool isCut)
    {
        var link = Get(from, to);
        link.IsCut = isCut;
        link.MendedAt = events.Now;
    }

    /// <summary>Slows one direction until a time.</summary>
    public void Slow(int from, int to, long until) => Get(from, to).SlowUntil = until;

    public void Heal()
    {
        (IsHealed, LosesLargeFrom) = (true, 0);
        foreach (var link in _links.Values)
        {
            if (link.IsCut)
            {
                link.MendedAt = events.Now;
            }

            (link.IsCut, link.SlowUntil) = (false, 0);
        }
    }

    /// <summary>How long both directions have been up; null if one is cut.</summary>
    public long? ConnectedFor(int one, int other)
    {
        var (there, back) = (Get(one, other), Get(other, one));
        return there.IsCut || back.IsCut ? null : events.Now - Math.Max(there.MendedAt, back.MendedAt);
    }

    /// <summary>The constant part of the delay between two members.</summary>
    public long Distance(int from, int to) =>
        swarm.PeerDelay + (from == swarm.FarMember || to == swarm.FarMember ? swarm.FarDelay : 0);

    /// <summary>The delay of a message; -1 if it is lost.</summary>
    public long MessageDelay(int from, int to, Message message)
    {
        var link = Get(from, to);
        if (link.IsCut || (from == LosesLargeFrom && MessageSize.Estimate(message) > PacketBytes) || (!IsHealed && chance.Permille(swarm.LossPermille)))
        {
            return -1;
        }

        var delay = Distance(from, to) + chance.Between(0, swarm.NetworkDelayMax);
        if (events.Now < link.SlowUntil)
        {
            delay += swarm.SlowLinkDelay;
        }

        if (!IsHealed && chance.Permille(swarm.ReorderPermille))
        {
            return delay + chance.Between(0, swarm.ReorderMax);
        }

        // Each of the two connections preserves the order.
        ref var arrives = ref link.Arrives[message.IsBulk ? 0 : 1];
        var isSlowed = message.Body.IsPropose && ProposalBytesPerSecond > 0;
        var rate = isSlowed ? ProposalBytesPerSecond : swarm.PeerBytesPerSecond;
        var transfer = rate == 0 ? 0 : MessageSize.Estimate(message) * VirtualTime.Second / rate;
        arrives = Math.Max(arrives, events.Now + delay) + transfer;
        return arrives - events.Now;
    }

    /// <summary>The delay of one direction over TCP, which loses nothing while the link is up; -1 if the link is
    /// cut.</summary>
    public long ConnectionDelay(int from, int to)
    {
        var link = Get(from, to);
        return link.IsCut ? -1
            : chance.Between(0, swarm.NetworkDelayMax) + (events.Now < link.SlowUntil ? swarm.SlowLinkDelay : 0)
                + (from == Clients || to == Clients ? 0 : Distance(from, to));
    }

    private Link Get(int from, int to)
    {
        if (!_links.TryGetValue((from, to), out var link))
        {
            _links[(from, to)] = link = new Link();
        }

        return link;
    }

    private sealed class Link
    {
        public bool IsCut { get; set; }

        public long SlowUntil { get; set; }

        public long[] Arrives { get; } = new long[2];

        public long MendedAt { get; set; }
    }
}
