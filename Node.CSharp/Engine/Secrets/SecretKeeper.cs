using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Rules;
using Kv.Core.Secrets;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Secrets;

/// <summary>Stores the versions of secrets, and creates and replaces the data key. Any member may create a
/// key. If several do, all of their keys stay valid, and the last one in the log encrypts new versions.
/// Methods throw <see cref="EtcdException"/>.</summary>
internal sealed class SecretKeeper(
    NodeContext node, ReplicatedStore store, ReleaseGate releases, DataKeyExchange exchange,
    DataKeyRing ring, DataKeyMonitor monitor, SnapshotKeeper snapshots, ClusterClock clock)
{
    /// <summary>An attempt fails only if the data key is replaced at the same moment.</summary>
    private const int AttemptsMax = 5;

    /// <summary>More than a version adds to a command or to the store, besides its key and bytes.</summary>
    private const int VersionBytes = 512;

    private readonly AsyncMutex _creation = new();

    public SecretCipher Cipher { get; } = new(ring, node.Host.FillSecretly);

    public DataKeyExchange Exchange => exchange;

    public DataKeyRing Ring => ring;

    /// <summary>True if this member has an encrypted backup, which gets each data key.</summary>
    public bool HasKeysInBackup { get; init; }

    /// <summary>Stores a new version for each key, and returns their ids.</summary>
    public async Task<Guid[]> AddAsync(
        ReadOnlyMemory<byte>[] keys, SecretContent[] contents, Caller caller, CallToken token)
    {
        if (!monitor.IsFileIntact)
        {
            throw SecretErrors.DataKeyNotStored;
        }

        var obstacle = await releases.FindObstacleAsync(ReleaseRules.FirstRecorded, token);
        if (obstacle is not null && Array.Exists(contents, content => content.RotateBy > 0))
        {
            throw SecretErrors.NeedsUpgrade("a date for a rotation", obstacle);
        }

        var origins = new SecretOrigins(await store.ReadAsync(token), Cipher, clock.GetWriteTime());
        SecretFacts[] facts = [.. keys.Zip(contents, FactsOf)];
        for (var attempt = 1; ; attempt++)
        {
            var dataKey = await RequireDataKeyAsync(token);
            var versions = contents.Select((one, i) => Cipher.Encrypt(one, dataKey).With(facts[i])).ToArray();
            var cost = keys.Sum(key => (long)key.Length) + versions.Sum(SizeOf);
            var command = Command.NewSecret(SecretChange.NewAdd(keys, versions));
            var outcome = await store.ProposeAsync(command, caller, cost, token);
            if (outcome.Error != StoreError.DataKeyChanged || attempt == AttemptsMax)
            {
                StoreErrors.ThrowIfAny(outcome.Error);
                return Array.ConvertAll(versions, version => version.Id);
            }
        }

        SecretFacts FactsOf(ReadOnlyMemory<byte> key, SecretContent content) =>
            obstacle is null ? origins.FactsOf(key, content, ReaderOf(caller)) : SecretFacts.Unknown;
    }

    /// <summary>Returns once the log has the caller as a reader of these versions. Only then may the caller
    /// get their text.</summary>
    /// <param name="state">The state that has the versions. Before it has the releases of the members, no
    /// list of readers is complete, and a member might not decode the command.</param>
    public async ValueTask NoteReaderAsync(
        StoreState state, IEnumerable<SecretVersion> versions, Caller caller, CallToken token)
    {
        var reader = ReaderOf(caller);
        Guid[] ids = [.. versions.Where(one => !one.Facts.Knows(reader)).Select(one => one.Id)];
        if (state.HasReleases && ids.Length > 0)
        {
            await ProposeOwnAsync(SecretChange.NewNoteReader(reader, ids), token);
        }
    }

    /// <summary>Destroys the earlier versions of the keys in an interval.</summary>
    public async Task<ClearReply> ClearAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd, Caller caller, CallToken token)
    {
        var command = Command.NewSecret(SecretChange.NewDestroy(key, rangeEnd));
        var state = await store.ReadAsync(token);
        StoreErrors.ThrowIfAny(state.Check(caller, command));
        if (!state.Secrets.IsEnabled)
        {
            // An etcd member could not decode the command.
            return new(state.Revision, keys: 0, destroyed: 0);
        }

        if (await releases.FindObstacleAsync(ReleaseRules.FirstRecorded, token) is { } older)
        {
            throw SecretErrors.NeedsUpgrade("clearing a secret", older);
        }

        // The store checks this again, but cannot return the reason.
        if (state.FindClearObstacle(caller, key, rangeEnd) is { } obstacle)
        {
            throw SecretErrors.Survives(obstacle.Value);
        }

        return (await store.ProposeAsync(command, caller, token)).ReplyOrThrow<ClearReply>();
    }

    /// <summary>Encrypts all versions with a new data key, or with the key of a replacement that has not
    /// finished. No key or revision changes.</summary>
    public async Task<DataKeyReplacement> ReplaceDataKeyAsync(CallToken token)
    {
        var (dataKey, isContinued) = await ChooseReplacementAsync(token);
        // The store now refuses versions with an earlier key, so this list has all of those. It has only ids,
        // because a version or a state would keep the replaced bytes in memory.
        var outdated = new Queue<Guid>(ListOutdated(dataKey));
        var count = 0;
        while (outdated.Count > 0)
        {
            // A snapshot in progress would keep the replaced bytes in memory.
            await snapshots.FinishAsync().WaitAsync(token);
            count += await EncryptBatchAsync(outdated, dataKey, token);
        }

        return new(dataKey, count, isContinued);
    }

    /// <summary>Returns the key for new versions, and creates it if there is none.</summary>
    public async ValueTask<ulong> RequireDataKeyAsync(CallToken token)
    {
        if (store.State.Secrets.DataKey is not 0 and var known)
        {
            return known;
        }

        await _creation.TakeAsync(token);
        try
        {
            var dataKey = (await store.ReadAsync(token)).Secrets.DataKey;
            return dataKey != 0 ? dataKey : await CreateDataKeyAsync(token);
        }
        finally
        {
            _creation.Release();
        }
    }

    /// <summary>Fails if this member cannot decrypt all secrets of a state.</summary>
    public void RequireKeysFor(StoreState state)
    {
        if (ring.MissingFor(state) is [var missing, ..])
        {
            throw SecretErrors.DataKeyMissing(DataKeyText.NameOf(missing));
        }
    }

    private static SecretReader ReaderOf(Caller caller) => new(caller.Name, caller.Principal);

    private static long SizeOf(SecretVersion version) => VersionBytes + version.Cipher.Length;

    private static bool IsOutdated(SecretVersion version, ulong dataKey) =>
        version.DataKey != 0 && version.DataKey != dataKey;

    private async Task<(ulong DataKey, bool IsContinued)> ChooseReplacementAsync(CallToken token)
    {
        var state = await store.ReadAsync(token);
        RequireKeysFor(state);
        if (state.Secrets is { DataKey: not 0, OutdatedCount: > 0 } unfinished)
        {
            return (unfinished.DataKey, true);
        }

        return (await CreateDataKeyAsync(token), false);
    }

    private IEnumerable<Guid> ListOutdated(ulong dataKey) =>
        store.State.Secrets.Versions.Where(one => IsOutdated(one, dataKey)).Select(one => one.Id);

    /// <summary>Takes the ids for one log entry from the queue, and returns the number of versions that it
    /// has encrypted.</summary>
    private async Task<int> EncryptBatchAsync(Queue<Guid> outdated, ulong dataKey, CallToken token)
    {
        List<SecretVersion> batch = [];
        var bytes = 0L;
        while (outdated.TryPeek(out var id))
        {
            if (store.State.Secrets.Find(id) is { } version && IsOutdated(version, dataKey))
            {
                bytes += SizeOf(version);
                if (batch.Count > 0 && bytes > node.Options.MaxRequestBytes)
                {
                    break;
                }

                batch.Add(Cipher.EncryptAgain(version, dataKey));
            }

            outdated.Dequeue();
        }

        if (batch.Count > 0)
        {
            await ProposeOwnAsync(SecretChange.NewEncrypt([.. batch]), token);
        }

        return batch.Count;
    }

    /// <summary>No member stores the entry before it has the key (<see cref="DataKeyGate"/>). So the key is
    /// as durable as the log, whichever members it reaches here.</summary>
    private async Task<ulong> CreateDataKeyAsync(CallToken token)
    {
        if (await releases.FindObstacleAsync(ReleaseRules.Previous, token) is { } obstacle)
        {
            throw SecretErrors.NotEnabled(obstacle);
        }

        if (ring.Keys.Count >= DataKeyRing.KeysMax)
        {
            throw SecretErrors.TooManyDataKeys(DataKeyRing.KeysMax);
        }

        var key = new byte[Storage.Cipher.KeyBytes];
        node.Host.FillSecretly(key);
        if (!await exchange.TryAddAsync([key]))
        {
            throw SecretErrors.DataKeyNotStored;
        }

        await exchange.SpreadAsync();
        var id = Storage.Cipher.IdOf(key);
        await ProposeOwnAsync(SecretChange.NewUseKey(id), token);
        node.Logger.DataKeyCreated(DataKeyText.NameOf(id));
        return id;
    }

    private async Task ProposeOwnAsync(SecretChange change, CallToken token) =>
        StoreErrors.ThrowIfAny((await store.ProposeOwnAsync(Command.NewSecret(change), token)).Error);
}

/// <param name="Versions">The number of versions that were encrypted again.</param>
/// <param name="IsContinued">True if an earlier, unfinished replacement has created the key.</param>
internal readonly record struct DataKeyReplacement(ulong DataKey, int Versions, bool IsContinued);
