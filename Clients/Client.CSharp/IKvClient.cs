namespace Kv.Client;

/// <summary>The calls of a <see cref="KvClient"/>, for code whose unit tests substitute it. <see cref="KvFakes"/> creates their
/// results.</summary>
public interface IKvClient
{
    /// <summary>Checks that the client can log in, and that a majority of the members responds. It needs no permissions.</summary>
    /// <exception cref="KvException">The check failed.</exception>
    Task PingAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads a key, and returns null if it does not exist.</summary>
    Task<KvEntry?> GetAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Reads the keys with a prefix in order, page by page, all at one revision.</summary>
    /// <exception cref="KvHistoryLostException">That revision was compacted before the last page.</exception>
    IAsyncEnumerable<KvEntry> ListAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Reads the keys with a prefix into memory, with the revision after which a watch can continue.</summary>
    Task<KvSnapshot> GetAllAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Reads a key as it was at a revision, and returns null if it did not exist then.</summary>
    /// <exception cref="KvHistoryLostException">The revision was compacted.</exception>
    Task<KvEntry?> GetAtRevisionAsync(
        string key, long revision, CancellationToken cancellationToken = default);

    /// <summary>Reads the keys with a prefix as they were at a revision.</summary>
    /// <exception cref="KvHistoryLostException">The revision was compacted.</exception>
    Task<KvSnapshot> GetAllAtRevisionAsync(
        string prefix, long revision, CancellationToken cancellationToken = default);

    /// <summary>Returns the stored writes and deletions of a key, oldest first. Of compacted history, only
    /// the key's state at the compaction remains.</summary>
    /// <exception cref="KvHistoryLostException">A compaction or restore interrupted the read.</exception>
    IAsyncEnumerable<KvChange> GetHistoryAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Writes a key, detaches it from any lease, and returns the revision of the write.</summary>
    Task<long> PutAsync(string key, KvValue value, CancellationToken cancellationToken = default);

    /// <summary>Writes a key that ends with a lease, and returns the revision of the write.</summary>
    Task<long> PutAsync(string key, KvValue value, KvLease? lease, CancellationToken cancellationToken = default);

    /// <summary>Writes a key that expires after a time, even if this program ends, and returns the revision of the write. The time is
    /// rounded up to whole seconds, and a new leader may extend it.</summary>
    /// <remarks>A repeated call with the same time first renews the key's lease, so even a failed one may
    /// postpone the expiry.</remarks>
    Task<long> PutAsync(string key, KvValue value, TimeSpan timeToLive, CancellationToken cancellationToken = default);

    /// <summary>Writes a key unless it exists, and returns whether it was written.</summary>
    Task<bool> TryCreateAsync(string key, KvValue value, CancellationToken cancellationToken = default);

    /// <summary>Writes a key that expires after a time, unless it exists, and returns whether it was written.</summary>
    Task<bool> TryCreateAsync(string key, KvValue value, TimeSpan timeToLive, CancellationToken cancellationToken = default);

    /// <summary>Writes a key if it still has this <see cref="KvEntry.ModRevision"/>, and returns whether it
    /// was written. The key keeps its lease, and so its expiry.</summary>
    Task<bool> TryUpdateAsync(string key, KvValue value, long modRevision, CancellationToken cancellationToken = default);

    /// <summary>Deletes a key, and returns whether it existed.</summary>
    Task<bool> DeleteAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Deletes all keys with a prefix atomically, and returns their number. The prefix must not be
    /// empty. Claims on locks and the records of tasks stay.</summary>
    Task<long> DeletePrefixAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Reads the current version of a secret, and returns null if the key does not exist. The
    /// cluster audits the read.</summary>
    /// <exception cref="KvException">The key is not a secret.</exception>
    Task<KvSecret?> GetSecretAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Describes the secrets with a prefix, and reads none of their values.</summary>
    Task<IReadOnlyList<KvSecretInfo>> ListSecretsAsync(
        string prefix, CancellationToken cancellationToken = default);

    /// <summary>Creates or rotates a secret of up to 512 KiB, detaches it from any lease, and returns the
    /// revision of the write. For a lease, a condition or a comment, use a transaction.</summary>
    Task<long> PutSecretAsync(string key, string text, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="PutSecretAsync(string, string, CancellationToken)"/>
    Task<long> PutSecretAsync(string key, byte[] bytes, CancellationToken cancellationToken = default);

    /// <summary>Destroys the earlier versions of a secret, so that no undo or restore of keys brings them
    /// back, and returns their number. The current version stays.</summary>
    Task<long> ClearSecretAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Lists the changes of the keys with a prefix, newest first. The revisions of one command
    /// are one change. It needs Kv.</summary>
    IAsyncEnumerable<KvChangeSet> GetChangesAsync(
        string prefix, CancellationToken cancellationToken = default);

    /// <summary>Makes these the only keys with a prefix, in one revision, and returns the changes. The names
    /// do not include the prefix. The written keys are permanent, and other expiring keys stay.</summary>
    Task<IReadOnlyList<KvChange>> SyncPrefixAsync(
        string prefix, IReadOnlyDictionary<string, KvValue> values, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Copies the keys with a prefix, in one revision, and returns the changes.</summary>
    Task<IReadOnlyList<KvChange>> CopyPrefixAsync(
        string source, string destination, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Moves the keys with a prefix, in one revision, and returns the changes.</summary>
    Task<IReadOnlyList<KvChange>> RenamePrefixAsync(
        string source, string destination, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Brings the keys with a prefix back to an earlier revision, as one new revision, and returns
    /// the changes.</summary>
    Task<IReadOnlyList<KvChange>> RestorePrefixAsync(
        string prefix, long revision, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Reverts a whole change as one new revision, and returns the changes. It throws
    /// <see cref="KvConflictException"/> unless its keys have the values that the change left.</summary>
    Task<IReadOnlyList<KvChange>> UndoAsync(
        KvChangeSet change, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Starts to build a transaction.</summary>
    KvTransaction Transaction();

    /// <summary>Returns the changes to the keys with a prefix, one batch per revision. Once started, the watch outlasts any outage
    /// without missing or repeating a change.</summary>
    /// <param name="fromRevision">The first revision; 0 starts when the enumeration has reached a member.</param>
    /// <exception cref="KvHistoryLostException">The next revision was compacted, or the cluster was restored.</exception>
    IAsyncEnumerable<KvChangeBatch> WatchAsync(string prefix, long fromRevision = 0, CancellationToken cancellationToken = default);

    /// <summary>Like <see cref="WatchAsync"/>, but for exactly one key.</summary>
    IAsyncEnumerable<KvChangeBatch> WatchKeyAsync(string key, long fromRevision = 0, CancellationToken cancellationToken = default);

    /// <summary>Loads the keys with a prefix, and keeps them up to date until the view is disposed.</summary>
    Task<KvView> OpenViewAsync(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Grants a lease that renews itself. The time is rounded up to whole seconds.</summary>
    Task<KvLease> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default);

    /// <summary>Waits for a lock. Callers get it in order of arrival, and it is not reentrant.</summary>
    Task<KvLock> LockAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Waits for a lock, and tells other clients who needs it and why.</summary>
    Task<KvLock> LockAsync(string name, KvLockHolder holder, CancellationToken cancellationToken = default);

    /// <summary>Waits for a lock, and returns null if the time runs out behind another holder. With zero, it acquires only a free
    /// lock.</summary>
    /// <exception cref="KvUnavailableException">The cluster was unavailable for the whole time.</exception>
    Task<KvLock?> TryLockAsync(string name, TimeSpan timeout, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TryLockAsync(string, TimeSpan, CancellationToken)"/>
    Task<KvLock?> TryLockAsync(
        string name, TimeSpan timeout, KvLockHolder holder, CancellationToken cancellationToken = default);

    /// <summary>Waits for a lock that may have several holders. Disposing the result releases it.</summary>
    /// <exception cref="KvLockTimeoutException">The time ran out behind other holders.</exception>
    /// <exception cref="KvException">The lock is in use with another limit of holders.</exception>
    Task<KvLock> AcquireLockAsync(
        string name, KvLockOptions options, CancellationToken cancellationToken = default);

    /// <summary>Waits for a lock, and keeps it for a time even if this program ends. If the owner already
    /// holds the lock, its time starts again.</summary>
    /// <param name="owner">A name of up to 200 characters, such as that of a pipeline run or a machine. Any
    /// client can resume or release the lock with this name. Case is ignored.</param>
    /// <param name="timeToLive">With <see cref="Timeout.InfiniteTimeSpan"/>, the lock lasts until it is
    /// released.</param>
    /// <exception cref="KvLockTimeoutException">The time ran out behind other holders.</exception>
    /// <exception cref="KvLockLostException">Another client released the owner's waiting claim.</exception>
    Task<KvOwnedLock> LockForOwnerAsync(
        string name, string owner, TimeSpan timeToLive, KvLockOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Checks that an owner still holds a lock, and starts its time again. It never waits.</summary>
    /// <param name="options">May replace the reason, and check the limit of holders.</param>
    /// <exception cref="KvLockLostException">The lock has expired or was released.</exception>
    Task<KvOwnedLock> ResumeLockAsync(
        string name, string owner, TimeSpan timeToLive, KvLockOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Releases an owner's lock or its place in the queue, and returns whether it had one.</summary>
    /// <exception cref="KvLockLostException">The owner had acquired the lock, but it has expired or was taken
    /// away. Only the first release reports the loss.</exception>
    Task<bool> UnlockAsync(string name, string owner, CancellationToken cancellationToken = default);

    /// <summary>Releases the claim of any client, and returns false if the claim has already ended. A holder
    /// may keep working until it notices the loss.</summary>
    Task<bool> UnlockAsync(KvLockClaim claim, CancellationToken cancellationToken = default);

    /// <summary>Lists the holders and waiters of a lock or election, and the keys that block it.</summary>
    Task<KvLockState> GetLockAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Waits to become the leader of an election: a lock with a value, such as the leader's address.</summary>
    Task<KvLock> CampaignAsync(string name, KvValue value, CancellationToken cancellationToken = default);

    /// <summary>Returns the key and value of an election's leader; null if there is none. A key that is not
    /// a claim is never the leader.</summary>
    Task<KvEntry?> GetLeaderAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Returns an election's leader now and whenever it changes; null while there is none.</summary>
    IAsyncEnumerable<KvEntry?> WatchLeaderAsync(string name, CancellationToken cancellationToken = default);
}
