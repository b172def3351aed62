using System.Text;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Changes;
using Kv.Node.Api.Kv;
using Kv.Node.Protocol;
using ApplyRequest = Kv.Common.Protos.Changes.ApplyRequest;

namespace Kv.Node.Api.Changes;

/// <summary>Checks a change against its limits, and converts it for the core. Methods throw
/// <see cref="EtcdException"/>.</summary>
internal static class ApplyMessages
{
    private const int IdBytes = 16;

    private const int ShownKeyBytesMax = 256;

    /// <summary>A transaction can scan the store this often, too.</summary>
    private const int ScansMax = 128;

    /// <summary>Comparisons with this many keys are quick, however small the store is.</summary>
    private const int ComparedKeysMin = 1_000_000;

    /// <param name="requestBytesMax">The limit of an ordinary request, which applies to each key.</param>
    public static ChangeRequest ToCore(ApplyRequest request, int requestBytesMax)
    {
        var txn = request.Txn ?? new();
        RequireAtMost("operations", txn.Success.Count, ChangeLimits.OperationsMax);
        RequireAtMost("conditions", txn.Compare.Count + request.Counts.Count, ChangeLimits.ConditionsMax);
        RequireAtMost("ranges in its failure branch", txn.Failure.Count, ChangeLimits.ReadsMax);
        RequireData("operations", txn.Success.Sum(operation => WrittenBytes(operation, requestBytesMax)));
        RequireData(
            "conditions",
            txn.Compare.Sum(compare => BytesOf(compare.Key, compare.RangeEnd) + compare.Value.Length)
            + request.Counts.Sum(count => BytesOf(count.Key, count.RangeEnd))
            + txn.Failure.Sum(ReadBytes));
        if (request.Id.Length is not (0 or IdBytes))
        {
            throw ChangeErrors.InvalidId;
        }

        if (request.AfterRevision < 0 || request.Counts.Any(count => count.Count < 0))
        {
            throw ChangeErrors.NegativeNumber;
        }

        if (request.Counts.Any(count => count.Key.IsEmpty))
        {
            throw EtcdErrors.EmptyKey;
        }

        var counts = request.Counts
            .Select(one => new KeyCount(one.Key.Memory, one.RangeEnd.Memory, one.Count));
        return new(
            TxnMessages.ToCore(txn, operationsMax: int.MaxValue),
            [.. counts],
            request.Id.IsEmpty ? Guid.Empty : new Guid(request.Id.Span),
            request.AfterRevision);
    }

    /// <summary>Refuses comparisons that scan the same keys so often that all writes would stall.</summary>
    public static void RequireFewScans(ChangeRequest change, StoreState state)
    {
        var compared = change.Txn.Compares
            .Where(compare => !compare.RangeEnd.IsEmpty)
            .Sum(compare => state.Range(new(compare.Key, compare.RangeEnd) { CountOnly = true }).Item2.Count);
        var limit = Math.Max(ComparedKeysMin, ScansMax * state.KeyCount);
        RequireAtMost("keys in the ranges that it compares", compared, limit);
    }

    private static void RequireAtMost(string items, long count, long limit)
    {
        if (count > limit)
        {
            throw ChangeErrors.TooMany(items, count, limit);
        }
    }

    private static void RequireData(string part, long bytes)
    {
        if (bytes > ChangeLimits.DataBytesMax)
        {
            throw ChangeErrors.TooLarge(
                $"the keys and values of the change's {part}", bytes, ChangeLimits.DataBytesMax);
        }
    }

    private static long BytesOf(ByteString first, ByteString second) => (long)first.Length + second.Length;

    private static long WrittenBytes(RequestOp operation, int requestBytesMax)
    {
        if (operation.RequestDeleteRange is { PrevKv: false } delete)
        {
            return BytesOf(delete.Key, delete.RangeEnd);
        }

        if (operation.RequestPut is not { PrevKv: false } put)
        {
            throw ChangeErrors.InvalidOperation;
        }

        var bytes = BytesOf(put.Key, put.Value);
        return bytes <= requestBytesMax
            ? bytes
            : throw ChangeErrors.TooLarge(
                $"the key \"{Show(put.Key)}\" and its value", bytes, requestBytesMax);
    }

    private static long ReadBytes(RequestOp operation) => operation.RequestRange is { } range
        ? BytesOf(range.Key, range.RangeEnd)
        : throw ChangeErrors.InvalidOperation;

    /// <summary>Error messages reach terminals, so they must not have control characters.</summary>
    private static string Show(ByteString key)
    {
        var text = Encoding.UTF8.GetString(key.Span[..Math.Min(key.Length, ShownKeyBytesMax)]);
        var shown = string.Concat(text.Select(letter => char.IsControl(letter) ? '?' : letter));
        return key.Length > ShownKeyBytesMax ? shown + "..." : shown;
    }
}
