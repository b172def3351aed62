// The intentional differences from etcd 3.5 and their reasons. All others are bugs in kvnode. Neutral handles ids and times,
// which always differ.
using Differential.Model;
using Etcdserverpb;
using Grpc.Core;

namespace Differential.Equality;

internal static class AcceptedDifferences
{
    public static readonly IReadOnlyList<AcceptedDifference> All =
    [
        new("Status: version", "kvnode reports 3.6, the reference is 3.5")
        {
            Clear = message =>
            {
                if (message is StatusResponse status)
                {
                    status.Version = "";
                }
            },
        },
        new("Status, HashKV: fields that the reference does not have", "they are new in 3.6")
        {
            Clear = message =>
            {
                if (message is HashKVResponse hash)
                {
                    hash.HashRevision = 0;
                }
                else if (message is StatusResponse status)
                {
                    (status.StorageVersion, status.DbSizeQuota, status.DowngradeInfo) = ("", 0, null);
                }
            },
        },
        new("Status: sizes", "kvnode stores its data differently")
        {
            Clear = message =>
            {
                if (message is StatusResponse status)
                {
                    status.DbSize = 0;
                    status.DbSizeInUse = 0;
                }
            },
        },
        new("LeaseLeases, LeaseTimeToLive: the order of leases and keys", "etcd's order is random, kvnode's is ascending")
        {
            Clear = message =>
            {
                if (message is LeaseLeasesResponse leases)
                {
                    Sort(leases.Leases, lease => lease.ID.ToString("x16"));
                }
                else if (message is LeaseTimeToLiveResponse lease)
                {
                    Sort(lease.Keys, key => Convert.ToHexString(key.Span));
                }
            },
        },
        new("Range: the order of rows with equal sort values", "etcd's order is random, kvnode's is by key")
        {
            Covers = Ties.AreAll,
        },
        new("Range: an unknown sort option is refused", "3.6 refuses it (R12), 3.5 returns unsorted rows")
        {
            Covers = (step, ours, _) => step is Call { Request: RangeRequest range }
                && (!Enum.IsDefined(range.SortOrder) || !Enum.IsDefined(range.SortTarget))
                && ours.Code == (int)StatusCode.InvalidArgument && ours.Text == "etcdserver: invalid sort option",
        },
        new(
            "Txn: a comparison with an unknown enum value is refused",
            "in etcd, the result of such a comparison does not depend on the data, which is dangerous")
        {
            Covers = (step, ours, _) => step is Call { Request: TxnRequest txn }
                && Messages.All<Compare>(txn).Any(IsUnknown)
                && ours.Code == (int)StatusCode.InvalidArgument && ours.Text == "etcdserver: invalid compare",
        },
        new(
            "HashKV without a revision, after a compaction to 0",
            "etcd returns its stored hash for revision 0 instead of the newest; not tested: compactions to 0"),
        new("Watch: a negative start revision is refused", "3.6 refuses it, 3.5 creates such a watcher; not tested"),
        new(
            "Watch: progress notifications before a watcher ended by a compaction has been canceled",
            "the watcher receives no more events anyway; etcd waits until it is canceled"),
        new(
            "Watch: no progress notifications while a watcher of the stream has not started",
            "a client would resume after the reported revision, before the watcher's start; later releases behave like kvnode"),
        new(
            "Txn without space: puts in nested transactions are also refused",
            "etcd does not check them, and writes despite the alarm; not tested"),
        new(
            "with users: permission checks for nested transactions, and for puts that read the previous value or attach a lease",
            "later releases also check them (CVE-2026-33343, CVE-2026-44283); not tested"),
        new(
            "with users: a range that ends before it begins",
            "it contains no keys, and etcd's response depends on how it stores permissions; not tested"),
        new("the message for malformed JSON", "it comes from the JSON parser, and also differs between etcd's releases")
        {
            Covers = (step, ours, theirs) => step is RawJson
                && ours.Code == (int)StatusCode.InvalidArgument
                && ours with { Text = "" } == theirs with { Text = "" },
        },
        new("the message for a request that exceeds the transport's limit", "it comes from the gRPC library")
        {
            Covers = (_, ours, theirs) => ours.Code == (int)StatusCode.ResourceExhausted
                && theirs.Text.StartsWith("grpc: received message larger than max", StringComparison.Ordinal)
                && ours with { Text = "" } == theirs with { Text = "" },
        },
    ];

    private static bool IsUnknown(Compare compare) => !Enum.IsDefined(compare.Result) || !Enum.IsDefined(compare.Target);

    private static void Sort<T>(Google.Protobuf.Collections.RepeatedField<T> list, Func<T, string> key)
    {
        var sorted = list.OrderBy(key, StringComparer.Ordinal).ToList();
        list.Clear();
        list.AddRange(sorted);
    }
}
