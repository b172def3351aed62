using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Secrets;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Secrets;

/// <summary>Stores the versions of secrets, and creates and replaces the data key. Any member may create a
/// key. If several do, all of their keys stay valid, and the last one in the log encrypts new versions.
/// Methods throw <see cref="EtcdException"/>.</summary>
internal sealed class SecretKeeper(
    NodeContext node, ReplicatedStore store, ChangeSupport changes, DataKeyExchange exchange,
    DataKeyRing ring)
{
    /// <summary>An attempt fails only if the data key is replaced at the same moment.</summary>
    private const int AttemptsMax = 5;

    /// <summary>More than a version adds to a command or to the store, besides its key and bytes.</summary>
    private const int VersionBytes = 512;

    private readonly AsyncMutex _creation = new();

    public SecretCipher Cipher { get; } = new(ring, node.Host.FillSecretly);

    public DataKeyExchange Exchange => exchange;

    public DataKeyRing Ring => ring;

    /// <summary>Stores a new version for each key, and returns their ids.</summary>
    public async Task<Guid[]> AddAsync(
        ReadOnlyMemory<byte>[] keys, SecretContent[] contents, Caller caller, CallToken token)
    {
        for (var attempt = 1; ; attempt++)
        {
            var dataKey = await RequireDataKeyAsync(token);
            var versions = Array.ConvertAll(contents, content => Cipher.Encrypt(content, dataKey));
            var cost = keys.Sum(key => (long)key.Length) + versions.Sum(SizeOf);
            var command = Command.NewSecret(SecretChange.NewAdd(keys, versions));
            var outcome = await store.ProposeAsync(command, caller, cost, token);
            if (outcome.Error != StoreError.DataKeyChanged || attempt == AttemptsMax)
            {
                StoreErrors.ThrowIfAny(outcome.Error);
                return Array.ConvertAll(versions, version => version.Id);
            }
        }
    }

    /// <summary>Encrypts all versions with a new data key. No key or revision changes.</summary>
    public async Task<(ulong DataKey, int Versions)> ReplaceDataKeyAsync(CallToken token)
    {
        RequireKeysFor(await store.ReadAsync(token));
        var dataKey = await CreateDataKeyAsync(token);

        // The store now refuses versions with an earlier key, so this state has all of those.
        var outdated = store.State.Secrets.Versions.Where(one => one.DataKey != 0 && one.DataKey != dataKey);
        List<SecretVersion> batch = [];
        var (bytes, count) = (0L, 0);
        foreach (var version in outdated)
        {
            if (bytes + SizeOf(version) > node.Options.MaxRequestBytes)
            {
                await ProposeBatchAsync();
            }

            batch.Add(Cipher.EncryptAgain(version, dataKey));
            bytes += SizeOf(version);
        }

        await ProposeBatchAsync();
        return (dataKey, count);

        async Task ProposeBatchAsync()
        {
            if (batch.Count > 0)
            {
                await ProposeOwnAsync(SecretChange.NewEncrypt([.. batch]), token);
            }

            (bytes, count) = (0, count + batch.Count);
            batch.Clear();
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

    private static long SizeOf(SecretVersion version) => VersionBytes + version.Cipher.Length;

    private async ValueTask<ulong> RequireDataKeyAsync(CallToken token)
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

    /// <summary>No member stores the entry before it has the key (<see cref="DataKeyGate"/>). So the key is
    /// as durable as the log, whichever members it reaches here.</summary>
    private async Task<ulong> CreateDataKeyAsync(CallToken token)
    {
        await RequireSupportAsync(token);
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

    /// <summary>Returns why a member may run a release without secrets, which is one before 0.8.0; null if
    /// none does.</summary>
    public async Task<string?> FindEarlierReleaseAsync(CallToken token) => store.State.Secrets.IsEnabled
        ? null
        : await changes.TryRequireAsync(token) ?? await exchange.FindObstacleAsync(store.State);

    /// <summary>A member of an earlier release would exit at the first entry with a secret.</summary>
    private async Task RequireSupportAsync(CallToken token)
    {
        var state = store.State;
        if (state.Secrets.IsEnabled)
        {
            return;
        }

        if (await FindEarlierReleaseAsync(token) is { } obstacle)
        {
            throw SecretErrors.NotEnabled(obstacle);
        }

        var current = await store.ReadAsync(token);
        if (!current.Members.All(now => state.Members.Any(asked => asked.Id == now.Id)))
        {
            throw SecretErrors.NotEnabled("a member has just been added");
        }
    }

    private async Task ProposeOwnAsync(SecretChange change, CallToken token) =>
        StoreErrors.ThrowIfAny((await store.ProposeOwnAsync(Command.NewSecret(change), token)).Error);
}
