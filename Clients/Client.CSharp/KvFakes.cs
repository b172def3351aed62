using System.Collections.Immutable;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>Creates the results for a substitute of <see cref="IKvClient"/>, without a cluster.</summary>
public static class KvFakes
{
    /// <summary>Creates a key that was written once.</summary>
    public static KvEntry Entry(string key, KvValue value, long revision = 1) =>
        new(new KeyValue { Key = Ranges.Key(key), Value = value.Wire, CreateRevision = revision, ModRevision = revision, Version = 1 });

    /// <summary>Creates the result of reading a secret.</summary>
    public static KvSecret Secret(string key, KvValue value, bool isText = true, long revision = 1) =>
        new(new StoredSecret
        {
            Key = Ranges.Key(key),
            Value = value.Wire,
            Type = isText ? SecretValues.Text : SecretValues.Bytes,
            ModRevision = revision,
        });

    /// <summary>Creates the description of a secret that these users have seen.</summary>
    public static KvSecretInfo SecretInfo(string key, params string[] readers) =>
        new(new SecretInfo
        {
            Key = Ranges.Key(key),
            Readers = Array.ConvertAll(readers, name => new SecretReader { User = name }),
        });

    /// <summary>Creates the entry of a key that is a secret.</summary>
    public static KvEntry SecretEntry(string key, long revision = 1) =>
        Entry(key, SecretValues.Placeholder, revision);

    /// <summary>Creates a snapshot.</summary>
    public static KvSnapshot Snapshot(long revision, params KvEntry[] entries) =>
        new(
            revision,
            entries.ToImmutableSortedDictionary(entry => entry.Key, entry => entry, StringComparer.Ordinal));

    /// <summary>Creates the changes of a revision.</summary>
    public static KvChangeBatch Batch(long revision, IEnumerable<KvEntry> written, params string[] deleted) =>
        new(revision, [
            .. written.Select(entry => new KvChange(entry.Key, entry, revision)),
            .. deleted.Select(key => new KvChange(key, null, revision))]);

    /// <summary>Creates a view that applies the changes as they arrive.</summary>
    public static KvView View(KvSnapshot first, IAsyncEnumerable<KvChangeBatch>? changes = null) =>
        new(first, StartClock(), async (view, stop) =>
        {
            await foreach (var batch in (changes ?? AsyncEnumerable.Empty<KvChangeBatch>()).WithCancellation(stop).ConfigureAwait(false))
            {
                view.Publish(view.Current.After(batch.Revision, batch.Changes));
            }

            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(false);
        });

    /// <summary>Creates a transaction that has this result, whatever is added to it.</summary>
    public static KvTransaction Transaction(bool succeeded, params KvEntry?[] entries) => new(new KvTransactionResult(succeeded, 1, entries));

    /// <summary>Creates a lease that is lost when it is disposed or the token is canceled.</summary>
    public static KvLease Lease(TimeSpan timeToLive, CancellationToken lost = default)
    {
        var end = CancellationTokenSource.CreateLinkedTokenSource(lost);
        return new(1, timeToLive, () => end.Token, () => new(end.CancelAsync()));
    }

    /// <summary>Creates a lock that is lost when it is disposed or the token is canceled.</summary>
    public static KvLock Lock(string name, long fencingToken = 1, CancellationToken lost = default) =>
        new(Lease(Timeout.InfiniteTimeSpan, lost), KeyBytes.Append(Ranges.Key(name), "/1"), fencingToken);

    /// <summary>Creates a lock that has an owner.</summary>
    public static KvOwnedLock OwnedLock(string name, long fencingToken = 1) =>
        new(KeyBytes.Append(Ranges.Key(name), "/1"), fencingToken, 1);

    /// <summary>Creates the state of a lock. The first owners hold the lock, and the others wait.</summary>
    public static KvLockState LockState(string name, int maxHolders, params string[] owners) =>
        new(new LockState(Ranges.Key(name), owners.Select((owner, at) => LockQueue.EntryOf(new KeyValue
        {
            Key = KeyBytes.Append(Ranges.Key(name), $"/{at + 1:x}"),
            Value = new KvLockHolder().ToNote(maxHolders, owner).ToBytes(),
            Lease = at + 1,
            CreateRevision = at + 1,
        }))));

    private static Func<TimeSpan> StartClock()
    {
        var begun = TimeProvider.System.GetTimestamp();
        return () => TimeProvider.System.GetElapsedTime(begun);
    }
}
