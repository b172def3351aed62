using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Kv.Node.Protos;

namespace Kv.Client.Transport;

/// <summary>Completes "permission denied", which names neither the user nor the keys.</summary>
internal static class Denial
{
    private const int ShownMax = 3;

    /// <summary>Appends, for example, "(user 'anna', key 'job/1')". The server does not report which key of
    /// a transaction it has refused. Scripts know kvctl's errors from etcdctl, so those stay
    /// unchanged.</summary>
    public static string Explain(string message, ClientSettings settings, object? request)
    {
        if (settings.IsCommand)
        {
            return message;
        }

        var things = Things(request).Distinct().ToList();
        var user = UserOf(settings) is { Length: > 0 } name ? $"user '{name}'" : null;
        var subject = string.Join(", ", things.Take(ShownMax).Prepend(user).OfType<string>())
            + (things.Count > ShownMax ? $" and {things.Count - ShownMax} more" : null);
        return subject.Length == 0 ? message : $"{message} ({KeyText.Printable(subject)})";
    }

    /// <summary>Without a login, the server uses the name in the client certificate.</summary>
    private static string? UserOf(ClientSettings settings)
    {
        if (settings.User.Length > 0 || settings.Identity is not null || settings.CertificateFile.Length == 0)
        {
            return settings.Identity?.Account?.User ?? settings.User;
        }

        try
        {
            using var own = X509Certificate2.CreateFromPem(File.ReadAllText(settings.CertificateFile));
            return own.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        }
        catch (Exception problem)
            when (problem is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // The file may be in the middle of a renewal, which must not hide the denial.
            return null;
        }
    }

    private static IEnumerable<string> Things(object? request) => request switch
    {
        RangeRequest range => [Keys(range.Key, range.RangeEnd)],
        PutRequest put => [Keys(put.Key, ByteString.Empty)],
        DeleteRangeRequest delete => [Keys(delete.Key, delete.RangeEnd)],
        WatchCreateRequest watch => [Keys(watch.Key, watch.RangeEnd)],
        TxnRequest txn => txn.Success.Concat(txn.Failure)
            .SelectMany(one => Things(one.RequestPut ?? one.RequestDeleteRange ?? (object?)one.RequestRange))
            .Concat(txn.Compare.Select(compare => Keys(compare.Key, compare.RangeEnd))),
        LeaseRevokeRequest revoke => [$"lease {revoke.ID:x}"],
        LeaseKeepAliveRequest renewal => [$"lease {renewal.ID:x}"],
        _ => [],
    };

    private static string Keys(ByteString key, ByteString end) =>
        end.IsEmpty ? $"key '{key.ToStringUtf8()}'"
        : key == Ranges.Open && end == Ranges.Open ? "all keys"
        : end == Ranges.PrefixEnd(key) ? $"prefix '{key.ToStringUtf8()}'"
        : $"keys from '{key.ToStringUtf8()}' to '{end.ToStringUtf8()}'";
}
