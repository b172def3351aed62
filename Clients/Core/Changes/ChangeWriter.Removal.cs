// Removes many keys: by their ranges if possible, and otherwise by their names.

using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Changes;

internal sealed partial class ChangeWriter
{
    /// <inheritdoc cref="PlanAsync"/>
    public async Task<KeyRemoval> PlanRemovalAsync(RemoveIntent intent, Call call)
    {
        try
        {
            return await ClusterClient
                .RereadAsync(() => new ChangePlanner(client, call).PlanRemovalAsync(intent))
                .ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.PermissionDenied))
        {
            var failure = problem.AsFailure()!;
            var message = $"{failure.Message}: removing many keys needs permission to read and write them";
            throw client.Fail(failure with { Message = message });
        }
    }

    /// <summary>Removes keys, in one revision if the cluster takes that many operations. As in etcd, the
    /// <see cref="WatcherLimit"/> does not apply.</summary>
    public async Task<DeleteRangeResponse> RemoveAsync(KeyRemoval removal, Call call)
    {
        var intent = removal.Intent;
        if (removal.Count == 0)
        {
            return new() { Header = removal.Header };
        }

        if (await TryRemoveRangesAsync(removal, call).ConfigureAwait(false) is { } removed)
        {
            return removed;
        }

        var planner = new ChangePlanner(client, call, intent.IsReviewed ? removal.Revision : 0);
        var change = await planner.PlanAsync(intent).ConfigureAwait(false);
        var written = await WriteAsync(change, call).ConfigureAwait(false);
        return new()
        {
            Header = _header ?? removal.Header,
            Deleted = written.Count,
            PrevKvs = intent.ReturnsKeys ? [.. written.Select(one => one.Before!)] : [],
        };
    }

    /// <summary>Returns null if nothing was removed, because the keys must be named one by one.</summary>
    private async Task<DeleteRangeResponse?> TryRemoveRangesAsync(KeyRemoval removal, Call call)
    {
        if (removal.ToTransaction() is not { } transaction)
        {
            return null;
        }

        // Only an ordinary transaction reports what it has deleted.
        var isOrdinary = transaction.Success.Length <= ChangeCall.SmallOperationsMax
            && !removal.Intent.IsReviewed;
        foreach (var operation in transaction.Success)
        {
            operation.DeleteRange!.PrevKv = isOrdinary && removal.Intent.ReturnsKeys;
        }

        TxnResponse response;
        try
        {
            response = await Guard(transaction, SendGuardedAsync).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.Is(FailureKind.TooLarge)
            || problem.AsFailure() is { Kind: FailureKind.Refused, LastError.IsRequestTooLarge: true })
        {
            return null;
        }

        if (!response.Succeeded)
        {
            return null;
        }

        var results = response.Responses.Select(one => one.DeleteRange!).ToList();
        List<KeyValue> planned = removal.Intent.ReturnsKeys ? removal.Listed : [];
        return new()
        {
            Header = response.Header,
            Deleted = isOrdinary ? results.Sum(one => one.Deleted) : removal.Count,
            PrevKvs = [.. isOrdinary ? results.SelectMany(one => one.PrevKvs) : planned],
        };

        Task<TxnResponse> SendGuardedAsync(TxnRequest guarded) => isOrdinary
            ? client.SendAsync(guarded, call)
            : _changes.SendAsync(new() { Txn = guarded, Counts = removal.Counts, AllowLarge = true }, call);
    }
}
