using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Messages;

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

    public static IEnumerable<string> Of(object? request) => (request as IHasSubject)?.Subjects() ?? [];

    /// <summary>Names the leases that a request attaches keys to.</summary>
    public static IEnumerable<string> LeasesOf(object? request) => request switch
    {
        PutRequest { Lease: not 0 } put => [Lease(put.Lease)],
        TxnRequest txn => txn.Success.Concat(txn.Failure).SelectMany(one => LeasesOf(one.Request)),
        _ => [],
    };

    public static string Lease(long id) => $"lease {id:x16}";
}
