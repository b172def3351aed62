using System.Text;
using Google.Protobuf;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Secrets;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Secrets;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Common.Protos.Secrets;
using Kv.Node.Storage;

namespace Kv.Node.Api.Secrets;

/// <summary>Handles the service Secrets for gRPC and JSON. Methods throw
/// <see cref="EtcdException"/>.</summary>
internal sealed class SecretCalls(
    ReplicatedStore store, SecretKeeper keeper, ResponseHeaders headers, ResponseLoader loader)
{
    /// <summary>The maximum number of keys in a call. The audit log names all of them.</summary>
    public const int KeysMax = 1_000;

    private const int ValueBytesMax = 512 << 10;

    private const int TypeBytesMax = 256;

    /// <summary>A response ends after the secret that reaches this size. It then stays below gRPC's default
    /// limit, even with the keys of the largest request.</summary>
    private const int ResponseBytes = 1 << 20;

    public async ValueTask<StoreSecretsResponse> StoreAsync(
        StoreSecretsRequest request, Caller caller, CallToken token)
    {
        var keys = KeysOf([.. request.Secrets.Select(secret => secret.Key)]);
        var contents = request.Secrets.Select(ContentOf).ToArray();
        // Only a caller with permission may cause the creation of the data key.
        await store.DemandAsync(state => Check(state, caller, keys, state.Auth.CheckSecretWrite), token);
        var ids = keys.Length > 0 ? await keeper.AddAsync(keys, contents, caller, token) : [];
        return new()
        {
            Header = headers.At(store.State.Revision),
            References = { ids.Select(id => UnsafeByteOperations.UnsafeWrap(SecretReference.Of(id))) },
            HasDates = Array.Exists(contents, content => content.RotateBy > 0),
        };
    }

    public async ValueTask<ReadSecretsResponse> ReadAsync(
        ReadSecretsRequest request, Caller caller, CallToken token)
    {
        var keys = KeysOf([.. request.Keys]);
        await store.ReadAsync(token);
        var plan = new ResponsePlan<Page, ReadSecretsResponse>(
            page => ResponseSize.Of(page.Found.Count, page.Bytes),
            (page, _) =>
                new() { Header = headers.At(page.Revision), Secrets = { page.Found.Select(Decrypt) } },
            FindAndNoteAsync);
        return await loader.RespondAsync(await FindAndNoteAsync(), plan, token);

        async ValueTask<Page> FindAndNoteAsync()
        {
            var state = store.State;
            var page = Find(state, keys, caller);
            var versions = page.Found.Select(one => one.Version).OfType<SecretVersion>();
            await keeper.NoteReaderAsync(state, versions.Where(one => one.DataKey != 0), caller, token);
            return page;
        }
    }

    public async ValueTask<ListSecretsResponse> ListAsync(
        ListSecretsRequest request, Caller caller, CallToken token)
    {
        var (key, end) = (KeysOf([request.Key])[0], request.RangeEnd.Memory);
        var state = await store.ReadAsync(token);
        StoreErrors.ThrowIfAny(state.Auth.CheckList(caller, key, end));
        var page = SecretList.ReadPage(state, key, end, state.Auth.CheckAudit(caller) == StoreError.None);
        page.Header = headers.At(state.Revision);
        return page;
    }

    public async ValueTask<ClearSecretsResponse> ClearAsync(
        ClearSecretsRequest request, Caller caller, CallToken token)
    {
        var reply = await keeper.ClearAsync(KeysOf([request.Key])[0], request.RangeEnd.Memory, caller, token);
        return new() { Header = headers.At(reply.Revision), Destroyed = reply.Destroyed, Keys = reply.Keys };
    }

    public async ValueTask<ReplaceDataKeyResponse> ReplaceDataKeyAsync(
        ReplaceDataKeyRequest request, Caller caller, CallToken token)
    {
        var replacement = await keeper.ReplaceDataKeyAsync(token);
        return new()
        {
            Header = headers.At(store.State.Revision),
            DataKey = DataKeyText.NameOf(replacement.DataKey),
            Versions = replacement.Versions,
            IsContinued = replacement.IsContinued,
            IsInBackup = keeper.HasKeysInBackup,
        };
    }

    public async ValueTask<SaveDataKeysResponse> SaveDataKeysAsync(
        SaveDataKeysRequest request, Caller caller, CallToken token)
    {
        var state = await store.ReadAsync(token);
        StoreErrors.ThrowIfAny(state.Auth.CheckRoot(caller));
        keeper.RequireKeysFor(state);
        // An installation saves the file before the first secret, so the file must have the key for it.
        await keeper.RequireDataKeyAsync(token);
        var file = DataKeyText.Format(keeper.Ring.Keys.Values);
        return new() { Header = headers.At(state.Revision), File = UnsafeByteOperations.UnsafeWrap(file) };
    }

    private static ReadOnlyMemory<byte>[] KeysOf(ByteString[] keys)
    {
        if (keys.Length > KeysMax)
        {
            throw SecretErrors.TooLarge("the request", $"{KeysMax} secrets");
        }

        return [.. keys.Select(key => key.IsEmpty ? throw EtcdErrors.EmptyKey : key.Memory)];
    }

    private static SecretContent ContentOf(NewSecret secret)
    {
        if (secret.Value.Length > ValueBytesMax)
        {
            throw SecretErrors.TooLarge("the secret", $"{ValueBytesMax >> 10} KiB");
        }

        if (secret.RotateBy < 0 || secret.RotateBy > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        {
            throw SecretErrors.InvalidDate;
        }

        return Encoding.UTF8.GetByteCount(secret.Type) > TypeBytesMax
            ? throw SecretErrors.TooLarge("the type of the secret", $"{TypeBytesMax} bytes")
            : new(secret.Value.Memory, secret.Type) { RotateBy = secret.RotateBy };
    }

    private static StoreError Check(
        StoreState state, Caller caller, ReadOnlyMemory<byte>[] keys,
        Func<Caller, ReadOnlyMemory<byte>, ReadOnlyMemory<byte>, StoreError> check) =>
        keys.Select(key => check(caller, key, default))
            .Prepend(state.Auth.CheckUser(caller))
            .FirstOrDefault(error => error != StoreError.None);

    /// <summary>Checks permissions against the users in the same state that is read.</summary>
    private static Page Find(StoreState state, ReadOnlyMemory<byte>[] keys, Caller caller)
    {
        StoreErrors.ThrowIfAny(Check(state, caller, keys, state.Auth.CheckRead));
        List<Found> found = [];
        var bytes = 0L;
        foreach (var key in keys.TakeWhile(_ => bytes < ResponseBytes))
        {
            var row = state.Get(key, 0);
            var version = state.Secrets.Find(SecretReference.IdIn(row));
            if (version is not null)
            {
                StoreErrors.ThrowIfAny(state.Auth.CheckSecretRead(caller, key, default));
            }

            found.Add(new(key, row, version));
            bytes += version?.Cipher.Length ?? 0;
        }

        return new(state.Revision, found, bytes);
    }

    private Secret Decrypt(Found found)
    {
        var secret = new Secret
        {
            Key = UnsafeByteOperations.UnsafeWrap(found.Key),
            ModRevision = found.Row?.ModRevision ?? 0,
            Version = found.Row?.Version ?? 0,
        };
        if (SecretReference.IdIn(found.Row) is var id && id == Guid.Empty)
        {
            return secret;
        }

        secret.Reference = UnsafeByteOperations.UnsafeWrap(SecretReference.Of(id));
        if (found.Version is not { DataKey: not 0 } version)
        {
            secret.IsLost = true;
            return secret;
        }

        var content = keeper.Cipher.Decrypt(version);
        (secret.Value, secret.Type) = (UnsafeByteOperations.UnsafeWrap(content.Value), content.Type);
        return secret;
    }

    private sealed record Found(ReadOnlyMemory<byte> Key, Row? Row, SecretVersion? Version);

    private sealed record Page(long Revision, List<Found> Found, long Bytes);
}
