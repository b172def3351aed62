using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kv.Node.Storage.Values;
using Kv.Simulation.Network;
using Kv.Simulation.Workload;
using Row = Kv.Core.Mvcc.Row;

namespace Kv.Simulation.Checkers;

/// <summary>Checks that KV operations and transactions are linearizable (Herlihy and Wing): one order of all operations
/// explains every response, and agrees with the times of calls and responses. The <see cref="Ledger"/> provides this
/// order: a write is at its revision, a read right after the revision in its header. A request without a response may
/// have been executed once at any time after its call, or never.</summary>
internal sealed class Linearizability(Ledger ledger, IReadOnlyList<Operation> operations)
{
    private readonly HashSet<long> _claimed = [];

    /// <exception cref="Violation">A response cannot be explained.</exception>
    public void Check()
    {
        foreach (var operation in operations.Where(operation => operation.Kind == AnswerKind.Value))
        {
            Explain(operation);
        }

        CheckTimes();
        CheckValues();
    }

    private static Violation Broken(string rule, Operation operation, string why) =>
        new(rule, $"{operation.Request} of client {operation.Client}, called {operation.Called}, returned {operation.Returned}: "
            + $"{operation.Response}: {why}");

    private void Explain(Operation operation)
    {
        switch (operation.Request, operation.Response)
        {
            case (PutRequest put, PutResponse answer):
                Demand(operation, answer.Header.Revision, [put]);
                break;
            case (DeleteRangeRequest delete, DeleteRangeResponse answer):
                ExplainDelete(operation, delete, answer);
                break;
            case (TxnRequest txn, TxnResponse answer):
                ExplainTxn(operation, txn, answer);
                break;
            case (ApplyRequest change, TxnResponse { Succeeded: true } answer):
                PutRequest[] puts = [.. change.Txn.Success.Select(op => op.RequestPut)];
                Demand(operation, answer.Header.Revision, puts);
                break;
            case (RangeRequest range, RangeResponse answer):
                ExplainRange(operation, range, answer);
                break;
            default:
                break;
        }
    }

    /// <summary>Requires that a revision consists of exactly these puts.</summary>
    private void Demand(Operation operation, long revision, PutRequest[] puts)
    {
        var rows = ledger.At(revision);
        var isSo = rows.Count == puts.Length && puts.Zip(rows).All(pair =>
            !pair.Second.IsTombstone && Is(pair.Second.Key, pair.First.Key) && Is(ValueReader.Read(pair.Second), pair.First.Value)
            && pair.Second.Lease == pair.First.Lease);
        if (!isSo)
        {
            throw Broken("linearizability", operation, $"revision {revision} is {Show(rows)}");
        }

        Claim(operation, revision);
    }

    private void ExplainDelete(Operation operation, DeleteRangeRequest request, DeleteRangeResponse answer)
    {
        var revision = answer.Header.Revision;
        var before = Rows(request.Key, request.RangeEnd, answer.Deleted > 0 ? revision - 1 : revision);
        var rows = ledger.At(revision);
        if (before.Count != answer.Deleted
            || (answer.Deleted > 0 && !(rows.Count == before.Count && rows.All(row => row.IsTombstone)
                && rows.Select(row => Ledger.TextOf(row.Key)).Order().SequenceEqual(before.Select(row => Ledger.TextOf(row.Key)).Order()))))
        {
            throw Broken("linearizability", operation, $"the previous rows were {Show(before)}; revision {revision} is {Show(rows)}");
        }

        if (answer.Deleted > 0)
        {
            Claim(operation, revision);
        }
    }

    private void ExplainTxn(Operation operation, TxnRequest request, TxnResponse answer)
    {
        var revision = answer.Header.Revision;
        var puts = (answer.Succeeded ? request.Success : request.Failure)
            .Where(op => op.RequestPut is not null).Select(op => op.RequestPut).ToArray();
        var deletes = answer.Succeeded && request.Success is [{ RequestDeleteRange: not null }];
        var isChange = puts.Length > 0 || (deletes && answer.Responses[0].ResponseDeleteRange.Deleted > 0);
        var compare = request.Compare[0];
        var row = ledger.Get(compare.Key.ToStringUtf8(), isChange ? revision - 1 : revision);
        var holds = compare.TargetUnionCase switch
        {
            Compare.TargetUnionOneofCase.ModRevision => (row?.ModRevision ?? 0) == compare.ModRevision,
            Compare.TargetUnionOneofCase.CreateRevision => (row?.CreateRevision ?? 0) == compare.CreateRevision,
            _ => row is not null && Is(ValueReader.Read(row), compare.Value),
        };
        if (holds != answer.Succeeded)
        {
            throw Broken("linearizability", operation, $"the key was {(row is null ? "missing" : Show([row]))}");
        }

        if (puts.Length > 0)
        {
            Demand(operation, revision, puts);
        }
        else if (isChange)
        {
            Claim(operation, revision);
        }

        if (!answer.Succeeded && answer.Responses.Count > 0)
        {
            DemandRows(operation, request.Failure[0].RequestRange, answer.Responses[0].ResponseRange, revision);
        }
    }

    private void ExplainRange(Operation operation, RangeRequest request, RangeResponse answer) =>
        DemandRows(operation, request, answer, request.Revision > 0 ? request.Revision : answer.Header.Revision);

    private void DemandRows(Operation operation, RangeRequest request, RangeResponse answer, long revision)
    {
        var rows = Rows(request.Key, request.RangeEnd, revision);
        if (rows.Count != answer.Kvs.Count || !rows.Zip(answer.Kvs).All(pair => Is(pair.First, pair.Second)))
        {
            throw Broken(
                request.Serializable ? "serializable-read" : "linearizability", operation,
                $"revision {revision} had {Show(rows)}");
        }
    }

    /// <summary>A response must not have an older revision than a response received before the call, nor one that did
    /// not exist yet.</summary>
    private void CheckTimes()
    {
        var answered = operations.Where(o => o.Kind == AnswerKind.Value).ToArray();
        var byReturn = answered.Where(o => !IsSerializable(o)).OrderBy(o => o.Returned).ToArray();
        var (newest, place) = (1L, 0);
        foreach (var operation in answered.OrderBy(o => o.Called))
        {
            while (place < byReturn.Length && byReturn[place].Returned < operation.Called)
            {
                newest = Math.Max(newest, RevisionOf(byReturn[place++]));
            }

            var revision = RevisionOf(operation);
            var isNew = _claimed.Contains(revision) && IsChange(operation);
            if (!IsSerializable(operation) && (revision < newest || (isNew && revision == newest)))
            {
                throw Broken("stale", operation, $"a response with revision {newest} arrived before the call");
            }

            // Any member, even a learner, may have shown a revision that it has published.
            if (operation.Request is RangeRequest { Serializable: false } && revision < ledger.Last
                && ledger.TimeOf(revision + 1) < operation.Called)
            {
                throw Broken("stale", operation, $"revision {revision + 1} was published before the call");
            }

            if (revision > ledger.Last || ledger.TimeOf(revision) > operation.Returned
                || (isNew && ledger.TimeOf(revision) < operation.Called))
            {
                throw Broken("future", operation, $"revision {revision} was first published at {ledger.TimeOf(revision)}");
            }
        }
    }

    /// <summary>Each value belongs to one operation. It may occur in the ledger only once, not before the call, and not
    /// if the request was refused.</summary>
    private void CheckValues()
    {
        var byValue = new Dictionary<string, Operation>(StringComparer.Ordinal);
        foreach (var operation in operations)
        {
            foreach (var value in ValuesOf(operation.Request))
            {
                byValue[value] = operation;
            }
        }

        var seen = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var row in ledger.Rows.Where(row => !row.IsTombstone))
        {
            var value = Ledger.TextOf(ValueReader.Read(row));
            if (!byValue.TryGetValue(value, out var operation))
            {
                throw new Violation("durability", $"revision {row.ModRevision} has {value}, which no client wrote");
            }

            if (!seen.TryAdd(value, row.ModRevision) && seen[value] != row.ModRevision)
            {
                throw Broken("once", operation, $"it was executed at revisions {seen[value]} and {row.ModRevision}");
            }

            if (operation.Kind == AnswerKind.Refused || ledger.TimeOf(row.ModRevision) < operation.Called)
            {
                throw Broken("once", operation, $"it was executed at revision {row.ModRevision}");
            }
        }
    }

    /// <summary>The values that a request may write.</summary>
    public static IEnumerable<string> ValuesOf(IMessage request) => request switch
    {
        PutRequest put => [put.Value.ToStringUtf8()],
        TxnRequest txn => txn.Success.Where(op => op.RequestPut is not null).Select(op => op.RequestPut.Value.ToStringUtf8()),
        ApplyRequest change => ValuesOf(change.Txn),
        _ => [],
    };

    private static bool IsSerializable(Operation operation) =>
        operation.Request is RangeRequest { Serializable: true } or CompactionRequest;

    private static bool IsChange(Operation operation) => operation.Request switch
    {
        PutRequest or ApplyRequest => true,
        DeleteRangeRequest => ((DeleteRangeResponse)operation.Response!).Deleted > 0,
        TxnRequest => ((TxnResponse)operation.Response!).Responses.Any(
            op => op.ResponsePut is not null || op.ResponseDeleteRange is { Deleted: > 0 }),
        _ => false,
    };

    private static long RevisionOf(Operation operation) => operation.Response switch
    {
        PutResponse answer => answer.Header.Revision,
        DeleteRangeResponse answer => answer.Header.Revision,
        TxnResponse answer => answer.Header.Revision,
        RangeResponse answer => answer.Header.Revision,
        CompactionResponse answer => answer.Header.Revision,
        _ => 0,
    };

    private static bool Is(ReadOnlyMemory<byte> bytes, ByteString other) => bytes.Span.SequenceEqual(other.Span);

    private static bool Is(Row row, KeyValue pair) =>
        Is(row.Key, pair.Key) && Is(ValueReader.Read(row), pair.Value) && row.ModRevision == pair.ModRevision
        && row.CreateRevision == pair.CreateRevision && row.Version == pair.Version && row.Lease == pair.Lease;

    private static string Show(IEnumerable<Row> rows) => "[" + string.Join(", ", rows.Select(row =>
        $"{Ledger.TextOf(row.Key)}={(row.IsTombstone ? "(gone)" : Ledger.TextOf(ValueReader.Read(row)))}@{row.ModRevision}")) + "]";

    private List<Row> Rows(ByteString key, ByteString end, long revision)
    {
        var text = key.ToStringUtf8();
        if (end.Length == 0)
        {
            return ledger.Get(text, revision) is { } row ? [row] : [];
        }

        var all = ledger.GetAll(revision);
        return end.Length == 1 && end[0] == 0
            ? all.FindAll(row => string.CompareOrdinal(Ledger.TextOf(row.Key), text) >= 0)
            : all.FindAll(row => string.CompareOrdinal(Ledger.TextOf(row.Key), text) >= 0
                && string.CompareOrdinal(Ledger.TextOf(row.Key), end.ToStringUtf8()) < 0);
    }

    private void Claim(Operation operation, long revision)
    {
        if (!_claimed.Add(revision))
        {
            throw Broken("once", operation, $"revision {revision} also belongs to another operation");
        }
    }
}
