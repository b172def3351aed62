using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>Completes errors such as "permission denied", which name neither the user nor the keys. The
/// server does not report which key of a transaction it has refused.</summary>
internal static class RequestSubject
{
    private const int ShownMax = 3;

    /// <summary>Returns, for example, "user 'anna', key 'job/1'"; null if there is nothing to name.</summary>
    public static string? Join(string? user, IEnumerable<string> things)
    {
        var all = things.Distinct().ToList();
        var shown = all.Take(ShownMax).Prepend(string.IsNullOrEmpty(user) ? null : $"user '{user}'");
        var text = string.Join(", ", shown.OfType<string>());
        var rest = all.Count > ShownMax ? $" and {all.Count - ShownMax} more" : null;
        return text.Length == 0 ? null : text + rest;
    }

    /// <summary>Names the keys or the lease of a request.</summary>
    public static IEnumerable<string> Of(object? request) => request switch
    {
        RangeRequest range => [KeyBytes.Describe(range.Key, range.RangeEnd)],
        PutRequest put => [KeyBytes.Describe(put.Key, null)],
        DeleteRangeRequest delete => [KeyBytes.Describe(delete.Key, delete.RangeEnd)],
        WatchCreateRequest watch => [KeyBytes.Describe(watch.Key, watch.RangeEnd)],
        ChangeListRequest list => [KeyBytes.Describe(list.Key, list.RangeEnd)],
        ListAccessRequest access => [KeyBytes.Describe(access.Key, access.RangeEnd)],
        StoreSecretsRequest store => store.Secrets.Select(secret => KeyBytes.Describe(secret.Key, null)),
        ReadSecretsRequest read => read.Keys.Select(key => KeyBytes.Describe(key, null)),
        ClearSecretsRequest clear => [KeyBytes.Describe(clear.Key, clear.RangeEnd)],
        TxnRequest txn => Operations(txn).SelectMany(Of)
            .Concat(txn.Compare.Select(compare => KeyBytes.Describe(compare.Key, compare.RangeEnd))),
        LeaseGrantRequest { Id: not 0 } grant => [Lease(grant.Id)],
        LeaseRequest lease => [Lease(lease.Id)],
        _ => [],
    };

    /// <summary>Names the leases that a request attaches keys to.</summary>
    public static IEnumerable<string> LeasesOf(object? request) => request switch
    {
        PutRequest { Lease: not 0 } put => [Lease(put.Lease)],
        TxnRequest txn => Operations(txn).SelectMany(LeasesOf),
        _ => [],
    };

    private static IEnumerable<object?> Operations(TxnRequest txn) =>
        txn.Success.Concat(txn.Failure)
            .Select(one => one.Put ?? one.DeleteRange ?? one.Txn ?? (object?)one.Range);

    private static string Lease(long id) => $"lease {id:x16}";
}
