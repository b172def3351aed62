namespace Checking.Model;

/// <summary>The keys that a request reads or writes, and its possible writes. Omits empty ranges.</summary>
internal static class Footprint
{
    public static KeyRange[] Of(Request request) => [.. All(request).Where(range => !range.IsEmpty)];

    /// <summary>All puts that the request may execute.</summary>
    public static IEnumerable<Put> Puts(Request request) => request switch
    {
        Put put => [put],
        Txn txn => txn.Then.Concat(txn.Else).OfType<Put>(),
        _ => [],
    };

    /// <summary>The puts that a completed request executed.</summary>
    public static IEnumerable<Put> PutsDone(Operation operation) => operation.Request switch
    {
        Put put => [put],
        Txn txn => (((TxnReply)operation.Reply!).Succeeded ? txn.Then : txn.Else).OfType<Put>(),
        _ => [],
    };

    /// <summary>True if the request may delete the key.</summary>
    public static bool MayDelete(Request request, string key) => request switch
    {
        DeleteRange delete => delete.Keys.Contains(key),
        Txn txn => txn.Then.Concat(txn.Else).OfType<DeleteRange>().Any(delete => delete.Keys.Contains(key)),
        _ => false,
    };

    /// <summary>True if the request never changes anything.</summary>
    public static bool OnlyReads(Request request) =>
        request is ReadRange || (request is Txn txn && txn.Then.Concat(txn.Else).All(part => part is ReadRange));

    /// <summary>True if any member may serve the request from local data.</summary>
    public static bool IsSerializable(Request request) =>
        request is ReadRange { Serializable: true }
        || (request is Txn txn && txn.Then.Concat(txn.Else).All(part => part is ReadRange { Serializable: true }));

    /// <summary>True if the response contains a new revision.</summary>
    public static bool Changed(Reply reply) => reply switch
    {
        PutReply => true,
        DeleteReply delete => delete.Deleted > 0,
        TxnReply txn => txn.Replies.Any(Changed),
        _ => false,
    };

    private static IEnumerable<KeyRange> All(Request request) => request switch
    {
        Put put => [new KeyRange(put.Key)],
        DeleteRange delete => [delete.Keys],
        ReadRange read => [read.Keys],
        Txn txn => txn.Compares.Select(compare => compare.Keys).Concat(txn.Then.Concat(txn.Else).SelectMany(All)),
        _ => [],
    };
}
