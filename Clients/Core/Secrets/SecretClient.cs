using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Secrets;

/// <summary>The calls for secrets, for all clients. Writing a secret takes two steps: <see cref="StoreAsync"/>
/// returns a reference, and any ordinary write then sets the key to it. So conditions, leases, comments and
/// atomic changes work for secrets as they do for other values.</summary>
internal sealed class SecretClient(ClusterClient client, Call call)
{
    private const int KeysMax = 1_000;

    private const int ReadsMax = 10;

    /// <summary>A request with this many bytes, and one more secret, still fits a member's default
    /// limit.</summary>
    private const int RequestBytes = 512 << 10;

    /// <summary>The time that a member gets to encrypt all versions again.</summary>
    public static readonly TimeSpan ReplacementTimeout = TimeSpan.FromMinutes(30);

    /// <summary>Repeats a read of keys and their secrets that a rotation, a compaction or a restore has
    /// interrupted. So all values belong to one revision.</summary>
    public static async Task<T> RereadAsync<T>(Func<Task<T>> read)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await ClusterClient.RereadAsync(read).ConfigureAwait(false);
            }
            catch (Exception problem) when (attempt < ReadsMax && problem.Is(FailureKind.Conflict))
            {
                // The next attempt reads a newer revision.
            }
        }
    }

    /// <summary>Stores a new version for each key, and returns their references. No key changes.</summary>
    public async Task<List<byte[]>> StoreAsync(IReadOnlyList<NewSecret> secrets)
    {
        if (secrets.FirstOrDefault(secret => secret.Value.Length > SecretValues.BytesMax) is { } large)
        {
            var message = $"The secret '{KvText.Decode(large.Key)}' has {large.Value.Length} bytes, and the "
                + $"limit is {SecretValues.BytesMax >> 10} KiB.";
            throw client.Fail(FailureKind.Invalid, RpcCode.InvalidArgument, message);
        }

        List<byte[]> references = [];
        while (references.Count < secrets.Count)
        {
            var batch = BatchOf(secrets, references.Count, secret => secret.Key.Length + secret.Value.Length);
            var bytes = batch.Sum(one => one.Value.Length);
            var request = new StoreSecretsRequest { Secrets = batch };
            var stored = await SendAsync(request, bytes).ConfigureAwait(false);
            if (!stored.HasDates && batch.Any(one => one.RotateBy > 0))
            {
                const string Message = "A date for a rotation needs Kv 0.9.0 or later on every member.";
                throw client.Fail(FailureKind.Unsupported, RpcCode.Unimplemented, Message);
            }

            references.AddRange(stored.References);
        }

        return references;
    }

    /// <summary>Returns the current version of a key, and fails if the key is not a secret.</summary>
    public async Task<StoredSecret> ReadAsync(byte[] key)
    {
        var secret = (await FindAsync([key]).ConfigureAwait(false))[0];
        if (secret.Reference.Length > 0)
        {
            return secret;
        }

        var name = KvText.Decode(key);
        var failure = secret.ModRevision == 0
            ? new Failure(FailureKind.KeyNotFound, RpcCode.NotFound, $"The key '{name}' does not exist.")
            : new Failure(FailureKind.Invalid, RpcCode.InvalidArgument, $"The key '{name}' is not a secret.");
        throw client.Fail(failure with { Request = key });
    }

    /// <summary>Returns a result for each key, also for those that are missing or plain.</summary>
    public async Task<List<StoredSecret>> FindAsync(IReadOnlyList<byte[]> keys)
    {
        List<StoredSecret> found = [];
        while (found.Count < keys.Count)
        {
            var request = new ReadSecretsRequest { Keys = BatchOf(keys, found.Count, key => key.Length) };
            found.AddRange((await SendAsync(request).ConfigureAwait(false)).Secrets);
        }

        if (found.Find(secret => secret.IsLost) is { } lost)
        {
            var message = $"The secret '{KvText.Decode(lost.Key)}' has no value, because the cluster was "
                + "restored without its data key, or has taken the key over from etcd. "
                + "Write the secret again.";
            throw client.Fail(FailureKind.Refused, RpcCode.DataLoss, message);
        }

        return found;
    }

    /// <summary>Returns the secrets among these rows, by the names of their keys. Without a secret, it makes
    /// no call. Only current versions can be read, so it fails with <see cref="FailureKind.Conflict"/> if a
    /// secret has changed since its row was read.</summary>
    public async Task<Dictionary<string, StoredSecret>> RevealAsync(IEnumerable<KeyValue> rows)
    {
        var secrets = rows.Where(row => SecretValues.IsReference(row.Value)).ToList();
        var found = await FindAsync([.. secrets.Select(row => row.Key)]).ConfigureAwait(false);
        Dictionary<string, StoredSecret> byName = [];
        foreach (var (row, secret) in secrets.Zip(found, (row, secret) => (row, secret)))
        {
            var name = KvText.Decode(row.Key);
            if (!secret.Reference.SequenceEqual(row.Value))
            {
                var message = $"The secret '{name}' has changed, and only its current version can be read.";
                throw client.Conflict(message, row);
            }

            byName[name] = secret;
        }

        return byName;
    }

    /// <summary>Describes the current secrets of a range. A folder's result leaves out the output of
    /// tasks.</summary>
    public async Task<List<SecretInfo>> ListAsync(byte[] key, byte[]? rangeEnd)
    {
        List<SecretInfo> found = [];
        for (var request = new ListSecretsRequest { Key = key, RangeEnd = rangeEnd }; ;)
        {
            var page = await SendAsync(request).ConfigureAwait(false);
            found.AddRange(page.Secrets.Where(one => rangeEnd is null || !TaskKeys.IsOwn(one.Key)));
            if (!page.More)
            {
                return found;
            }

            request = request with { Key = [.. page.Secrets.Last().Key, 0] };
        }
    }

    /// <summary>Destroys all versions but the current ones. A repeated call could destroy a later version,
    /// so it is sent once.</summary>
    public Task<ClearSecretsResponse> ClearAsync(byte[] key, byte[]? rangeEnd) =>
        SendAsync(new ClearSecretsRequest { Key = key, RangeEnd = rangeEnd });

    public async Task<ReplaceDataKeyResponse> ReplaceDataKeyAsync()
    {
        var patient = new SecretClient(client, call with { Timeout = call.Timeout ?? ReplacementTimeout });
        try
        {
            return await patient.SendAsync(new ReplaceDataKeyRequest()).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.AsFailure() is { } failure && MayHaveBegun(failure))
        {
            var message = $"{failure.Message.TrimEnd('.')}. {DataKeyFile.Unfinished}";
            throw client.Fail(failure with { Message = message });
        }
    }

    /// <summary>Returns the file that the restore of a snapshot needs. A cluster without a data key
    /// creates one.</summary>
    public async Task<byte[]> SaveDataKeysAsync() =>
        (await SendAsync(new SaveDataKeysRequest()).ConfigureAwait(false)).File;

    private static bool MayHaveBegun(Failure failure) =>
        failure.Code is not (RpcCode.PermissionDenied or RpcCode.Unauthenticated or RpcCode.InvalidArgument)
        && failure.Kind is FailureKind.OutcomeUnknown or FailureKind.Unavailable or FailureKind.Refused
        && failure.Errors.Any(static error => error.Fault is AttemptFault.NoResponse
            || (error.Fault is AttemptFault.Refused && !error.Message.Contains("lacks the data key")));

    private static T[] BatchOf<T>(IReadOnlyList<T> items, int start, Func<T, int> sizeOf)
    {
        List<T> batch = [];
        for (var bytes = 0; bytes < RequestBytes && batch.Count < Math.Min(KeysMax, items.Count - start);)
        {
            batch.Add(items[start + batch.Count]);
            bytes += sizeOf(batch[batch.Count - 1]);
        }

        return [.. batch];
    }

    private async Task<T> SendAsync<T>(ApiRequest<T> request, int bytes = 0)
        where T : Response
    {
        try
        {
            // These calls make no revision, so they have no comment, and are no part of a change.
            var plain = call with { Comment = null, Command = null, Undoes = 0 };
            var policy = CallPolicy.Of(request) with { Bytes = bytes };
            return await client.SendAsync(request, policy, plain).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsUnsupported())
        {
            var error = problem.AsFailure()!.LastError;
            var older = request is ListSecretsRequest ? " or a release of Kv before 0.9.0" : "";
            var message = error?.Has("secrets need") == true
                ? error.Detail
                : $"secrets need kvnode on every member, but {error?.Endpoint} runs etcd{older}";
            throw client.Fail(FailureKind.Unsupported, RpcCode.Unimplemented, message);
        }
    }
}
