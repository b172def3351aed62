using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Integrity;

/// <summary>A hash and the history it covers, in JSON with etcd's field names.</summary>
/// <param name="Hash">etcd's hash of the rows.</param>
/// <param name="CompactRevision">The compact revision at which the history begins; -1 if it was never compacted.</param>
/// <param name="Revision">The revision at which the history ends; 0 if an older etcd release does not report it.</param>
/// <param name="IsOfCompaction">Whether a compaction at that revision computed it; null from etcd.</param>
internal sealed record KeySpaceHash(uint Hash, long CompactRevision, long Revision = 0, bool? IsOfCompaction = null)
{
    /// <summary>True if both hashes cover the same rows. As in etcd, a compaction may hash other rows than a request before it.</summary>
    public bool IsComparable(KeySpaceHash other) =>
        (Revision, CompactRevision) == (other.Revision, other.CompactRevision)
        && (Hash == other.Hash || other.IsOfCompaction is null || IsOfCompaction == other.IsOfCompaction);
}

internal sealed class KeySpaceHashes(ReplicatedStore store, CompactionHashes compactions)
{
    /// <summary>Returns the hash at a revision; 0 means the current one. For a recently compacted revision it returns
    /// the hash of the history that the compaction removed, as in etcd.</summary>
    /// <exception cref="EtcdException">The revision is compacted or in the future.</exception>
    public async ValueTask<KeySpaceHash> AtAsync(long revision, CancellationToken token)
    {
        if (revision > 0 && await compactions.FindAsync(revision, token) is var (kept, before))
        {
            return new KeySpaceHash(kept, before, revision, IsOfCompaction: true);
        }

        var (error, hash, compactRevision, hashRevision) = store.State.HashKv(revision);
        StoreErrors.ThrowIfAny(error);
        return new KeySpaceHash(hash, compactRevision, hashRevision, IsOfCompaction: false);
    }
}
