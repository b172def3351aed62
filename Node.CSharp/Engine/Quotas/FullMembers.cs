using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Quotas;

/// <summary>Lets members with a full disk recover by themselves. The compaction that would free their space
/// comes after entries that do not fit. So they stop taking entries while they still have room for a
/// snapshot, unless the cluster needs them, and the leader sends one once the store has shrunk.</summary>
internal sealed class FullMembers(
    NodeContext node, ReplicationSubsystem replication, MemberCapacities capacities,
    SnapshotSubsystem snapshots)
    : ISnapshotSpace
{
    /// <summary>The time between attempts, because even a smaller store may not fit.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly BackgroundTask _catchingUp = new(node.OnFault);

    /// <summary>True if this member takes no entry at present.</summary>
    public bool IsPaused => replication.Store.DeclinesEntries && !snapshots.Keeper.AwaitsEntry(State);

    public bool IsHopeless =>
        replication.Store.DeclinesEntries
        && State.Members.FirstOrDefault(member => member.Id == replication.Leadership.Leader) is { } leader
        && capacities.Of(leader).Capacity?.Size >= State.SizeBytes;

    private StoreState State => replication.Store.State;

    private bool IsNeeded => replication.Quota.IsNeeded;

    public bool Fits(StoreState received, long fileBytes) =>
        IsNeeded || received.SizeBytes < State.SizeBytes || snapshots.Reserve.HasSpaceFor(fileBytes);

    public void NoteMissed() => replication.Quota.HasMissedEntries = true;

    /// <summary>Cuts an append to the entries that fit. To the leader, the others are lost.</summary>
    /// <returns>Null if none does.</returns>
    public Message? Admit(Message message)
    {
        if (message.Body is not MessageBody.Append { Entries.Length: > 0 } append || IsNeeded)
        {
            return message;
        }

        // A snapshot that waits for one entry must not let in all that arrive before it is applied.
        var left = snapshots.Reserve.EntryBytesLeft;
        if (IsPaused || (left < 0 && snapshots.Reserve.HasNewEntries))
        {
            return null;
        }

        var (entries, count, bytes) = (append.Entries, 0, 0L);
        do
        {
            bytes += entries[count++].Data.Length;
        }
        while (bytes <= left && count < entries.Length);

        snapshots.Reserve.Expect(bytes);
        if (count == entries.Length)
        {
            return message;
        }

        var part = MessageBody.NewAppend(
            append.PreviousIndex, append.PreviousTerm, entries[..count], append.Commit);
        return new Message(message.From, message.To, message.Term, part);
    }

    /// <summary>A disk near its reserve has room for a few entries now and then. So a member that has
    /// declined entries counts as behind until it has caught up. Called several times per second.</summary>
    public void CheckProgress()
    {
        if (snapshots.Reserve.IsExhausted)
        {
            NoteMissed();
        }
        else if (replication.Quota.HasMissedEntries)
        {
            _catchingUp.Start(CatchUpAsync);
        }
    }

    /// <summary>Called once per <see cref="Interval"/>.</summary>
    public void SendSnapshots()
    {
        var (state, raft) = (State, replication.Raft.State.Status);
        if (raft.Role != Role.Leader || state.AppliedTerm != raft.Term)
        {
            return;
        }

        foreach (var member in state.Members.Where(member => member.Id != node.MemberId))
        {
            if (capacities.Of(member) is { IsConnected: true, Capacity: { IsSpent: true } capacity }
                && state.SizeBytes < capacity.Size)
            {
                snapshots.Exchange.SendInstead(member.Id, raft.Term, state);
            }
        }
    }

    private async Task CatchUpAsync()
    {
        try
        {
            await replication.Store.WhenCurrentAsync();
            replication.Quota.HasMissedEntries = false;
        }
        catch (EtcdException)
        {
            // The member is still behind, or has no leader. The next check tries again.
        }
    }
}
