// A cache has these parts: a line that names the format, a hash of its owner, the salt of its key, a nonce,
// the tag of AES-GCM, and the encrypted content. The tag also covers the parts before the nonce.

using System.Security.Cryptography;
using Kv.Client.Core.Host;
using Kv.Client.Core.Text;
using Kv.Client.Transport;

namespace Kv.Client.Settings;

/// <summary>A cache cannot be read, written or deleted. The message names the file and the cause.</summary>
internal sealed class CacheException(string message, Exception cause) : Exception(message, cause);

/// <summary>The file with the last good settings of a program, for one cluster, user and scope. Its methods
/// throw <see cref="CacheException"/>.</summary>
internal sealed class SettingsCache(string path, ClientSettings client, SettingsScope scope)
{
    /// <summary>Saving unchanged settings keeps their age true, and follows a renewed credential.</summary>
    public static readonly TimeSpan SaveInterval = TimeSpan.FromMinutes(5);

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly string _path = Path.GetFullPath(path);
    private readonly CacheKey _key = new(client);
    private readonly Lock _gate = new();

    private static ReadOnlySpan<byte> Format => "kv-settings-cache 1\n"u8;

    /// <summary>Whether the cluster has refused the login or a permission. The client's own trouble with the
    /// file of its password is no such refusal.</summary>
    public static bool IsRevokedBy(Exception problem) => problem.AsFailure() switch
    {
        { Kind: not FailureKind.Refused } => false,
        { Code: RpcCode.PermissionDenied or RpcCode.InvalidArgument } => true,
        { Code: RpcCode.Unauthenticated, LastError.Fault: AttemptFault.Refused } => true,
        _ => false,
    };

    public CacheContent Load() => Run("use", () =>
    {
        RequireOwnFile();
        var file = File.Exists(_path) ? File.ReadAllBytes(_path) : throw new IOException("it does not exist");
        var (saltAt, owner) = (Format.Length + SHA256.HashSizeInBytes, Owner());
        var nonceAt = saltAt + CacheKey.SaltBytes;
        var contentAt = nonceAt + NonceBytes + TagBytes;
        if (file.Length < contentAt)
        {
            throw new IOException("it is damaged");
        }

        if (!file.AsSpan(Format.Length).StartsWith(owner))
        {
            throw new IOException("it belongs to another cluster, user or prefix");
        }

        var content = new byte[file.Length - contentAt];
        using var cipher = new AesGcm(_key.Derive(file[saltAt..nonceAt]), TagBytes);
        cipher.Decrypt(
            nonce: file.AsSpan(nonceAt, NonceBytes),
            ciphertext: file.AsSpan(contentAt),
            tag: file.AsSpan(contentAt - TagBytes, TagBytes),
            plaintext: content,
            associatedData: file.AsSpan(..nonceAt));
        return CacheContent.Parse(content);
    });

    public void Save(LoadedSettings settings) => Run("write", () =>
    {
        RequireOwnFile();
        var (salt, nonce) = (_key.Salt, RandomNumberGenerator.GetBytes(NonceBytes));
        var content = new CacheContent(settings, client.Time.GetUtcNow()).ToBytes();
        byte[] header = [.. Format, .. Owner(), .. salt];
        var tag = new byte[TagBytes];
        using var cipher = new AesGcm(_key.Derive(salt), TagBytes);
        cipher.Encrypt(nonce, content, content, tag, header);
        PrivateFile.Write(_path, [.. header, .. nonce, .. tag, .. content], overwrite: true);
        return true;
    });

    /// <summary>Returns false if there was no cache.</summary>
    public bool Delete() => Run("delete", () =>
    {
        RequireOwnFile();
        var exists = File.Exists(_path);
        if (exists)
        {
            File.Delete(_path);
        }

        return exists;
    });

    /// <summary>A mistyped path must not replace or delete another file, such as /dev/null.</summary>
    private void RequireOwnFile()
    {
        if (Directory.Exists(_path))
        {
            throw new IOException("it is a directory; name a file");
        }

        if (!File.Exists(_path))
        {
            return;
        }

        using var file = File.OpenHandle(_path, share: FileShare.ReadWrite | FileShare.Delete);
        var start = new byte[Format.Length];
        if (file.Type != FileHandleType.RegularFile
            || !Format.StartsWith(start.AsSpan(..RandomAccess.Read(file, start, 0))))
        {
            throw new IOException(
                "it is damaged, or is another kind of file; delete it, or use another path");
        }
    }

    /// <summary>Without a profile, only the endpoints identify a cluster that does not respond.</summary>
    private byte[] Owner()
    {
        var cluster = client.Cluster?.ProfileId is { } id
            ? $"{id:x}"
            : string.Join(',', client.Endpoints.Order(StringComparer.Ordinal));
        string[] parts = [cluster, client.User, $"{scope.IsOneKey}", .. scope.Names];
        return SHA256.HashData(KvText.Encode(string.Join('\0', parts)));
    }

    private T Run<T>(string verb, Func<T> act)
    {
        lock (_gate)
        {
            try
            {
                return act();
            }
            catch (Exception problem)
                when (problem is IOException or UnauthorizedAccessException or CryptographicException)
            {
                var reason = problem is AuthenticationTagMismatchException
                    ? "it is damaged, or was written with another password or key"
                    : problem.Message.TrimEnd('.');
                throw new CacheException($"cannot {verb} the cache {_path}: {reason}", problem);
            }
        }
    }
}
