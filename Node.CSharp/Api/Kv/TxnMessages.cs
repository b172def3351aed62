using Google.Protobuf;
using Google.Protobuf.Collections;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Mvcc;
using Kv.Node.Api.Responses;
using Kv.Node.Protocol;
using Mvcc = Kv.Core.Mvcc;

namespace Kv.Node.Api.Kv;

/// <summary>Converts transactions between protobuf and the core. Invalid ones are refused like in etcd: because of the number of
/// operations, an operation itself, or a branch that writes a key twice.</summary>
internal static class TxnMessages
{
    /// <param name="operationsMax">Maximum number of compares, and of operations per branch (--max-txn-ops).</param>
    /// <exception cref="EtcdException">The transaction is invalid.</exception>
    public static Mvcc.TxnRequest ToCore(Common.Protos.TxnRequest request, int operationsMax)
    {
        var txn = ToCoreLevel(request, operationsMax);
        foreach (var branch in (ReadOnlySpan<RepeatedField<RequestOp>>)[request.Success, request.Failure])
        {
            // Most branches have a single operation, which cannot conflict.
            if (branch is not ([] or [{ RequestTxn: null }]))
            {
                CheckWrites(branch);
            }
        }

        return txn;
    }

    public static TxnResponse ToProto(TxnReply reply, ResponseHeader header, ResponseValues values)
    {
        var response = new TxnResponse { Header = header, Succeeded = reply.Succeeded };
        response.Responses.Capacity = reply.Replies.Length;
        foreach (var inner in reply.Replies)
        {
            response.Responses.Add(ToProto(inner, values));
        }

        return response;
    }

    /// <summary>Returns the number of bytes that a transaction may add to the store. Only the larger branch counts.</summary>
    public static long CostOf(Common.Protos.TxnRequest request) =>
        Math.Max(CostOf(request.Success), CostOf(request.Failure));

    /// <summary>True if the transaction writes nothing and need not be proposed. As in etcd, any nested transaction counts as a
    /// write.</summary>
    public static bool IsReadOnly(Common.Protos.TxnRequest request) =>
        AllRanges(request.Success) && AllRanges(request.Failure);

    /// <summary>True if all ranges of a read-only transaction accept local data.</summary>
    public static bool IsSerializable(Common.Protos.TxnRequest request) =>
        AllSerializable(request.Success) && AllSerializable(request.Failure);

    /// <summary>True if the transaction has only a few operations on single keys. One that writes may also
    /// read the first key of an interval, as a lock does, because the applier chooses the thread for
    /// that.</summary>
    public static bool IsBrief(Common.Protos.TxnRequest request)
    {
        const int operationsMax = 16;
        if (request.Compare.Count + request.Success.Count + request.Failure.Count > operationsMax)
        {
            return false;
        }

        foreach (var compare in request.Compare)
        {
            if (!compare.RangeEnd.IsEmpty)
            {
                return false;
            }
        }

        var isProposed = !IsReadOnly(request);
        return AreBrief(request.Success, isProposed) && AreBrief(request.Failure, isProposed);
    }

    private static Mvcc.TxnRequest ToCoreLevel(Common.Protos.TxnRequest request, int operationsMax)
    {
        var count = Math.Max(request.Compare.Count, Math.Max(request.Success.Count, request.Failure.Count));
        if (count > operationsMax)
        {
            throw EtcdErrors.TooManyOperations;
        }

        var compares = new Mvcc.Compare[request.Compare.Count];
        for (var i = 0; i < compares.Length; i++)
        {
            compares[i] = ToCore(request.Compare[i]);
        }

        return new(compares, ToCore(request.Success, operationsMax - count), ToCore(request.Failure, operationsMax - count));
    }

    private static Mvcc.Compare ToCore(Common.Protos.Compare compare)
    {
        if (compare.Key.IsEmpty)
        {
            throw EtcdErrors.EmptyKey;
        }

        // etcd accepts unknown enum values and then skips the comparison. A condition must never be ignored.
        if (compare.Result is < Common.Protos.Compare.Types.CompareResult.Equal
                or > Common.Protos.Compare.Types.CompareResult.NotEqual
            || compare.Target is < Common.Protos.Compare.Types.CompareTarget.Version
                or > Common.Protos.Compare.Types.CompareTarget.Lease)
        {
            throw new EtcdException(StatusCode.InvalidArgument, "etcdserver: invalid compare");
        }

        // A union field that does not match the target counts as zero, as in etcd.
        var number = compare.Target switch
        {
            Common.Protos.Compare.Types.CompareTarget.Version => compare.Version,
            Common.Protos.Compare.Types.CompareTarget.Create => compare.CreateRevision,
            Common.Protos.Compare.Types.CompareTarget.Mod => compare.ModRevision,
            Common.Protos.Compare.Types.CompareTarget.Lease => compare.Lease,
            _ => 0,
        };
        return new Mvcc.Compare(
            (CompareResult)compare.Result,
            (CompareTarget)compare.Target,
            compare.Key.Memory,
            compare.RangeEnd.Memory,
            number,
            compare.Value.Memory);
    }

    private static Operation[] ToCore(RepeatedField<RequestOp> operations, int operationsMax)
    {
        var converted = new Operation[operations.Count];
        for (var i = 0; i < converted.Length; i++)
        {
            converted[i] = ToCore(operations[i], operationsMax);
        }

        return converted;
    }

    private static Operation ToCore(RequestOp operation, int operationsMax) => operation.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestRange => Operation.NewRange(KvMessages.ToCore(operation.RequestRange)),
        RequestOp.RequestOneofCase.RequestPut => Operation.NewPut(KvMessages.ToCore(operation.RequestPut)),
        RequestOp.RequestOneofCase.RequestDeleteRange => Operation.NewDelete(KvMessages.ToCore(operation.RequestDeleteRange)),
        RequestOp.RequestOneofCase.RequestTxn => Operation.NewTxn(ToCoreLevel(operation.RequestTxn, operationsMax)),
        _ => throw EtcdErrors.KeyNotFound,
    };

    private static ResponseOp ToProto(Reply reply, ResponseValues values)
    {
        var header = ResponseHeaders.Inner(reply.Revision);
        return reply switch
        {
            RangeReply range => new ResponseOp { ResponseRange = KvMessages.ToProto(range, header, values) },
            PutReply put => new ResponseOp { ResponsePut = KvMessages.ToProto(put, header, values) },
            DeleteReply delete => new ResponseOp { ResponseDeleteRange = KvMessages.ToProto(delete, header, values) },
            // As in etcd, the header of a nested transaction has no revision.
            TxnReply txn => new ResponseOp { ResponseTxn = ToProto(txn, new ResponseHeader(), values) },
            _ => throw new InvalidOperationException($"no mapping for {reply.GetType().Name}"),
        };
    }

    /// <summary>Refuses a branch that puts a key twice, or both puts and deletes it. The writes of a nested transaction count for
    /// the enclosing branch, but its own two branches do not conflict with each other.</summary>
    /// <returns>The keys that the branch writes.</returns>
    private static (HashSet<ByteString> Puts, KeyIntervals Deletes) CheckWrites(RepeatedField<RequestOp> branch)
    {
        var puts = new HashSet<ByteString>();
        var deletes = new KeyIntervals();
        foreach (var operation in branch)
        {
            if (operation.RequestCase == RequestOp.RequestOneofCase.RequestDeleteRange)
            {
                var delete = operation.RequestDeleteRange;
                deletes.Add(delete.Key.Memory, delete.RangeEnd.Memory);
            }
        }

        foreach (var operation in branch)
        {
            if (operation.RequestCase == RequestOp.RequestOneofCase.RequestTxn)
            {
                CheckNested(operation.RequestTxn, puts, deletes);
            }
        }

        foreach (var operation in branch)
        {
            if (operation.RequestCase == RequestOp.RequestOneofCase.RequestPut)
            {
                AddPut(operation.RequestPut.Key, puts, deletes);
            }
        }

        return (puts, deletes);
    }

    private static void CheckNested(
        Common.Protos.TxnRequest nested, HashSet<ByteString> puts, KeyIntervals deletes)
    {
        var (putsThen, deletesThen) = CheckWrites(nested.Success);
        var (putsElse, deletesElse) = CheckWrites(nested.Failure);
        putsThen.UnionWith(putsElse);
        foreach (var key in putsThen)
        {
            AddPut(key, puts, deletes);
        }

        deletes.Add(deletesThen);
        deletes.Add(deletesElse);
    }

    private static void AddPut(ByteString key, HashSet<ByteString> puts, KeyIntervals deletes)
    {
        if (deletes.Contains(key.Memory) || !puts.Add(key))
        {
            throw EtcdErrors.DuplicateKey;
        }
    }

    private static long CostOf(IEnumerable<RequestOp> operations)
    {
        long sum = 0;
        foreach (var operation in operations)
        {
            sum += operation.RequestCase switch
            {
                RequestOp.RequestOneofCase.RequestPut => KvMessages.CostOf(operation.RequestPut),
                RequestOp.RequestOneofCase.RequestTxn => CostOf(operation.RequestTxn),
                _ => 0,
            };
        }

        return sum;
    }

    private static bool AreBrief(RepeatedField<RequestOp> operations, bool isProposed)
    {
        foreach (var operation in operations)
        {
            var isBrief = operation.RequestCase switch
            {
                RequestOp.RequestOneofCase.RequestPut => true,
                RequestOp.RequestOneofCase.RequestRange when isProposed =>
                    KvMessages.MayBeBrief(operation.RequestRange),
                RequestOp.RequestOneofCase.RequestRange => operation.RequestRange.RangeEnd.IsEmpty,
                RequestOp.RequestOneofCase.RequestDeleteRange => operation.RequestDeleteRange.RangeEnd.IsEmpty,
                _ => false,
            };
            if (!isBrief)
            {
                return false;
            }
        }

        return true;
    }

    private static bool AllRanges(RepeatedField<RequestOp> operations)
    {
        foreach (var operation in operations)
        {
            if (operation.RequestCase != RequestOp.RequestOneofCase.RequestRange)
            {
                return false;
            }
        }

        return true;
    }

    private static bool AllSerializable(RepeatedField<RequestOp> operations)
    {
        foreach (var operation in operations)
        {
            if (!operation.RequestRange.Serializable)
            {
                return false;
            }
        }

        return true;
    }
}
