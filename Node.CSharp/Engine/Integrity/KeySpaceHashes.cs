using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Integrity;

/// <summary>A hash and the history it covers, in JSON with etcd's field names.</summary>
/// <param name="Hash">etcd's hash of the rows.</param>
/// <param name="CompactRevision">The compact revision at which the history begins; -1 if it was never compacted.</param>
/// <param name="Revision">The revision at which the history ends; 0 if an older etcd release does not report it.</param>
internal sealed record KeySpaceHash(uint Hash, long CompactRevision, long Revision = 0);

internal sealed class KeySpaceHashes(ReplicatedStore store, CompactionHashes compactions)
{
    /// <summary>Returns the hash at a revision; 0 means the current one. For a recently compacted revision it returns
    /// the hash of the history that the compaction removed, as in etcd.</summary>
    /// <exception cref="EtcdException">The revision is compacted or in the future.</exception>
    public async ValueTask<KeySpaceHash> AtAsync(long revision, CancellationToken token)
    {
        if (revision > 0 && await compactions.FindAsync(revision, token) is var (kept, before))
        {
            return new KeySpaceHash(kept, before, revision);
        }

        var (error, hash, compactRevision, hashRevision) = store.State.HashKv(revision);
        StoreErrors.ThrowIfAny(error);
        return new KeySpaceHash(hash, compactRevision, hashRevision);
    }
}
