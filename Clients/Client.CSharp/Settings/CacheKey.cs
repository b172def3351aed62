using System.Security.Cryptography;
using Kv.Client.Core.Text;
using Kv.Client.Transport;
using Kv.Common.Net;
using Kv.Common.Options;

namespace Kv.Client.Settings;

/// <summary>Derives the key of a cache from the client's own credential. So the cache gives nobody more than
/// the cluster would, and it can be read on a new container with the same volume.</summary>
internal sealed class CacheKey(ClientSettings client)
{
    public const int SaltBytes = 16;

    private const int KeyBytes = 32;

    /// <summary>Slows down whoever has stolen a cache and tries to guess its password.</summary>
    private const int Iterations = 600_000;

    /// <summary>The name of a local cluster, in the same folder, cannot start with an underscore.</summary>
    private const string RandomKeyName = "_cache.key";

    private (byte[] Secret, byte[] Salt, byte[] Key)? _latest;

    /// <summary>The salt of the latest key, which spares a second slow derivation.</summary>
    public byte[] Salt => _latest?.Salt ?? RandomNumberGenerator.GetBytes(SaltBytes);

    /// <summary>Reads the credential each time, because its file may have been renewed.</summary>
    /// <exception cref="IOException">The credential cannot be read.</exception>
    public byte[] Derive(byte[] salt)
    {
        var secret = ReadSecret();
        if (_latest is not { } known
            || !known.Secret.SequenceEqual(secret) || !known.Salt.SequenceEqual(salt))
        {
            var key = Rfc2898DeriveBytes.Pbkdf2(secret, salt, Iterations, HashAlgorithmName.SHA256, KeyBytes);
            _latest = (secret, salt, key);
        }

        return _latest.Value.Key;
    }

    private static byte[] ReadRandomKey()
    {
        var home = ClusterProfile.Home ?? throw new IOException(
            $"the account has no home directory for the cache's key; set {ClusterProfile.HomeVariable}");
        var path = Path.Combine(home, RandomKeyName);
        try
        {
            if (!File.Exists(path))
            {
                PrivateFile.Write(path, RandomNumberGenerator.GetBytes(KeyBytes), overwrite: false);
            }
        }
        catch (IOException) when (File.Exists(path))
        {
            // Another process has just created the key.
        }

        return BoundedInput.ReadBytes(path);
    }

    private byte[] ReadSecret()
    {
        if (client.Token + Credentials.PasswordOf(client) is { Length: > 0 } password)
        {
            return KvText.Encode(password);
        }

        // A token of a pod and a Kerberos ticket change too often.
        var privateKey = client.KeyFile.Length > 0 ? client.KeyFile : client.CertificateFile;
        return privateKey.Length > 0 ? BoundedInput.ReadBytes(privateKey) : ReadRandomKey();
    }
}
