using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Changes;

/// <summary>Watchers get a revision as one message, and gRPC clients accept 4 MiB by default. So the cluster
/// refuses a change with larger events, unless the caller allows it.</summary>
internal static class WatcherLimit
{
    private const int Bytes = 4 << 20;

    /// <summary>Whether the keys and values alone exceed the limit. Only the cluster has the exact size,
    /// because a plan may have read no values.</summary>
    public static bool IsSurelyExceededBy(KeyChange change) =>
        change.Differences.Sum(one => BytesOf(one.Before) + BytesOf(one.After)) > Bytes;

    /// <summary>Turns the cluster's refusal into a failure, to which each client adds its own ways
    /// out.</summary>
    public static async Task<TxnResponse> ExplainAsync(ClusterClient client, Task<TxnResponse> sending)
    {
        try
        {
            return await sending.ConfigureAwait(false);
        }
        catch (Exception problem)
            when (problem.AsFailure() is { Kind: FailureKind.Refused, LastError.IsTooLargeForWatchers: true })
        {
            const string Message = "The change would send watchers more than 4 MiB at once, including "
                + "previous values, which stops the watches of many etcd clients.";
            throw client.Fail(FailureKind.NeedsLarge, RpcCode.InvalidArgument, Message);
        }
    }

    private static long BytesOf(KeyValue? row) => row is null ? 0 : (long)row.Key.Length + row.Value.Length;
}
