namespace Kv.ClientSimulation;

/// <summary>Formats messages for traces and violations.</summary>
internal static class Describe
{
    public static string Request(object? request) => request switch
    {
        RangeRequest range => $"range {range.Key.Text().TrimEnd('\0')} at {range.Revision}",
        PutRequest put => $"put {put.Key.Text()} = {put.Value.Text()} with lease {put.Lease:x}",
        DeleteRangeRequest delete => $"delete {delete.Key.Text()}",
        TxnRequest txn => $"txn {Branch(txn.Success)} else {Branch(txn.Failure)}",
        ApplyRequest change => $"apply {Request(change.Txn)}",
        WatchCreateRequest watch => $"watch {watch.Key.Text().TrimEnd('\0')} from {watch.StartRevision}",
        LeaseRequest<LeaseResponse> lease => $"{lease.GetType().Name} {lease.Id:x}",
        LeaseRevokeRequest lease => $"{lease.GetType().Name} {lease.Id:x}",
        _ => $"{request?.GetType().Name}",
    };

    public static string Response(Response response)
    {
        var details = response switch
        {
            RangeResponse range => $"{range.Kvs.Length} of {range.Count} keys",
            TxnResponse txn => txn.Succeeded ? "success" : "failure",
            LeaseResponse lease => $"lease {lease.Id:x} for {lease.Ttl} s",
            WatchResponse { Canceled: true } watch =>
                $"canceled {watch.CompactRevision} {watch.CancelReason}",
            WatchResponse { Created: true } => "created",
            WatchResponse watch => $"events {Rows(watch.Events.Select(change => change.Kv))}",
            _ => "done",
        };
        return $"{details} (cluster {response.Header.ClusterId:x}, revision {response.Header.Revision})";
    }

    public static string Rows(IEnumerable<KeyValue> rows) =>
        $"[{string.Join(", ", rows.Select(row => $"{row.Key.Text()}@{row.ModRevision}"))}]";

    private static string Branch(RequestOp[] all) => $"[{string.Join(", ", all.Select(Operation))}]";

    private static string Operation(RequestOp one) =>
        Request(one.Range ?? one.Put ?? one.DeleteRange ?? (object?)one.Txn);
}
