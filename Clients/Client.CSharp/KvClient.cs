using System.Runtime.CompilerServices;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A client for a cluster of Kv or etcd. It is thread-safe, and connects at its first call: create one for the whole
/// program.</summary>
/// <remarks>Reads are linearizable. A write is applied at most once: if its result is lost, it throws
/// <see cref="KvOutcomeUnknownException"/>. A canceled write may also have been applied.</remarks>
public sealed class KvClient : IKvClient, IAsyncDisposable, IDisposable
{
    /// <summary>The name of the client's <see cref="System.Diagnostics.ActivitySource"/>.</summary>
    public const string ActivitySourceName = "Kv.Client";

    /// <summary>The name of the client's <see cref="System.Diagnostics.Metrics.Meter"/>.</summary>
    public const string MeterName = "Kv.Client";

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
            _connection = new Connection(options.ToSettings(), Telemetry.Shared);
        }
        catch (FormatException problem)
        {
            throw new ArgumentException(problem.Message, problem);
        }
    }

    /// <inheritdoc cref="Blockers.Current"/>
    internal IEnumerable<string> BlockedWaits => _connection.Blockers.Current;

    /// <inheritdoc/>
    public Task PingAsync(CancellationToken cancellationToken = default) =>
        _connection.ReadAsync(Rpc.MemberList, new MemberListRequest { Linearizable = true }, stop: cancellationToken);

    /// <inheritdoc/>
    public Task<KvEntry?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        FirstAsync(new RangeRequest { Key = Ranges.Key(key) }, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<KvEntry> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var page in Ranges.ReadPagesAsync(_connection, Ranges.OfPrefix(Ranges.Encode(prefix)), 0, cancellationToken).ConfigureAwait(false))
        {
            foreach (var row in page.Kvs)
            {
                yield return new KvEntry(row);
            }
        }
    }

    /// <inheritdoc/>
    public Task<KvSnapshot> GetAllAsync(string prefix, CancellationToken cancellationToken = default) =>
        KvSnapshot.LoadAsync(_connection, Ranges.OfPrefix(Ranges.Encode(prefix)), 0, cancellationToken);

    /// <inheritdoc/>
    public Task<KvEntry?> GetAtRevisionAsync(
        string key, long revision, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(revision);
        return FirstAsync(new RangeRequest { Key = Ranges.Key(key), Revision = revision }, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<KvSnapshot> GetAllAtRevisionAsync(
        string prefix, long revision, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(revision);
        var range = Ranges.OfPrefix(Ranges.Encode(prefix));
        return KvSnapshot.LoadAsync(_connection, range, revision, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<KvChange> GetHistoryAsync(
        string key, CancellationToken cancellationToken = default) =>
        new KeyHistory(_connection, Ranges.Key(key)).ReadAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<long> PutAsync(string key, KvValue value, CancellationToken cancellationToken = default) => PutAsync(key, value, null, cancellationToken);

    /// <inheritdoc/>
    public async Task<long> PutAsync(string key, KvValue value, KvLease? lease, CancellationToken cancellationToken = default)
    {
        var request = new PutRequest { Key = Ranges.Key(key), Value = value.Wire, Lease = lease?.Id ?? 0 };
        return (await _connection.WriteAsync(Rpc.Put, request, stop: cancellationToken).ConfigureAwait(false)).Header.Revision;
    }

    /// <inheritdoc/>
    public async Task<long> PutAsync(string key, KvValue value, TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        await Expiry(key, timeToLive).PutAsync(value.Wire, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public Task<bool> TryCreateAsync(string key, KvValue value, CancellationToken cancellationToken = default) => TryUpdateAsync(key, value, 0, cancellationToken);

    /// <inheritdoc/>
    public async Task<bool> TryCreateAsync(string key, KvValue value, TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        // Each attempt would leave an unused lease until the time is over.
        if (await FirstAsync(new RangeRequest { Key = Ranges.Key(key), KeysOnly = true }, cancellationToken).ConfigureAwait(false) is not null)
        {
            return false;
        }

        var id = await Expiry(key, timeToLive).GrantAsync(cancellationToken).ConfigureAwait(false);
        var lease = new KvLease(id, timeToLive, () => CancellationToken.None, () => ValueTask.CompletedTask);
        return (await Transaction().If(KvCondition.Missing(key)).Put(key, value, lease).CommitAsync(cancellationToken).ConfigureAwait(false)).Succeeded;
    }

    /// <inheritdoc/>
    public async Task<bool> TryUpdateAsync(
        string key, KvValue value, long modRevision, CancellationToken cancellationToken = default)
    {
        var unchanged = Transaction().If(KvCondition.Unchanged(key, modRevision));
        var write = modRevision == 0 ? unchanged.Put(key, value) : unchanged.Update(key, value);
        return (await write.CommitAsync(cancellationToken).ConfigureAwait(false)).Succeeded;
    }

    /// <inheritdoc/>
    public async Task<bool> DeleteAsync(string key, CancellationToken cancellationToken = default) =>
        (await _connection.WriteAsync(Rpc.DeleteRange, new DeleteRangeRequest { Key = Ranges.Key(key) }, stop: cancellationToken).ConfigureAwait(false)).Deleted > 0;

    /// <inheritdoc/>
    public async Task<long> DeletePrefixAsync(string prefix, CancellationToken cancellationToken = default)
    {
        var (key, end) = Ranges.OfPrefix(Ranges.Key(prefix));
        var request = new DeleteRangeRequest { Key = key, RangeEnd = end };
        var deleting = _connection.WriteAsync(Rpc.DeleteRange, request, stop: cancellationToken);
        return (await deleting.ConfigureAwait(false)).Deleted;
    }

    /// <inheritdoc/>
    public KvTransaction Transaction() => new(_connection);

    /// <inheritdoc/>
    public IAsyncEnumerable<KvChangeBatch> WatchAsync(string prefix, long fromRevision = 0, CancellationToken cancellationToken = default)
    {
        var bytes = Ranges.Encode(prefix);
        return WatchRangeAsync(Ranges.PrefixStart(bytes), Ranges.PrefixEnd(bytes), fromRevision, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<KvChangeBatch> WatchKeyAsync(string key, long fromRevision = 0, CancellationToken cancellationToken = default) =>
        WatchRangeAsync(Ranges.Key(key), ByteString.Empty, fromRevision, cancellationToken);

    /// <inheritdoc/>
    public Task<KvView> OpenViewAsync(string prefix, CancellationToken cancellationToken = default) =>
        KvView.OpenAsync(_connection, Ranges.OfPrefix(Ranges.Encode(prefix)), cancellationToken);

    /// <inheritdoc/>
    public Task<KvLease> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeToLive, TimeSpan.Zero);
        return GrantAsync();

        async Task<KvLease> GrantAsync() => new(await LeaseKeeper.GrantAsync(_connection, Seconds(timeToLive), cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public Task<KvLock> LockAsync(string name, CancellationToken cancellationToken = default) =>
        LockAsync(name, new KvLockHolder(), cancellationToken);

    /// <inheritdoc/>
    public async Task<KvLock> LockAsync(
        string name, KvLockHolder holder, CancellationToken cancellationToken = default) =>
        (await TryLockAsync(name, Timeout.InfiniteTimeSpan, holder, cancellationToken)
            .ConfigureAwait(false))!;

    /// <inheritdoc/>
    public Task<KvLock?> TryLockAsync(string name, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        TryLockAsync(name, timeout, new KvLockHolder(), cancellationToken);

    /// <inheritdoc/>
    public Task<KvLock?> TryLockAsync(
        string name, TimeSpan timeout, KvLockHolder holder, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(holder);
        var wait = new LockWait(_connection, Ranges.Key(name), holder.ToValue(), _lockSeconds, timeout);
        return wait.RunAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public Task<KvLock> AcquireLockAsync(
        string name, KvLockOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var note = (options.Holder ?? new()).ToValue(options.MaxHolders);
        var wait = new LockWait(_connection, Ranges.Key(name), note, _lockSeconds, options.Timeout);
        return wait.RequireAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public Task<KvOwnedLock> LockForOwnerAsync(
        string name, string owner, TimeSpan timeToLive, KvLockOptions? options = null,
        CancellationToken cancellationToken = default) =>
        Owned(name, owner).AcquireAsync(Life(timeToLive), options ?? new(), cancellationToken);

    /// <inheritdoc/>
    public Task<KvOwnedLock> ResumeLockAsync(
        string name, string owner, TimeSpan timeToLive, KvLockOptions? options = null,
        CancellationToken cancellationToken = default) =>
        Owned(name, owner).ResumeAsync(Life(timeToLive), options ?? new(), cancellationToken);

    /// <inheritdoc/>
    public Task<bool> UnlockAsync(string name, string owner, CancellationToken cancellationToken = default) =>
        Owned(name, owner).ReleaseAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<bool> UnlockAsync(KvLockClaim claim, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(claim);
        return LockQueue.RemoveAsync(_connection, claim.Entry, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<KvLockState> GetLockAsync(string name, CancellationToken cancellationToken = default)
    {
        var reading = LockQueue.ReadAsync(_connection, Ranges.Key(name), cancellationToken);
        return new(await reading.ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public async Task<KvLock> CampaignAsync(
        string name, KvValue value, CancellationToken cancellationToken = default)
    {
        var (key, endless) = (Ranges.Key(name), Timeout.InfiniteTimeSpan);
        var wait = new LockWait(_connection, key, value.Wire, _lockSeconds, endless) { IsElection = true };
        return await wait.RequireAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<KvEntry?> GetLeaderAsync(string name, CancellationToken cancellationToken = default)
    {
        return ConvertAsync(Leaders.FindAsync(_connection, Ranges.Key(name), cancellationToken));

        static async Task<KvEntry?> ConvertAsync(Task<KeyValue?> finding) =>
            await finding.ConfigureAwait(false) is { } leader ? new(leader) : null;
    }

    /// <inheritdoc/>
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

    /// <summary>Opens a view of exactly one key, which needs no permission for others.</summary>
    internal Task<KvView> OpenKeyViewAsync(string key) => KvView.OpenAsync(_connection, (Ranges.Key(key), ByteString.Empty), CancellationToken.None);

    private static long Seconds(TimeSpan time) => (long)Math.Ceiling(time.TotalSeconds);

    private static long Life(TimeSpan timeToLive)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeToLive, TimeSpan.Zero);
        return Seconds(timeToLive);
    }

    private KeyExpiry Expiry(string key, TimeSpan timeToLive) =>
        new(_connection, Ranges.Key(key), Life(timeToLive));

    private OwnerLock Owned(string name, string owner) => new(_connection, Ranges.Key(name), owner);

    private async Task<KvEntry?> FirstAsync(RangeRequest request, CancellationToken stop) =>
        KvEntry.First(await _connection.ReadAsync(Rpc.Range, request, stop: stop).ConfigureAwait(false));

    private async IAsyncEnumerable<KvChangeBatch> WatchRangeAsync(
        ByteString key, ByteString end, long fromRevision, [EnumeratorCancellation] CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(fromRevision);
        var watch = new WatchStream(_connection, new WatchCreateRequest { Key = key, RangeEnd = end, StartRevision = fromRevision });
        await foreach (var response in watch.ReadAsync(stop).ConfigureAwait(false))
        {
            foreach (var batch in watch.BatchesOf(response))
            {
                yield return batch;
            }
        }
    }
}
