using Kv.Node.Diagnostics;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine;

/// <summary>Gets the values that are damaged on this member from the others, and gives them those that they have lost.</summary>
internal sealed class ValueRepair(NodeContext node, ReplicatedStore store, PeerCalls calls)
{
    /// <summary>Returns a damaged value from another member; null if none has it. Blocks until a member responds.</summary>
    public byte[]? Find(DamagedValue damaged)
    {
        foreach (var member in store.State.Members.Where(member => member.Id != node.MemberId))
        {
            var value = calls.AskAsync(
                member, (peers, address, token) => peers.ValueAsync(address, damaged.Revision, damaged.SubRevision, token), node.Stopping)
                .GetAwaiter().GetResult();
            if (value is not null && damaged.Matches(value))
            {
                node.Logger.ValueRestored(damaged.Revision, damaged.File, damaged.Offset, member.Name);
                return value;
            }
        }

        return null;
    }

    /// <summary>Reads the value of a row for another member. Returns null if this member does not have it, or only a damaged copy.</summary>
    public byte[]? Read(long revision, long subRevision)
    {
        if (store.State.FindRow(revision, subRevision) is not { } row)
        {
            return null;
        }

        if (row.Place is not { } place)
        {
            return row.Value.ToArray();
        }

        var value = new byte[row.ValueLength];
        return place.File.TryRead(place.Offset, place.Crc, value, waits: true) ? value : null;
    }
}
