// Describes the subject of a request. Server errors such as "permission denied" and "requested lease not found" do not name the
// user or lease.

using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal static class RequestSubject
{
    private const int ShownMax = 3;

    /// <summary>For example "user 'anna', key 'job/1'"; null if the server's message is sufficient.</summary>
    public static string? Of(object request, KvException refusal, KvClientOptions options)
    {
        IEnumerable<string> subjects = refusal.ErrorId switch
        {
            KvErrorId.PermissionDenied when UserOf(options) is { } user => [$"user '{user}'", .. Things(request)],
            KvErrorId.RevisionCompacted or KvErrorId.RevisionFuture => Revision(request) is > 0 and var revision ? [$"revision {revision}"] : [],
            KvErrorId.LeaseNotFound when Leases(request).ToList() is { Count: > 0 } leases => leases,
            _ => Things(request),
        };
        var all = subjects.Distinct().ToList();
        return all.Count == 0 ? null
            : string.Join(", ", all.Take(ShownMax)) + (all.Count > ShownMax ? $" and {all.Count - ShownMax} more" : string.Empty);
    }

    /// <summary>The user that the server sees: without a password, the name in the client certificate.</summary>
    private static string? UserOf(KvClientOptions options) =>
        options.UserName ?? (options.Token is null
            ? options.ClientIdentity?.Certificate.GetNameInfo(X509NameType.SimpleName, false)
            : null);

    private static IEnumerable<string> Things(object? request) => request switch
    {
        RangeRequest range => [Keys(range.Key, range.RangeEnd)],
        PutRequest put => [Keys(put.Key, null)],
        DeleteRangeRequest delete => [Keys(delete.Key, delete.RangeEnd)],
        WatchRequest { Create: { } watch } => [Keys(watch.Key, watch.RangeEnd)],
        TxnRequest txn => Operations(txn).SelectMany(Things).Concat((txn.Compare ?? []).Select(static c => Keys(c.Key, c.RangeEnd))),
        LeaseGrantRequest { Id: not 0 } grant => [Lease(grant.Id)],
        LeaseRequest lease => [Lease(lease.Id)],
        MemberChangeRequest member => [Member(member.Id)],
        MoveLeaderRequest move => [Member(move.TargetId)],
        MemberAddRequest add => add.PeerUrls,
        UserRequest { Name.Length: > 0 } user => [$"user '{user.Name}'"],
        UserGrantRequest grant => [$"user '{grant.User}'", $"role '{grant.Role}'"],
        RoleNameRequest role => [$"role '{role.Name}'"],
        RoleRequest role => [$"role '{role.Role}'"],
        _ => [],
    };

    private static long Revision(object request) => request switch
    {
        RangeRequest range => range.Revision,
        HashKvRequest hash => hash.Revision,
        CompactionRequest compaction => compaction.Revision,
        WatchRequest { Create: { } watch } => watch.StartRevision,
        _ => 0,
    };

    private static IEnumerable<string> Leases(object? request) => request switch
    {
        PutRequest { Lease: not 0 } put => [Lease(put.Lease)],
        TxnRequest txn => Operations(txn).SelectMany(Leases),
        _ => [],
    };

    private static IEnumerable<object?> Operations(TxnRequest txn) =>
        (txn.Success ?? []).Concat(txn.Failure ?? [])
            .Select(static o => o.Put ?? o.DeleteRange ?? o.Txn ?? (object?)o.Range);

    private static string Keys(byte[] key, byte[]? end) => KeyRange.Between(key, end).Description;

    private static string Lease(long id) => "lease " + id.ToString("x16", CultureInfo.InvariantCulture);

    private static string Member(ulong id) => "member " + id.ToString("x", CultureInfo.InvariantCulture);
}
