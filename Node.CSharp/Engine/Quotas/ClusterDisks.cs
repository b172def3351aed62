using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;

namespace Kv.Node.Engine.Quotas;

/// <summary>Stops writes that add data while a majority still has its <see cref="DiskReserve"/>, which it needs to commit a deletion.
/// Full disks of a minority stop nothing, like any other failure of a minority.</summary>
internal sealed class ClusterDisks(NodeContext node, ReplicatedStore store, StoreQuota quota, VoterRooms rooms)
{
    private long _shortSince;

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        var voters = store.State.Members.Where(member => !member.IsLearner).ToList();
        var disks = voters.Where(rooms.IsConnected).Select(voter => (voter.Name, rooms.Of(voter)?.Spare))
            .OrderByDescending(disk => disk.Spare ?? long.MaxValue).ToList();
        // A single voter has only its own reserve.
        var ofMajority = voters.Count > 1 ? disks.ElementAtOrDefault(voters.Count / 2).Spare : null;
        var (before, isShort) = (quota.Disks, ofMajority < 0);
        _shortSince = before.IsShort ? _shortSince : node.Clock.GetTimestamp();
        var isFull = isShort && node.Clock.GetElapsedTime(_shortSince) >= DiskReserve.Patience;
        quota.Disks = new(new[] { ofMajority, store.Room.Spare }.Min(), isShort, isFull);
        if (isFull && !before.IsFull)
        {
            node.Logger.DisksOfMajorityFull(string.Join(", ", disks.Where(disk => disk.Spare < 0).Select(disk => disk.Name)));
        }
    }
}
