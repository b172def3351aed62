using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Quotas;

/// <summary>The latest limits and disk space of each member. Members request them from each other: older
/// releases could not apply a log entry for this.</summary>
internal sealed class MemberCapacities(
    NodeContext node, ReplicatedStore store, IPeerNetwork network, PeerCalls calls)
{
    /// <summary>A report is also outdated once the store has grown by this fraction of its spare
    /// space.</summary>
    private const int SpareFraction = 8;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<ulong, (StoreCapacity Capacity, long AtSize)> _capacities = new();
    private readonly Dictionary<ulong, (long At, long Size, Task Done)> _requests = [];

    public VoterCapacity Own =>
        new(node.Options.Name, store.Capacity, store.State.SizeBytes, IsConnected: true) { IsSelf = true };

    /// <summary>Returns a member's last report, also while it is down.</summary>
    public VoterCapacity Of(Member member)
    {
        var (capacity, atSize) = _capacities.GetValueOrDefault(member.Id);
        return member.Id == node.MemberId ? Own : new(member.Name, capacity, atSize, IsConnected(member.Id));
    }

    public bool IsConnected(ulong member) => network.ConnectedFor(member) is not null;

    /// <summary>Requests the reports that are outdated. Called several times per second.</summary>
    public void Refresh()
    {
        var state = store.State;
        var size = state.SizeBytes;
        foreach (var member in node.Policy.For(state).EnforcesQuota ? state.Members : [])
        {
            if (member.Id != node.MemberId && IsConnected(member.Id) && IsOutdated(member, size))
            {
                var request = node.RunInBackground(() => RequestAsync(member, size));
                _requests[member.Id] = (node.Clock.GetTimestamp(), size, request);
            }
        }
    }

    private bool IsOutdated(Member member, long size)
    {
        if (!_requests.TryGetValue(member.Id, out var last))
        {
            return true;
        }

        var hasChanged = Math.Abs(size - last.Size) * SpareFraction > Of(member).Capacity?.Spare;
        return last.Done.IsCompleted && (hasChanged || node.Clock.GetElapsedTime(last.At) >= RequestInterval);
    }

    private async Task RequestAsync(Member member, long size)
    {
        var reply = await calls.AskAsync(member, PeerCatalog.Capacity, NoQuery.Value, node.Stopping);
        if (reply.Value is { } capacity)
        {
            _capacities[member.Id] = (capacity, size);
        }
        else if (Of(member).Capacity is { } old)
        {
            // Its settings still hold, but writes must not wait for news about its disk.
            _capacities[member.Id] = (old with { Spare = null }, size);
        }
    }
}
