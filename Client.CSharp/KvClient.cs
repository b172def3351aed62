using System.Runtime.CompilerServices;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A client for a cluster of Kv or etcd. It is thread-safe, and connects at its first call: create one for the whole
/// program.</summary>
/// <remarks>Reads are linearizable. A write is applied at most once: if its result is lost, it throws
/// <see cref="KvOutcomeUnknownException"/>. A canceled write may also have been applied.</remarks>
public sealed class KvClient : IAsyncDisposable, IDisposable
{
    /// <summary>The name of the client's <see cref="System.Diagnostics.ActivitySource"/>.</summary>
    public const string ActivitySourceName = "Kv.Client";

    private readonly Connection _connection;
    private readonly long _lockSeconds;

    /// <summary>Creates a client from a connection string; see <see cref="KvClientOptions.Parse"/>.</summary>
    /// <exception cref="ArgumentException">A setting or certificate file is invalid.</exception>
    public KvClient(string connectionString)
        : this(KvClientOptions.Parse(connectionString))
    {
    }

    /// <summary>Creates a client.</summary>
    /// <exception cref="ArgumentException">A setting or certificate file is invalid.</exception>
    public KvClient(KvClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _lockSeconds = Seconds(options.LockTimeToLive);
        try
        {
            _connection = new Connection(options.ToSettings());
        }
        catch (FormatException problem)
        {
            throw new ArgumentException(problem.Message, problem);
        }
    }

    /// <summary>Checks that the client can log in, and that a majority of the members responds. It needs no permissions.</summary>
    /// <exception cref="KvException">The check failed.</exception>
    public Task PingAsync(CancellationToken cancellationToken = default) =>
        _connection.ReadAsync(Rpc.MemberList, new MemberListRequest { Linearizable = true }, stop: cancellationToken);

    /// <summary>Reads a key, and returns null if it does not exist.</summary>
    public Task<KvEntry?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        FirstAsync(new RangeRequest { Key = Ranges.Key(key) }, cancellationToken);

    /// <summary>Reads the keys with a prefix in order, page by page, all at one revision.</summary>
    /// <exception cref="KvHistoryLostException">That revision was compacted before the last page.</exception>
    public async IAsyncEnumerable<KvEntry> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var page in Ranges.ReadPagesAsync(_connection, Ranges.Encode(prefix), 0, cancellationToken).ConfigureAwait(false))
        {
            foreach (var row in page.Kvs)
            {
                yield return new KvEntry(row);
            }
        }
    }

    /// <summary>Reads the keys with a prefix into memory, with the revision after which a watch can continue.</summary>
    public Task<KvSnapshot> GetAllAsync(string prefix, CancellationToken cancellationToken = default) =>
        KvSnapshot.LoadAsync(_connection, Ranges.Encode(prefix), cancellationToken);

    /// <summary>Writes a key, detaches it from any lease, and returns the revision of the write.</summary>
    public Task<long> PutAsync(string key, KvValue value, CancellationToken cancellationToken = default) => PutAsync(key, value, null, cancellationToken);

    /// <summary>Writes a key that ends with a lease, and returns the revision of the write.</summary>
    public async Task<long> PutAsync(string key, KvValue value, KvLease? lease, CancellationToken cancellationToken = default)
    {
        var request = new PutRequest { Key = Ranges.Key(key), Value = value.Wire, Lease = lease?.Id ?? 0 };
        return (await _connection.WriteAsync(Rpc.Put, request, stop: cancellationToken).ConfigureAwait(false)).Header.Revision;
    }

    /// <summary>Writes a key unless it exists, and returns whether it was written.</summary>
    public Task<bool> TryCreateAsync(string key, KvValue value, CancellationToken cancellationToken = default) => TryUpdateAsync(key, value, 0, cancellationToken);

    /// <summary>Writes a key if it still has this <see cref="KvEntry.ModRevision"/>, and returns whether it was written. The key is
    /// detached from any lease.</summary>
    public async Task<bool> TryUpdateAsync(string key, KvValue value, long modRevision, CancellationToken cancellationToken = default) =>
        (await Transaction().If(KvCondition.Unchanged(key, modRevision)).Put(key, value).CommitAsync(cancellationToken).ConfigureAwait(false)).Succeeded;

    /// <summary>Deletes a key, and returns whether it existed.</summary>
    public async Task<bool> DeleteAsync(string key, CancellationToken cancellationToken = default) =>
        (await _connection.WriteAsync(Rpc.DeleteRange, new DeleteRangeRequest { Key = Ranges.Key(key) }, stop: cancellationToken).ConfigureAwait(false)).Deleted > 0;

    /// <summary>Starts to build a transaction.</summary>
    public KvTransaction Transaction() => new(_connection);

    /// <summary>Returns the changes to the keys with a prefix, one batch per revision. Once started, the watch outlasts any outage
    /// without missing or repeating a change.</summary>
    /// <param name="fromRevision">The first revision; 0 starts when the enumeration has reached a member.</param>
    /// <exception cref="KvHistoryLostException">The next revision was compacted, or the cluster was restored.</exception>
    public IAsyncEnumerable<KvChangeBatch> WatchAsync(string prefix, long fromRevision = 0, CancellationToken cancellationToken = default)
    {
        var bytes = Ranges.Encode(prefix);
        return WatchRangeAsync(Ranges.PrefixStart(bytes), Ranges.PrefixEnd(bytes), fromRevision, cancellationToken);
    }

    /// <summary>Like <see cref="WatchAsync"/>, but for exactly one key.</summary>
    public IAsyncEnumerable<KvChangeBatch> WatchKeyAsync(string key, long fromRevision = 0, CancellationToken cancellationToken = default) =>
        WatchRangeAsync(Ranges.Key(key), ByteString.Empty, fromRevision, cancellationToken);

    /// <summary>Loads the keys with a prefix, and keeps them up to date until the view is disposed.</summary>
    public Task<KvView> OpenViewAsync(string prefix, CancellationToken cancellationToken = default) =>
        KvView.OpenAsync(_connection, Ranges.Encode(prefix), cancellationToken);

    /// <summary>Grants a lease that renews itself. The time is rounded up to whole seconds.</summary>
    public Task<KvLease> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeToLive, TimeSpan.Zero);
        return KvLease.GrantAsync(_connection, Seconds(timeToLive), cancellationToken);
    }

    /// <summary>Waits for a lock. Callers get it in order of arrival, and it is not reentrant.</summary>
    public Task<KvLock> LockAsync(string name, CancellationToken cancellationToken = default) => CampaignAsync(name, default, cancellationToken);

    /// <summary>Waits for a lock, and returns null if it is not acquired after the timeout. With zero, it acquires only a free
    /// lock.</summary>
    public Task<KvLock?> TryLockAsync(string name, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        KvLock.AcquireAsync(_connection, Ranges.Key(name), ByteString.Empty, _lockSeconds, timeout, cancellationToken);

    /// <summary>Waits to become the leader of an election: a lock with a value, such as the leader's address.</summary>
    public async Task<KvLock> CampaignAsync(string name, KvValue value, CancellationToken cancellationToken = default) =>
        (await KvLock.AcquireAsync(_connection, Ranges.Key(name), value.Wire, _lockSeconds, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false))!;

    /// <summary>Returns the key and value of an election's leader; null if there is none.</summary>
    public Task<KvEntry?> GetLeaderAsync(string name, CancellationToken cancellationToken = default) =>
        FirstAsync(Leaders.Oldest(Ranges.Key(name)), cancellationToken);

    /// <summary>Returns an election's leader now and whenever it changes; null while there is none. It may skip a brief
    /// leadership.</summary>
    public IAsyncEnumerable<KvEntry?> WatchLeaderAsync(string name, CancellationToken cancellationToken = default) =>
        Leaders.ObserveAsync(_connection, Ranges.Key(name), cancellationToken).Select(KvEntry.First);

    /// <summary>Closes the connections. Remaining leases and locks are lost but not released, since their holders may still run: they
    /// expire.</summary>
    public void Dispose() => _connection.Dispose();

    /// <inheritdoc cref="Dispose"/>
    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private static long Seconds(TimeSpan time) => (long)Math.Ceiling(time.TotalSeconds);

    private async Task<KvEntry?> FirstAsync(RangeRequest request, CancellationToken stop) =>
        KvEntry.First(await _connection.ReadAsync(Rpc.Range, request, stop: stop).ConfigureAwait(false));

    private async IAsyncEnumerable<KvChangeBatch> WatchRangeAsync(
        ByteString key, ByteString end, long fromRevision, [EnumeratorCancellation] CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(fromRevision);
        var watch = new WatchStream(_connection, new WatchCreateRequest { Key = key, RangeEnd = end, StartRevision = fromRevision });
        await foreach (var response in watch.ReadAsync(stop).ConfigureAwait(false))
        {
            foreach (var batch in KvChangeBatch.Of(response))
            {
                yield return batch;
            }
        }
    }
}
