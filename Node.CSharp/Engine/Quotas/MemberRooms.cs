using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Quotas;

/// <summary>The latest limits and disk space of each member. Members request them from each other: older
/// releases could not apply a log entry for this.</summary>
internal sealed class MemberRooms(
    NodeContext node, ReplicatedStore store, IPeerNetwork network, PeerCalls calls)
{
    /// <summary>A report is also outdated once the store has grown by this fraction of its spare
    /// space.</summary>
    private const int SpareFraction = 8;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<ulong, (StoreRoom Room, long AtSize)> _rooms = new();
    private readonly Dictionary<ulong, (long At, long Size, Task Done)> _requests = [];

    public VoterRoom Own =>
        new(node.Options.Name, store.Room, store.State.SizeBytes, IsConnected: true) { IsSelf = true };

    /// <summary>Returns a member's last report, also while it is down.</summary>
    public VoterRoom Of(Member member)
    {
        var (room, atSize) = _rooms.GetValueOrDefault(member.Id);
        return member.Id == node.MemberId ? Own : new(member.Name, room, atSize, IsConnected(member.Id));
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

        var hasChanged = Math.Abs(size - last.Size) * SpareFraction > Of(member).Room?.Spare;
        return last.Done.IsCompleted && (hasChanged || node.Clock.GetElapsedTime(last.At) >= RequestInterval);
    }

    private async Task RequestAsync(Member member, long size)
    {
        var reply = await calls.AskAsync(member, PeerCatalog.Room, NoQuery.Value, node.Stopping);
        if (reply.Value is { } room)
        {
            _rooms[member.Id] = (room, size);
        }
        else if (Of(member).Room is { } old)
        {
            // Its settings still hold, but writes must not wait for news about its disk.
            _rooms[member.Id] = (old with { Spare = null }, size);
        }
    }
}
