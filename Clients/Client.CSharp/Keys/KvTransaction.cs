using Kv.Client.Core.Calls;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>Builds operations that run atomically, at one revision, if all conditions hold. It is not thread-safe.</summary>
public sealed class KvTransaction
{
    private readonly Func<KvTransaction, CancellationToken, Task<KvTransactionResult>> _commit;
    private readonly List<Compare> _conditions = [];
    private readonly List<RequestOp> _then = [];
    private readonly List<RequestOp> _else = [];
    private readonly List<(PutRequest Put, NewSecret Secret)> _secrets = [];
    private bool _isElse;
    private bool _allowsLarge;
    private string? _comment;

    internal KvTransaction(ClusterClient client) => _commit = (built, stop) => built.RunAsync(client, stop);

    internal KvTransaction(KvTransactionResult result) => _commit = (_, _) => Task.FromResult(result);

    /// <summary>Adds a condition.</summary>
    /// <exception cref="InvalidOperationException">It comes after <see cref="Else"/>.</exception>
    public KvTransaction If(KvCondition condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        _conditions.Add(
            _isElse
                ? throw new InvalidOperationException("conditions must come before Else")
                : condition.Wire);
        return this;
    }

    /// <summary>Makes the following operations run instead if a condition does not hold.</summary>
    public KvTransaction Else()
    {
        _isElse = true;
        return this;
    }

    /// <summary>Reads a key into <see cref="KvTransactionResult.Entries"/>.</summary>
    public KvTransaction Get(string key) => Add(new() { Range = new() { Key = Ranges.Key(key) } });

    /// <summary>Writes a key, which ends with the lease if there is one.</summary>
    public KvTransaction Put(string key, KvValue value, KvLease? lease = null) =>
        Add(new()
        {
            Put = new() { Key = Ranges.Key(key), Value = value.PlainFor(key), Lease = lease?.Id ?? 0 },
        });

    /// <summary>Writes text as a secret, which ends with the lease if there is one.</summary>
    public KvTransaction PutSecret(string key, string text, KvLease? lease = null) =>
        AddSecret(key, text, SecretValues.Text, lease);

    /// <summary>Writes bytes as a secret, which ends with the lease if there is one.</summary>
    public KvTransaction PutSecret(string key, byte[] bytes, KvLease? lease = null) =>
        AddSecret(key, bytes, SecretValues.Bytes, lease);

    /// <summary>Deletes a key.</summary>
    public KvTransaction Delete(string key) => Add(new() { DeleteRange = new() { Key = Ranges.Key(key) } });

    /// <summary>Deletes all keys with a prefix, which must not be empty.</summary>
    public KvTransaction DeletePrefix(string prefix)
    {
        var start = Ranges.Key(prefix);
        return Add(new() { DeleteRange = new() { Key = start, RangeEnd = KeyBytes.PrefixEnd(start) } });
    }

    /// <summary>Says why the change is made, in up to 1,000 bytes. The history shows the comment.</summary>
    public KvTransaction WithComment(string comment)
    {
        _comment = comment;
        return this;
    }

    /// <summary>Allows the transaction to send watchers more than 4 MiB, including previous values. That
    /// stops the watches of etcd clients with gRPC's default limit.</summary>
    public KvTransaction AllowLarge()
    {
        _allowsLarge = true;
        return this;
    }

    /// <summary>Runs the transaction. A condition that does not hold is no exception: check
    /// <see cref="KvTransactionResult.Succeeded"/>.</summary>
    /// <exception cref="KvOutcomeUnknownException">The transaction may have been applied.</exception>
    public Task<KvTransactionResult> CommitAsync(CancellationToken cancellationToken = default) => _commit(this, cancellationToken);

    /// <summary>Writes a key that must exist, and keeps its lease.</summary>
    internal KvTransaction Update(string key, KvValue value) =>
        Add(new() { Put = new() { Key = Ranges.Key(key), Value = value.PlainFor(key), IgnoreLease = true } });

    /// <summary>Gives the secrets that this transaction has put so far a date for their rotation. The date
    /// deletes nothing.</summary>
    /// <exception cref="InvalidOperationException">The transaction has no secret.</exception>
    public KvTransaction RotateBy(DateTimeOffset date)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(date, DateTimeOffset.UnixEpoch);
        if (_secrets.Count == 0)
        {
            throw new InvalidOperationException("Call RotateBy after PutSecret.");
        }

        _secrets.ForEach(one => one.Secret.RotateBy = date.ToUnixTimeMilliseconds());
        return this;
    }

    /// <summary>Whether a transaction exceeds etcd's default limits, but has the form of a change.</summary>
    private static bool IsLargeChange(TxnRequest request) =>
        request is { Success: [_, ..], Failure: [] }
        && request.Success.All(one => one.Range is null)
        && (Math.Max(request.Success.Length, request.Compare.Length) > TxnRequest.OperationsDefault
            || request.CountWrittenBytes() > 1 << 20);

    private async Task<KvTransactionResult> RunAsync(ClusterClient client, CancellationToken stop)
    {
        await StoreSecretsAsync(client, stop).ConfigureAwait(false);
        var request =
            new TxnRequest { Compare = [.. _conditions], Success = [.. _then], Failure = [.. _else] };
        var counts = (Then: _then.Count, Else: _else.Count);
        if (request is { Success: [], Failure: [], Compare: [var first, ..] })
        {
            // Without any operation, a member would check the conditions against its own copy, which may be stale.
            request.Success = [new() { Range = new() { Key = first.Key, CountOnly = true } }];
        }

        var call = new Call(stop) { Comment = _comment };
        var sending = IsLargeChange(request)
            ? SendChangeAsync(client, request, call)
            : client.SendAsync(request, call);
        var response = await sending.ConfigureAwait(false);
        var reads = response.Responses.Take(response.Succeeded ? counts.Then : counts.Else)
            .Select(one => one.Range);
        return new(
            response.Succeeded, response.Header.Revision,
            [.. reads.OfType<RangeResponse>().Select(KvEntry.First)]);
    }

    private Task<TxnResponse> SendChangeAsync(ClusterClient client, TxnRequest request, Call call)
    {
        var change = new ApplyRequest { Txn = request, AllowLarge = _allowsLarge };
        return WatcherLimit.ExplainAsync(client, new ChangeCall(client).SendAsync(change, call));
    }

    /// <summary>Gives the put of each secret the reference to its new version.</summary>
    private async Task StoreSecretsAsync(ClusterClient client, CancellationToken stop)
    {
        if (_secrets.Count == 0)
        {
            return;
        }

        var references = await new SecretClient(client, stop)
            .StoreAsync(_secrets.ConvertAll(one => one.Secret)).ConfigureAwait(false);
        foreach (var ((put, _), reference) in _secrets.Zip(references))
        {
            put.Value = reference;
        }
    }

    private KvTransaction AddSecret(string key, KvValue value, string type, KvLease? lease)
    {
        var put = new PutRequest { Key = Ranges.Key(key), Lease = lease?.Id ?? 0 };
        _secrets.Add((put, new() { Key = put.Key, Value = value.Wire, Type = type }));
        return Add(new() { Put = put });
    }

    private KvTransaction Add(RequestOp operation)
    {
        (_isElse ? _else : _then).Add(operation);
        return this;
    }
}

/// <summary>The result of a <see cref="KvTransaction"/>.</summary>
public sealed class KvTransactionResult
{
    internal KvTransactionResult(bool succeeded, long revision, KvEntry?[] entries) => (Succeeded, Revision, Entries) = (succeeded, revision, entries);

    /// <summary>Whether all conditions held.</summary>
    public bool Succeeded { get; }

    /// <summary>The store's revision after the transaction.</summary>
    public long Revision { get; }

    /// <summary>The result of each <see cref="KvTransaction.Get"/> that ran, in order; null for a missing key.</summary>
    public IReadOnlyList<KvEntry?> Entries { get; }
}
