using System.Runtime.CompilerServices;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Leases;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Tasks;
using Kv.Client.Core.Text;
using Kv.Client.Core.Watches;
using Kv.Client.Transport;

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
        _lockSeconds = Durations.WholeSeconds(options.LockTimeToLive);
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

    internal Connection Connection => _connection;

    private ClusterClient Core => _connection.Core;

    /// <inheritdoc/>
    public Task PingAsync(CancellationToken cancellationToken = default) =>
        Core.SendAsync(new MemberListRequest { Linearizable = true }, cancellationToken);

    /// <inheritdoc/>
    public Task<KvEntry?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        FirstAsync(new RangeRequest { Key = Ranges.Key(key) }, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<KvEntry> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var pager = new RangePager(Core, KeyRanges.OfPrefix(Ranges.Encode(prefix)));
        while (await pager.NextAsync(cancellationToken).ConfigureAwait(false) is { } page)
        {
            foreach (var row in page)
            {
                yield return new KvEntry(row);
            }
        }
    }

    /// <inheritdoc/>
    public Task<KvSnapshot> GetAllAsync(string prefix, CancellationToken cancellationToken = default) =>
        LoadAsync(KeyRanges.OfPrefix(Ranges.Encode(prefix)), cancellationToken);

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
        return LoadAsync(
            KeyRanges.OfPrefix(Ranges.Encode(prefix)) with { Revision = revision }, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<KvChange> GetHistoryAsync(
        string key, CancellationToken cancellationToken = default) =>
        ReadHistoryAsync(Ranges.Key(key), cancellationToken);

    /// <inheritdoc/>
    public Task<long> PutAsync(string key, KvValue value, CancellationToken cancellationToken = default) => PutAsync(key, value, null, cancellationToken);

    /// <inheritdoc/>
    public async Task<long> PutAsync(string key, KvValue value, KvLease? lease, CancellationToken cancellationToken = default)
    {
        PutRequest request =
            new() { Key = Ranges.Key(key), Value = value.PlainFor(key), Lease = lease?.Id ?? 0 };
        return (await Core.SendAsync(request, cancellationToken).ConfigureAwait(false)).Header.Revision;
    }

    /// <inheritdoc/>
    public async Task<long> PutAsync(string key, KvValue value, TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        (await Expiry(key, timeToLive).PutAsync(value.PlainFor(key), cancellationToken).ConfigureAwait(false))
            .Header.Revision;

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
        (await Core.SendAsync(new DeleteRangeRequest { Key = Ranges.Key(key) }, cancellationToken)
            .ConfigureAwait(false)).Deleted > 0;

    /// <inheritdoc/>
    public Task<long> DeletePrefixAsync(string prefix, CancellationToken cancellationToken = default) =>
        PrefixChanges.DeleteAsync(Core, prefix, cancellationToken);

    /// <inheritdoc/>
    public async Task<KvSecret?> GetSecretAsync(string key, CancellationToken cancellationToken = default)
    {
        try
        {
            var secrets = new SecretClient(Core, cancellationToken);
            return new(await secrets.ReadAsync(Ranges.Key(key)).ConfigureAwait(false));
        }
        catch (KvException problem) when (problem.Is(FailureKind.KeyNotFound))
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async Task<long> PutSecretAsync(
        string key, string text, CancellationToken cancellationToken = default) =>
        (await Transaction().PutSecret(key, text).CommitAsync(cancellationToken).ConfigureAwait(false))
            .Revision;

    /// <inheritdoc/>
    public async Task<long> PutSecretAsync(
        string key, byte[] bytes, CancellationToken cancellationToken = default) =>
        (await Transaction().PutSecret(key, bytes).CommitAsync(cancellationToken).ConfigureAwait(false))
            .Revision;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<KvSecretInfo>> ListSecretsAsync(
        string prefix, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var range = KeyRanges.OfPrefix(KvText.Encode(prefix));
        var secrets = await new SecretClient(Core, cancellationToken).ListAsync(range.Key, range.RangeEnd)
            .ConfigureAwait(false);
        return secrets.ConvertAll(secret => new KvSecretInfo(secret));
    }

    /// <inheritdoc/>
    public async Task<long> ClearSecretAsync(string key, CancellationToken cancellationToken = default) =>
        (await new SecretClient(Core, cancellationToken).ClearAsync(Ranges.Key(key), rangeEnd: null)
            .ConfigureAwait(false)).Destroyed;

    /// <inheritdoc/>
    public IAsyncEnumerable<KvChangeSet> GetChangesAsync(
        string prefix, CancellationToken cancellationToken = default) =>
        PrefixChanges.ListAsync(Core, prefix, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KvChange>> SyncPrefixAsync(
        string prefix, IReadOnlyDictionary<string, KvValue> values, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default) =>
        new PrefixChanges(Core, options, cancellationToken).SyncAsync(prefix, values);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KvChange>> CopyPrefixAsync(
        string source, string destination, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default) =>
        new PrefixChanges(Core, options, cancellationToken).TransferAsync(source, destination, isMove: false);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KvChange>> RenamePrefixAsync(
        string source, string destination, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default) =>
        new PrefixChanges(Core, options, cancellationToken).TransferAsync(source, destination, isMove: true);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KvChange>> RestorePrefixAsync(
        string prefix, long revision, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default) =>
        new PrefixChanges(Core, options, cancellationToken).RestoreAsync(prefix, revision);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KvChange>> UndoAsync(
        KvChangeSet change, KvChangeOptions? options = null,
        CancellationToken cancellationToken = default) =>
        new PrefixChanges(Core, options, cancellationToken).UndoAsync(change);

    /// <inheritdoc/>
    public KvTransaction Transaction() => new(Core);

    /// <inheritdoc/>
    public IAsyncEnumerable<KvChangeBatch> WatchAsync(
        string prefix, long fromRevision = 0, CancellationToken cancellationToken = default) =>
        WatchRangeAsync(KeyRanges.OfPrefix(Ranges.Encode(prefix)), fromRevision, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<KvChangeBatch> WatchKeyAsync(string key, long fromRevision = 0, CancellationToken cancellationToken = default) =>
        WatchRangeAsync(new() { Key = Ranges.Key(key) }, fromRevision, cancellationToken);

    /// <inheritdoc/>
    public Task<KvView> OpenViewAsync(string prefix, CancellationToken cancellationToken = default) =>
        KvView.OpenAsync(
            Core, KeyRanges.OfPrefix(Ranges.Encode(prefix)), ReloadAfter.AnyFailure, cancellationToken);

    /// <inheritdoc/>
    public Task<KvLease> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        return GrantAsync(Life(timeToLive));

        async Task<KvLease> GrantAsync(long seconds) =>
            KvLease.Of(
                await LeaseKeeper.GrantAsync(Core, seconds, cancellationToken).ConfigureAwait(false),
                Core.Options.Timeout);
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
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, Timeout.InfiniteTimeSpan);
        return HoldAsync(
            new(Queue(name), holder.ToNote().ToBytes(), _lockSeconds, timeout), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<KvLock> AcquireLockAsync(
        string name, KvLockOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var note = (options.Holder ?? new()).ToNote(options.MaxHolders);
        return RequireAsync(
            new(Queue(name), note.ToBytes(), _lockSeconds, options.Timeout), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<KvOwnedLock> LockForOwnerAsync(
        string name, string owner, TimeSpan timeToLive, KvLockOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        options ??= new();
        var note = (options.Holder ?? new()).ToNote(options.MaxHolders);
        return KvOwnedLock.OfAsync(Owned(name, owner).AcquireAsync(
            note, OwnedLife(timeToLive), options.Timeout, wait => WaitAsync(wait, cancellationToken),
            cancellationToken));
    }

    /// <inheritdoc/>
    public Task<KvOwnedLock> ResumeLockAsync(
        string name, string owner, TimeSpan timeToLive, KvLockOptions? options = null,
        CancellationToken cancellationToken = default) => KvOwnedLock.OfAsync(
        Owned(name, owner).ResumeAsync(
            OwnedLife(timeToLive), options?.MaxHolders, options?.Holder?.Reason, cancellationToken));

    /// <inheritdoc/>
    public Task<bool> UnlockAsync(string name, string owner, CancellationToken cancellationToken = default) =>
        Owned(name, owner).ReleaseAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<bool> UnlockAsync(KvLockClaim claim, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(claim);
        return LockQueue.RemoveAsync(Core, claim.Entry, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<KvLockState> GetLockAsync(string name, CancellationToken cancellationToken = default) =>
        new(await Queue(name).ReadAsync(cancellationToken).ConfigureAwait(false));

    /// <inheritdoc/>
    public async Task<KvLock> CampaignAsync(
        string name, KvValue value, CancellationToken cancellationToken = default)
    {
        var wait =
            new LockWait(Queue(name), value.PlainFor(name), _lockSeconds, Durations.Forever)
            {
                IsElection = true,
            };
        return await RequireAsync(wait, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<KvEntry?> GetLeaderAsync(string name, CancellationToken cancellationToken = default)
    {
        return FindAsync(Queue(name));

        async Task<KvEntry?> FindAsync(LockQueue queue)
        {
            var oldest = await queue.ReadFirstAsync(cancellationToken).ConfigureAwait(false);
            return LeaderWatch.LeaderOf(queue, oldest, cancellationToken) is { } leader ? new(leader) : null;
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<KvEntry?> WatchLeaderAsync(string name, CancellationToken cancellationToken = default) =>
        FollowLeaderAsync(Queue(name), cancellationToken);

    /// <summary>Runs the latest due occurrence of a scheduled task, unless another call has run it or is
    /// running the task. Call it regularly on all machines. The cluster's clock decides what is
    /// due.</summary>
    /// <param name="work">Gets the run, and a token that is canceled when the task's lock is lost, the time
    /// limit is over, or the caller cancels. Its exception is recorded, and then thrown.</param>
    /// <exception cref="ArgumentException">The name or an option is invalid.</exception>
    /// <exception cref="KvLockLostException">The run was interrupted, or its result could not be
    /// recorded.</exception>
    /// <exception cref="KvException">The run has exceeded its time limit.</exception>
    public async Task<KvTaskResult> RunTaskAsync(
        string name, KvTaskOptions options, Func<KvTaskRun, CancellationToken, Task> work,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return await CallTaskAsync(options.ToCall(name), work, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Like <see cref="RunTaskAsync"/>, but runs the latest occurrence even if it is old, late or
    /// done.</summary>
    /// <exception cref="KvException">The task is running or suspended, or the run has exceeded its time
    /// limit.</exception>
    public async Task<KvTaskResult> RunTaskNowAsync(
        string name, KvTaskOptions options, Func<KvTaskRun, CancellationToken, Task> work,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var asked = options.ToCall(name) with { RunsNow = true };
        return await CallTaskAsync(asked, work, cancellationToken).ConfigureAwait(false);
    }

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
    private async Task<KvTaskResult> CallTaskAsync(
        TaskCall asked, Func<KvTaskRun, CancellationToken, Task> work, CancellationToken caller)
    {
        ArgumentNullException.ThrowIfNull(work);
        var start = await TaskStart.TryAsync(Core, asked, _lockSeconds, caller).ConfigureAwait(false);
        if (start.Turn is not { Claim: var claim } turn)
        {
            return new(start);
        }

        // Unlike the core's token, that of a lease is also canceled while the thread pool is blocked.
        var lost = KvLease.Of(claim.Keeper!, Core.Options.Timeout).Lost;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(lost, turn.Ended, caller);
        var isHeld = KvCondition.CreatedAt(claim.Row.Key, claim.Row.CreateRevision);
        var run = new KvTaskRun(asked.Name, turn.Run.Occurrence, turn.Run.Attempt, isHeld);
        await turn.RunAsync(_ => WorkAsync(), caller).ConfigureAwait(false);
        return new(start);

        async Task WorkAsync()
        {
            try
            {
                await work(run, stop.Token).ConfigureAwait(false);
            }
            catch (Exception problem)
            {
                turn.Output.AddLine($"{problem}");
                throw;
            }
        }
    }

    private static long OwnedLife(TimeSpan timeToLive) =>
        timeToLive == Timeout.InfiniteTimeSpan ? OwnerLock.NoExpirySeconds : Life(timeToLive);

    private static long Life(TimeSpan timeToLive)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeToLive, TimeSpan.Zero);
        return Durations.WholeSeconds(timeToLive);
    }

    private static async IAsyncEnumerable<KvEntry?> FollowLeaderAsync(
        LockQueue queue, [EnumeratorCancellation] CancellationToken stop)
    {
        using var watch = new LeaderWatch(queue, stop, Durations.Forever);
        while (true)
        {
            yield return (await watch.NextAsync().ConfigureAwait(false)).Key is { } leader
                ? new(leader)
                : null;
        }
    }

    private KeyExpiry Expiry(string key, TimeSpan timeToLive) => new(Core, Ranges.Key(key), Life(timeToLive));

    private LockQueue Queue(string name) => new(Core, Ranges.Key(name));

    private OwnerLock Owned(string name, string owner)
    {
        ArgumentException.ThrowIfNullOrEmpty(owner);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(owner.Length, LockNote.LengthMax, nameof(owner));
        return new(Queue(name), owner);
    }

    private Task<Claim?> WaitAsync(LockWait wait, CancellationToken stop) =>
        Telemetry.Shared.WaitAsync(
            wait.IsElection ? "Campaign" : "Lock", _connection, () => wait.RunAsync(stop));

    private async Task<KvLock> RequireAsync(LockWait wait, CancellationToken stop) =>
        await HoldAsync(wait, stop).ConfigureAwait(false) ?? throw wait.Busy();

    private async Task<KvLock?> HoldAsync(LockWait wait, CancellationToken stop)
    {
        if (await WaitAsync(wait, stop).ConfigureAwait(false) is not { } claim)
        {
            return null;
        }

        var lease = KvLease.Of(claim.Keeper!, Core.Options.Timeout);
        _ = Core.Runtime.Run(() => claim.WhenLostAsync(CancellationToken.None)).Observed();
        return new KvLock(lease, claim.Row.Key, claim.Row.CreateRevision) { Claim = claim };
    }

    private async Task<KvEntry?> FirstAsync(RangeRequest request, CancellationToken stop) =>
        KvEntry.First(await Core.SendAsync(request, stop).ConfigureAwait(false));

    private async Task<KvSnapshot> LoadAsync(RangeRequest keys, CancellationToken stop)
    {
        var pager = new RangePager(Core, keys);
        var rows = await pager.ReadAllAsync(stop).ConfigureAwait(false);
        return KvSnapshot.Of(pager.Revision, rows);
    }

    private async IAsyncEnumerable<KvChange> ReadHistoryAsync(
        byte[] key, [EnumeratorCancellation] CancellationToken stop)
    {
        var history = await ChangeList.ReadHistoryAsync(Core, key, stop).ConfigureAwait(false);
        foreach (var change in history.SelectMany(KvChange.Of))
        {
            yield return change;
        }
    }

    private async IAsyncEnumerable<KvChangeBatch> WatchRangeAsync(
        RangeRequest keys, long fromRevision, [EnumeratorCancellation] CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(fromRevision);
        using var watch = new WatchStream(Core, keys.ToWatch(fromRevision), stop);
        while (true)
        {
            foreach (var batch in KvChangeBatch.Of(await watch.NextChangesAsync().ConfigureAwait(false)))
            {
                yield return batch;
            }
        }
    }
}
