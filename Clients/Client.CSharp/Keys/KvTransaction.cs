using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Builds operations that run atomically, at one revision, if all conditions hold. It is not thread-safe.</summary>
public sealed class KvTransaction
{
    private readonly Func<KvTransaction, CancellationToken, Task<KvTransactionResult>> _commit;
    private readonly TxnRequest _request = new();
    private bool _isElse;
    private bool _writes;

    internal KvTransaction(Connection connection) => _commit = (built, stop) => built.RunAsync(connection, stop);

    internal KvTransaction(KvTransactionResult result) => _commit = (_, _) => Task.FromResult(result);

    /// <summary>Adds a condition.</summary>
    /// <exception cref="InvalidOperationException">It comes after <see cref="Else"/>.</exception>
    public KvTransaction If(KvCondition condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        _request.Compare.Add(_isElse ? throw new InvalidOperationException("conditions must come before Else") : condition.Wire);
        return this;
    }

    /// <summary>Makes the following operations run instead if a condition does not hold.</summary>
    public KvTransaction Else()
    {
        _isElse = true;
        return this;
    }

    /// <summary>Reads a key into <see cref="KvTransactionResult.Entries"/>.</summary>
    public KvTransaction Get(string key) => Add(new() { RequestRange = new() { Key = Ranges.Key(key) } });

    /// <summary>Writes a key, which ends with the lease if there is one.</summary>
    public KvTransaction Put(string key, KvValue value, KvLease? lease = null) =>
        Add(new() { RequestPut = new() { Key = Ranges.Key(key), Value = value.Wire, Lease = lease?.Id ?? 0 } });

    /// <summary>Deletes a key.</summary>
    public KvTransaction Delete(string key) => Add(new() { RequestDeleteRange = new() { Key = Ranges.Key(key) } });

    /// <summary>Deletes all keys with a prefix, which must not be empty.</summary>
    public KvTransaction DeletePrefix(string prefix) =>
        Add(new() { RequestDeleteRange = new() { Key = Ranges.Key(prefix), RangeEnd = Ranges.PrefixEnd(Ranges.Key(prefix)) } });

    /// <summary>Runs the transaction. A condition that does not hold is no exception: check
    /// <see cref="KvTransactionResult.Succeeded"/>.</summary>
    /// <exception cref="KvOutcomeUnknownException">The transaction may have been applied.</exception>
    public Task<KvTransactionResult> CommitAsync(CancellationToken cancellationToken = default) => _commit(this, cancellationToken);

    /// <summary>Writes a key that must exist, and keeps its lease.</summary>
    internal KvTransaction Update(string key, KvValue value) =>
        Add(new() { RequestPut = new() { Key = Ranges.Key(key), Value = value.Wire, IgnoreLease = true } });

    private async Task<KvTransactionResult> RunAsync(Connection connection, CancellationToken stop)
    {
        var request = _request.Clone();
        if (request is { Success.Count: 0, Failure.Count: 0, Compare: [var first, ..] })
        {
            // Without any operation, a member would check the conditions against its own copy, which may be stale.
            request.Success.Add(new RequestOp { RequestRange = new() { Key = first.Key, CountOnly = true } });
        }

        var response = await (_writes
            ? connection.WriteAsync(Rpc.Txn, request, stop: stop)
            : connection.ReadAsync(Rpc.Txn, request, stop: stop)).ConfigureAwait(false);
        var reads = response.Responses.Take((response.Succeeded ? _request.Success : _request.Failure).Count).Where(one => one.ResponseRange is not null);
        return new(response.Succeeded, response.Header.Revision, [.. reads.Select(one => KvEntry.First(one.ResponseRange))]);
    }

    private KvTransaction Add(RequestOp operation)
    {
        (_isElse ? _request.Failure : _request.Success).Add(operation);
        _writes |= operation.RequestRange is null;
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
