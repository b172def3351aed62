using Differential.Generate;
using Differential.Model;
using Differential.Play;
using Etcdserverpb;
using Google.Protobuf;

namespace Differential.Log;

/// <summary>Plays steps to one server, and records the values that later steps refer to.</summary>
internal sealed class StepPlayer(Side side)
{
    private long _revision = 1;
    private long _compacted;

    /// <returns>The response; null for a step that writes nothing to the log, which is skipped.</returns>
    public async Task<Answer?> PlayAsync(Step step)
    {
        switch (step)
        {
            case Call call:
                var request = Symbols.Resolve(call.Request, new Meaning(_revision, _compacted, side.OwnLease));
                if (request is CompactionRequest compaction)
                {
                    // Otherwise, etcd temporarily returns hashes that include removed data, and for revision 0 permanently.
                    compaction.Physical = true;
                    compaction.Revision = compaction.Revision == 0 ? -1 : compaction.Revision;
                }

                var answer = await side.CallAsync(call.Rpc, request, call.Caller);
                Learn(request, answer.Message);
                return answer;
            case BriefLease lease:
                await side.CallAsync(Rpc.LeaseGrant, new LeaseGrantRequest { ID = BriefLease.Id, TTL = lease.Ttl }, Users.Root);
                return await side.CallAsync(Rpc.LeaseRevoke, new LeaseRevokeRequest { ID = BriefLease.Id }, Users.Root);
            default:
                return null;
        }
    }

    private void Learn(IMessage request, IMessage? response)
    {
        if (response is null)
        {
            return;
        }

        _revision = Messages.All<ResponseHeader>(response).Select(header => header.Revision).Append(_revision).Max();
        _compacted = request is CompactionRequest compaction ? compaction.Revision : _compacted;
        side.OwnLease = response is LeaseGrantResponse lease ? lease.ID : side.OwnLease;
    }
}
