using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Quotas;

/// <summary>The latest limits and disk space of each voter. Members request them from each other: older releases could not apply a log
/// entry for this.</summary>
internal sealed class VoterRooms(NodeContext node, ReplicatedStore store, IPeerNetwork network, PeerCalls calls)
{
    /// <summary>A report is also outdated once puts have added this fraction of its spare space. They are written several times.</summary>
    private const int SpareFraction = 8;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<ulong, StoreRoom> _rooms = new();
    private readonly Dictionary<ulong, (long At, long PutBytes, Task Done)> _requests = [];

    /// <summary>Returns a voter's last report, also while it is down; null if there is none.</summary>
    public StoreRoom? Of(Member voter) => voter.Id == node.MemberId ? store.Room : _rooms.GetValueOrDefault(voter.Id);

    public bool IsConnected(Member voter) => voter.Id == node.MemberId || network.ConnectedFor(voter.Id) is not null;

    /// <summary>Requests the reports that are outdated. Called several times per second.</summary>
    public void Refresh()
    {
        var state = store.State;
        foreach (var member in node.Policy.For(state).EnforcesQuota ? state.Members : [])
        {
            if (member.Id != node.MemberId && !member.IsLearner && IsConnected(member) && IsOutdated(member, state))
            {
                _requests[member.Id] = (node.Clock.GetTimestamp(), state.PutBytes, node.RunInBackground(() => RequestAsync(member)));
            }
        }
    }

    private bool IsOutdated(Member voter, StoreState state) =>
        !_requests.TryGetValue(voter.Id, out var last)
        || (last.Done.IsCompleted
            && (node.Clock.GetElapsedTime(last.At) >= RequestInterval || (state.PutBytes - last.PutBytes) * SpareFraction > Of(voter)?.Spare));

    private async Task RequestAsync(Member voter)
    {
        if ((await calls.AskAsync(voter, PeerCatalog.Room, NoQuery.Value, node.Stopping)).Value is { } room)
        {
            _rooms[voter.Id] = room;
        }
    }
}
