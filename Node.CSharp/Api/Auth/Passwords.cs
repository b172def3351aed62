using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Grpc.Core;
using Kv.Core.Auth;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Hashes and verifies passwords. bcrypt is slow by design, so a single thread does this work, and a burst of logins
/// cannot starve other requests. Verified passwords are cached as keyed digests, because clients of the v2 API send the password
/// with every request.</summary>
internal sealed partial class Passwords : IDisposable
{
    /// <summary>Maximum password length in bytes. bcrypt ignores any further bytes.</summary>
    public const int BytesMax = 72;

    /// <summary>The hash of a removed password: well-formed for etcd, but of no password.
    /// An empty hash would mean that the user can never have one again.</summary>
    private const string Cleared = "$2a$10$.....................................................";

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

    public static bool IsSet(User user) => user.HasPassword && user.PasswordHash != Cleared;

    /// <summary>Returns the hash to store for the two fields of a request.</summary>
    /// <param name="hashed">A bcrypt hash in Base64, which replaces the password unless it is empty.</param>
    /// <exception cref="EtcdException">One of them is invalid, or too many requests are waiting.</exception>
    public async Task<string> ChooseHashAsync(string password, string hashed, CancellationToken token)
    {
        if (hashed.Length == 0)
        {
            return password.Length == 0 ? Cleared : await HashAsync(password, token);
        }

        var hash = Base64.IsValid(hashed)
            ? Encoding.UTF8.GetString(Convert.FromBase64String(hashed)).Trim()
            : "";
        if (!Bcrypt().IsMatch(hash))
        {
            throw new EtcdException(
                StatusCode.InvalidArgument, "auth: hashedPassword is not a bcrypt hash in Base64");
        }

        return hash;
    }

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
            // Earlier releases and etcd store hashes of the empty password. To bcrypt, zeros are the same.
            return password.Any(letter => letter != '\0')
                && Encoding.UTF8.GetByteCount(password) <= BytesMax
                && BCrypt.Net.BCrypt.Verify(password, hash);
        }
        catch (BCrypt.Net.SaltParseException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"^\$2[abxy]?\$(0[4-9]|[12][0-9]|3[01])\$[./A-Za-z0-9]{53}$")]
    private static partial Regex Bcrypt();
}
