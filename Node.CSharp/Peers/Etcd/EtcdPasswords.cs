using System.Collections.Concurrent;

namespace Kv.Node.Peers.Etcd;

/// <summary>Hashes passwords found in the log. etcd 3.4 members log them in plain text, and each member hashes them
/// separately. Kv members must produce equal hashes, so they derive the salt from the log entry.</summary>
internal static class EtcdPasswords
{
    private const string Base64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// <summary>The same digits in bcrypt's order.</summary>
    private const string BcryptBase64 = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /// <summary>Maximum number of cached hashes: more than fit into one message of etcd, which has up to 1 MiB of entries.</summary>
    private const int CachedMax = 50_000;

    /// <summary>Hashes by salt. A leader resends its entries with every heartbeat until this member confirms them, which is faster
    /// than their passwords can be hashed.</summary>
    private static readonly ConcurrentDictionary<string, string> Cached = new(StringComparer.Ordinal);

    /// <summary>Returns the bcrypt hash with etcd's default cost.</summary>
    /// <param name="password">The password in plain text.</param>
    /// <param name="salt">16 bytes of a digest that covers the password.</param>
    public static string Hash(string password, byte[] salt)
    {
        var digits = Convert.ToBase64String(salt).TrimEnd('=').Select(digit => BcryptBase64[Base64.IndexOf(digit, StringComparison.Ordinal)]);
        if (Cached.Count >= CachedMax)
        {
            Cached.Clear();
        }

        return Cached.GetOrAdd($"$2a$10${string.Concat(digits)}", setting => BCrypt.Net.BCrypt.HashPassword(password, setting));
    }
}
