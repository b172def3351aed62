using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Hashes and verifies passwords. bcrypt is slow by design, so a single thread does this work, and a burst of logins
/// cannot starve other requests. Verified passwords are cached as keyed digests, because clients of the v2 API send the password
/// with every request.</summary>
internal sealed class Passwords : IDisposable
{
    /// <summary>Maximum password length in bytes. bcrypt ignores any further bytes.</summary>
    public const int BytesMax = 72;

    private const int WaitingMax = 1_000;

    private const int CachedMax = 10_000;

    private readonly int _cost;
    private readonly BackgroundThreads _thread = new("passwords", WaitingMax);
    private readonly ConcurrentDictionary<string, byte> _verified = new();
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly Lazy<string> _dummyHash;

    /// <param name="cost">The bcrypt cost: a hash takes 2^cost rounds.</param>
    public Passwords(int cost)
    {
        _cost = cost;
        _dummyHash = new Lazy<string>(() => BCrypt.Net.BCrypt.HashPassword(Convert.ToHexString(_key), cost));
    }

    /// <exception cref="EtcdException">The password is too long, or too many requests are waiting.</exception>
    public Task<string> HashAsync(string password, CancellationToken token) =>
        Encoding.UTF8.GetByteCount(password) > BytesMax
            ? throw EtcdErrors.PasswordTooLong
            : _thread.RunAsync(() => BCrypt.Net.BCrypt.HashPassword(password, _cost), token);

    /// <param name="hash">The bcrypt hash; null for an unknown user, which takes as long to check as a known one.</param>
    /// <exception cref="EtcdException">Too many requests are waiting.</exception>
    public async Task<bool> VerifyAsync(string password, string? hash, CancellationToken token)
    {
        var digest = Convert.ToBase64String(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{hash}\n{password}")));
        if (_verified.ContainsKey(digest))
        {
            return true;
        }

        if (!await _thread.RunAsync(() => Verify(password, hash ?? _dummyHash.Value), token))
        {
            return false;
        }

        if (_verified.Count >= CachedMax)
        {
            _verified.Clear();
        }

        _verified.TryAdd(digest, 0);
        return true;
    }

    public void Dispose() => _thread.Dispose();

    public static bool Verify(string password, string hash)
    {
        try
        {
            return Encoding.UTF8.GetByteCount(password) <= BytesMax && BCrypt.Net.BCrypt.Verify(password, hash);
        }
        catch (BCrypt.Net.SaltParseException)
        {
            return false;
        }
    }
}
