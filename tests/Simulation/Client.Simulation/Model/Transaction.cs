namespace Kv.ClientSimulation;

/// <summary>Runs the reads and writes of one request. The caller commits them.</summary>
internal sealed class Transaction(Cluster cluster, Action<IWrite> beforeWrite)
{
    private Store Store => cluster.Store;

    public RangeResponse Range(RangeRequest request)
    {
        if (request.Revision > Store.Revision)
        {
            throw RefusalException.FutureRevision;
        }

        if (request.Revision > 0 && request.Revision < Store.Compacted)
        {
            throw RefusalException.Compacted;
        }

        var revision = request.Revision > 0 ? request.Revision : long.MaxValue;
        var rows = Store.Read(new(request.Key, request.RangeEnd), revision);
        var count = rows.Count;
        rows.RemoveAll(row => request.CountOnly
            || row.ModRevision < request.MinModRevision
            || (request.MaxCreateRevision > 0 && row.CreateRevision > request.MaxCreateRevision));
        if (request.SortTarget == SortTarget.Create)
        {
            rows = [.. rows.OrderBy(row => row.CreateRevision)];
        }

        if (request.SortOrder == SortOrder.Descend)
        {
            rows.Reverse();
        }

        var limit = request.Limit > 0 ? (int)request.Limit : int.MaxValue;
        return new() { Kvs = [.. rows.Take(limit)], More = rows.Count > limit, Count = count };
    }

    public Response Put(PutRequest request)
    {
        if (request.Lease != 0 && !cluster.Leases.Exists(request.Lease))
        {
            throw RefusalException.NoLease;
        }

        beforeWrite(request);
        var lease = request.IgnoreLease ? Store.Get(request.Key)?.Lease ?? 0 : request.Lease;
        Store.Put(request.Key, request.Value, lease);
        return new();
    }

    public DeleteRangeResponse Delete(DeleteRangeRequest request)
    {
        beforeWrite(request);
        var rows = Store.Read(new(request.Key, request.RangeEnd));
        rows.ForEach(row => Store.Delete(row.Key));
        return new() { Deleted = rows.Count };
    }

    /// <summary>Needs no rollback: in the clients' transactions, only the first write can fail.</summary>
    public TxnResponse Txn(TxnRequest request)
    {
        var holds = request.Compare.All(Holds);
        var operations = holds ? request.Success : request.Failure;
        return new() { Succeeded = holds, Responses = Array.ConvertAll(operations, Run) };
    }

    private static bool Holds(Compare compare, KeyValue row)
    {
        var order = compare.Target switch
        {
            CompareTarget.Create => row.CreateRevision.CompareTo(compare.CreateRevision!.Value),
            CompareTarget.Mod => row.ModRevision.CompareTo(compare.ModRevision!.Value),
            CompareTarget.Lease => row.Lease.CompareTo(compare.Lease!.Value),
            _ => throw new NotSupportedException($"The model cannot compare the {compare.Target}."),
        };
        return compare.Result switch
        {
            CompareResult.Equal => order == 0,
            CompareResult.Greater => order > 0,
            CompareResult.Less => order < 0,
            _ => order != 0,
        };
    }

    private bool Holds(Compare compare) => Store.Read(new(compare.Key, compare.RangeEnd))
        .DefaultIfEmpty(KeyValue.Empty)
        .All(row => Holds(compare, row));

    private ResponseOp Run(RequestOp operation) => operation switch
    {
        { Range: { } range } => new() { Range = Range(range) },
        { Put: { } put } => new() { Put = Put(put) },
        { DeleteRange: { } delete } => new() { DeleteRange = Delete(delete) },
        _ => new() { Txn = Txn(operation.Txn!) },
    };
}
