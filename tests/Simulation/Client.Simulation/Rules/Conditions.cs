namespace Kv.ClientSimulation;

/// <summary>Evaluates the conditions of a change.</summary>
internal static class Conditions
{
    /// <summary>As in etcd, a comparison of an empty range sees one key whose numbers are all 0.</summary>
    public static bool Hold(TxnRequest txn, KeyCount[] counts, List<KeyValue> rows)
    {
        return counts.All(one => In(one.Key, one.RangeEnd).Count() == one.Count)
            && txn.Compare.All(
                one => In(one.Key, one.RangeEnd).DefaultIfEmpty(new()).All(row => Holds(one, row)));

        IEnumerable<KeyValue> In(byte[] key, byte[]? end) =>
            rows.Where(row => new RangeRequest { Key = key, RangeEnd = end }.Contains(row.Key));
    }

    private static bool Holds(Compare condition, KeyValue row) => (condition.Target, condition.Result) switch
    {
        (CompareTarget.Mod, CompareResult.Equal) => row.ModRevision == condition.ModRevision,
        (CompareTarget.Mod, CompareResult.Less) => row.ModRevision < condition.ModRevision,
        (CompareTarget.Lease, CompareResult.Equal) => row.Lease == condition.Lease,
        (CompareTarget.Lease, CompareResult.NotEqual) => row.Lease != condition.Lease,
        _ => throw new ArgumentOutOfRangeException(nameof(condition)),
    };
}
