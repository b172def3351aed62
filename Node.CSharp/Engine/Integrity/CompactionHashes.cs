using Kv.Core.Apply;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Engine.Integrity;

/// <summary>Caches the hashes of recent compactions. Like etcd, HashKV for a recently compacted revision returns the
/// hash of the history that the compaction removed. The hash is computed in the background from the state before the
/// compaction, and is lost on restart.</summary>
internal sealed class CompactionHashes(IThreads threads, Action<Exception> onFault)
{
    /// <summary>Number of hashes kept, as in etcd.</summary>
    private const int KeptMax = 10;

    private readonly Lock _lock = new();
    private readonly List<Compaction> _compactions = [];
    private bool _isRunning;

    /// <summary>Called by the applier for each batch.</summary>
    public void OnApplying(AppliedBatch batch)
    {
        var (before, revision) = (batch.Before, batch.After.CompactRevision);
        if (revision == before.CompactRevision)
        {
            return;
        }

        lock (_lock)
        {
            _compactions.RemoveAll(known => known.Revision == revision);
            _compactions.Add(new Compaction(revision, before));
            if (_compactions.Count > KeptMax)
            {
                _compactions[0].Forget();
                _compactions.RemoveAt(0);
            }

            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        _ = threads.Run(Run);
    }

    /// <summary>Returns the hash for a compacted revision and the previous compact revision (-1 if none).</summary>
    /// <returns>Null if no compaction happened at that revision or its hash is no longer cached.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled before the hash was computed.</exception>
    public async ValueTask<(uint Hash, long CompactRevision)?> FindAsync(long revision, CancellationToken token)
    {
        Compaction? compaction;
        lock (_lock)
        {
            compaction = _compactions.Find(known => known.Revision == revision);
        }

        return compaction is null ? null : await compaction.Hash.WaitAsync(token);
    }

    private void Run()
    {
        try
        {
            while (Next() is { } compaction)
            {
                compaction.Compute();
            }
        }
        catch (Exception fault)
        {
            onFault(fault);
        }
    }

    private Compaction? Next()
    {
        lock (_lock)
        {
            var next = _compactions.Find(known => !known.Hash.IsCompleted);
            _isRunning = next is not null;
            return next;
        }
    }

    private sealed class Compaction(long revision, StoreState before)
    {
        private readonly TaskCompletionSource<(uint, long)?> _hash = Promise.New<(uint, long)?>();
        private StoreState? _before = before;

        public long Revision { get; } = revision;

        public Task<(uint Hash, long CompactRevision)?> Hash => _hash.Task;

        public void Compute()
        {
            if (Interlocked.Exchange(ref _before, null) is { } state)
            {
                var (hash, compacted) = state.CompactionHash(Revision);
                _hash.TrySetResult((hash, compacted));
            }
        }

        /// <summary>Cancels the computation if it has not started.</summary>
        public void Forget()
        {
            if (Interlocked.Exchange(ref _before, null) is not null)
            {
                _hash.TrySetResult(null);
            }
        }
    }
}
