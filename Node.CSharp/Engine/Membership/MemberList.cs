using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;
using Kv.Node.Recording;

namespace Kv.Node.Engine.Membership;

/// <summary>Tracks the cluster's members: updates the network's peers and handles the removal of this member.</summary>
internal sealed class MemberList(NodeContext node, IEnumerable<Entry> recovered, IPeerNetwork network)
{
    /// <summary>Members that have started, according to the recovered log. Its entries may not be applied until after an
    /// election, in which a member that has lost its data must not vote.</summary>
    private readonly HashSet<ulong> _started =
    [
        .. recovered.Where(entry => entry.Kind == EntryKind.Normal).Select(entry => CommandCodec.PublishedMember(entry.Data)),
    ];

    private readonly TaskCompletionSource _removed = Promise.New();
    private IReadOnlyList<Member> _known = [];

    /// <summary>Completes when this member has been removed and another member has confirmed it. This member can then
    /// stop.</summary>
    public Task Removed => _removed.Task;

    /// <summary>Called when a state is published.</summary>
    public void Update(StoreState state)
    {
        if (ReferenceEquals(state.Members, _known))
        {
            return;
        }

        _known = state.Members;
        node.Recorder?.Note(
            NoteKind.Members, string.Join('\n', state.Members.Select(m => m.Name)), [.. state.Members.Select(m => m.Id)]);
        network.SetPeers([.. state.Members.Where(m => m.Id != node.MemberId).Select(AddressOf)]);
        NotifyRemoved(state);
        if (!MatchesConfiguration(state))
        {
            node.Logger.MembersDiffer(state.AppliedIndex);
        }
    }

    /// <summary>After its removal, this member reports the commit to the others until one of them has persisted it and
    /// rejects the connection. This member may be the only one that knows of the commit, and a commit index can be lost in a
    /// crash. In a cluster of two, the remaining member would then wait forever for the vote of the removed one.</summary>
    public void NotifyRemoved(StoreState state)
    {
        if (_removed.Task.IsCompleted || !state.RemovedMembers.Contains(node.MemberId))
        {
            return;
        }

        foreach (var member in state.Members)
        {
            network.Send(new Message(
                node.MemberId, member.Id, term: 0, MessageBody.NewCommitKnown(state.AppliedIndex, state.AppliedTerm)));
        }
    }

    /// <summary>Called when another member has confirmed the removal of this one.</summary>
    public void ConfirmRemoved() => _removed.TrySetResult();

    private PeerAddress AddressOf(Member member)
    {
        var address = PeerAddress.Of(member);
        return address with { IsStarted = address.IsStarted || _started.Contains(member.Id) };
    }

    /// <summary>True if the store's members match Raft's configuration, or there is no configuration yet.</summary>
    private static bool MatchesConfiguration(StoreState state)
    {
        var configuration = state.Configuration;
        return configuration.Voters.Length == 0
            || (configuration.Voters.AsSpan().SequenceEqual(IdsOf(state, learners: false))
                && configuration.Learners.AsSpan().SequenceEqual(IdsOf(state, learners: true)));
    }

    private static ulong[] IdsOf(StoreState state, bool learners) =>
        [.. state.Members.Where(member => member.IsLearner == learners).Select(member => member.Id)];
}
