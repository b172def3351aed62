// Sorted reads of many rows: Go's sort is not stable for more than twelve elements, so etcd returns rows with equal sort values
// in any order. Then only the order of the sort values must match, and the same rows must be present, except for those that a
// limit cuts off among the last equal ones.
using Differential.Model;
using Differential.Play;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;
using static Etcdserverpb.RangeRequest.Types;

namespace Differential.Equality;

internal static class Ties
{
    /// <summary>Go sorts up to this number of elements by insertion, which is stable.</summary>
    private const int StableMax = 12;

    /// <summary>True if the responses differ only in the order of equal rows.</summary>
    public static bool AreAll(Step step, Answer ours, Answer theirs)
    {
        if (step is not Call { Request: var request } || ours.Message is null || theirs.Message is null)
        {
            return false;
        }

        var adapted = ours.Message.Descriptor.Parser.ParseFrom(ours.Message.ToByteArray());
        return Adapt(request, adapted, theirs.Message) && adapted.Equals(theirs.Message);
    }

    /// <summary>Reorders the rows in our response like theirs where the order is arbitrary.</summary>
    /// <returns>False if other things differ as well.</returns>
    private static bool Adapt(IMessage request, IMessage ours, IMessage theirs) => (request, ours, theirs) switch
    {
        (RangeRequest range, RangeResponse a, RangeResponse b) => AdaptRows(range, a, b),
        (TxnRequest txn, TxnResponse a, TxnResponse b) => a.Responses.Count == b.Responses.Count
            && Enumerable.Range(0, a.Responses.Count).All(i => AdaptOne(
                (a.Succeeded ? txn.Success : txn.Failure)[i], a.Responses[i], b.Responses[i])),
        _ => true,
    };

    private static bool AdaptOne(RequestOp request, ResponseOp ours, ResponseOp theirs) =>
        ours.ResponseCase == theirs.ResponseCase && ours.ResponseCase switch
        {
            ResponseOp.ResponseOneofCase.ResponseRange =>
                Adapt(request.RequestRange, ours.ResponseRange, theirs.ResponseRange),
            ResponseOp.ResponseOneofCase.ResponseTxn =>
                Adapt(request.RequestTxn, ours.ResponseTxn, theirs.ResponseTxn),
            _ => true,
        };

    private static bool AdaptRows(RangeRequest request, RangeResponse ours, RangeResponse theirs)
    {
        if (request.SortTarget == SortTarget.Key || ours.Count <= StableMax || ours.Kvs.Equals(theirs.Kvs))
        {
            return true;
        }

        // Without values, the order by value is only visible in which row is last.
        var target = (KeyValue row) => Target(row, request.SortTarget);
        if (!ours.Kvs.Select(target).SequenceEqual(theirs.Kvs.Select(target)))
        {
            return false;
        }

        var last = ours.Kvs.Select(target).LastOrDefault();
        var firm = (KeyValue row) => !ours.More || target(row) != last;
        var same = ours.Kvs.Where(firm).ToHashSet().SetEquals(theirs.Kvs.Where(firm));
        ours.Kvs.Clear();
        ours.Kvs.AddRange(theirs.Kvs);
        return same;
    }

    private static string Target(KeyValue row, SortTarget target) => target switch
    {
        SortTarget.Version => $"{row.Version}",
        SortTarget.Create => $"{row.CreateRevision}",
        SortTarget.Mod => $"{row.ModRevision}",
        _ => Convert.ToHexString(row.Value.Span),
    };
}
