using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Requests;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Gets the values that are damaged on this member from the others, and gives them those that they have lost.</summary>
internal sealed class ValueRepair(NodeContext node, Applier applier, IPeerQuestions peers)
{
    /// <summary>The member that returned the last value, which gets the next request first.</summary>
    private ulong _source;

    /// <summary>Returns a damaged value from another member; null if none has it. Blocks until then. A member that is down may take
    /// seconds to time out, so the next one gets the request after a heartbeat interval.</summary>
    public byte[]? Find(DamagedValue damaged)
    {
        var left = new Queue<Member>(applier.State.Members.Where(member => member.Id != node.MemberId).OrderBy(member => member.Id != _source));
        var pending = new List<(Member Member, Task<PeerReply<byte[]>> Response)>();
        while (left.Count + pending.Count > 0)
        {
            if (left.TryDequeue(out var next))
            {
                pending.Add((next, peers.AskAsync(PeerAddress.Of(next), PeerCatalog.Value, new(damaged.Revision, damaged.SubRevision), node.Stopping)));
            }

            var done = Task.WaitAny([.. pending.Select(request => request.Response)], node.Options.HeartbeatInterval);
            if (done < 0)
            {
                continue;
            }

            var (member, response) = pending[done];
            pending.RemoveAt(done);
            if (response.GetAwaiter().GetResult().Value is { } value && damaged.Matches(value))
            {
                _source = member.Id;
                node.Logger.ValueRestored(damaged.Revision, damaged.File, damaged.Offset, member.Name);
                return value;
            }
        }

        return null;
    }

    /// <summary>Reads the value of a row for another member. Returns null if this member does not have it, or only a damaged copy.</summary>
    public byte[]? Read(long revision, long subRevision)
    {
        if (applier.State.FindRow(revision, subRevision) is not { } row)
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
