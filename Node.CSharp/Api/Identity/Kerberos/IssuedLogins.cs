using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>The domain logins that the log has announced. Each login is an entry with two hashes: that of the
/// login token, so that every member accepts the token, and that of the Kerberos token, so that no member
/// accepts a replay.</summary>
/// <param name="countMax">A full table drops its oldest logins, whose clients then log in again.</param>
internal sealed class IssuedLogins(TimeProvider clock, int countMax = 100_000)
{
    public const int DigestBytes = 2 * SHA256.HashSizeInBytes;

    private readonly ConcurrentDictionary<string, bool> _tokens = new(StringComparer.Ordinal);
    private readonly HashSet<string> _tickets = new(StringComparer.Ordinal);
    private readonly Queue<(string Token, string Ticket, long Time)> _oldestFirst = [];

    /// <summary>Returns the digest for the log entry.</summary>
    public static byte[] DigestOf(string token, byte[] fingerprint) => [.. Hash(token), .. fingerprint];

    /// <summary>Thread-safe.</summary>
    public bool Contains(string token) => _tokens.ContainsKey(Convert.ToBase64String(Hash(token)));

    /// <summary>Ignores a login whose Kerberos token an earlier login has used. Only the applier calls this
    /// method.</summary>
    public void Add(ReadOnlySpan<byte> digest)
    {
        var token = Convert.ToBase64String(digest[..SHA256.HashSizeInBytes]);
        var ticket = Convert.ToBase64String(digest[SHA256.HashSizeInBytes..]);
        if (!_tickets.Add(ticket))
        {
            return;
        }

        _tokens[token] = true;
        _oldestFirst.Enqueue((token, ticket, clock.GetTimestamp()));
        while (_oldestFirst.Count > countMax
            || clock.GetElapsedTime(_oldestFirst.Peek().Time) > KerberosLogins.LifeMax)
        {
            var oldest = _oldestFirst.Dequeue();
            _tokens.TryRemove(oldest.Token, out _);
            _tickets.Remove(oldest.Ticket);
        }
    }

    private static byte[] Hash(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));
}
