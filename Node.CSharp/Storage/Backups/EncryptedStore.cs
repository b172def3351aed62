using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Kv.Node.Storage.Backups;

/// <summary>Encrypts objects before they leave this machine, with AES-256-GCM. The name of an object is authenticated with
/// its content, so objects cannot be exchanged. Objects written before encryption was enabled can still be read.</summary>
/// <param name="keys">The first key encrypts, all of them decrypt. Empty to only recognize encrypted objects.</param>
internal sealed class EncryptedStore(IBackupStore store, IReadOnlyList<byte[]> keys) : IBackupStore
{
    private const int KeyBytes = 32;

    private const int KeyIdAt = 8;

    private const int NonceAt = 16;

    private const int TagAt = 28;

    /// <summary>Magic, key id, nonce and tag.</summary>
    private const int HeaderBytes = 44;

    public string Address => store.Address;

    /// <summary>The last digit is the format version.</summary>
    private static ReadOnlySpan<byte> Magic => "kvcrypt1"u8;

    /// <summary>Reads a key file: one key per line, in Base64 or hexadecimal digits, the newest first.</summary>
    /// <exception cref="FormatException">The file contains no key, or something else.</exception>
    public static IReadOnlyList<byte[]> ReadKeys(string path)
    {
        try
        {
            var keys = File.ReadLines(path).Select(line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#').Select(ParseKey).ToArray();
            return keys.Length > 0 ? keys : throw new FormatException($"{path} contains no key: create one with \"openssl rand -base64 32\"");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"cannot read the key file: {failure.Message}", failure);
        }
    }

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) => store.PutAsync(name, Encrypt(name, content), token);

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        store.TryCreateAsync(name, Encrypt(name, content), token);

    public async Task<byte[]?> GetAsync(string name, CancellationToken token) =>
        await store.GetAsync(name, token) is { } content ? Decrypt(name, content) : null;

    public Task<bool> ExistsAsync(string name, CancellationToken token) => store.ExistsAsync(name, token);

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token) => store.ListAsync(folder, token);

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token) => store.DeleteAsync(names, token);

    public void Dispose() => store.Dispose();

    private static byte[] ParseKey(string text)
    {
        var key = new byte[KeyBytes];
        var isKey = text.Length == 2 * KeyBytes
            ? Convert.FromHexString(text, key, out _, out var length) == System.Buffers.OperationStatus.Done
            : Convert.TryFromBase64String(text, key, out length);
        return isKey && length == KeyBytes ? key : throw new FormatException("expected keys of 32 bytes, as from \"openssl rand -base64 32\"");
    }

    /// <summary>Identifies a key without revealing it.</summary>
    private static ulong IdOf(byte[] key) => BinaryPrimitives.ReadUInt64LittleEndian(HMACSHA256.HashData(key, Magic));

    private ReadOnlyMemory<byte> Encrypt(string name, ReadOnlyMemory<byte> content)
    {
        if (keys.Count == 0)
        {
            return content;
        }

        var bytes = new byte[HeaderBytes + content.Length];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(KeyIdAt), IdOf(keys[0]));
        var nonce = bytes.AsSpan(NonceAt, TagAt - NonceAt);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = new AesGcm(keys[0], HeaderBytes - TagAt);
        cipher.Encrypt(nonce, content.Span, bytes.AsSpan(HeaderBytes), bytes.AsSpan(TagAt, HeaderBytes - TagAt), Encoding.UTF8.GetBytes(name));
        return bytes;
    }

    private byte[] Decrypt(string name, byte[] bytes)
    {
        if (bytes.Length < HeaderBytes || !bytes.AsSpan().StartsWith(Magic))
        {
            return bytes;
        }

        var id = BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(KeyIdAt));
        var key = keys.FirstOrDefault(known => IdOf(known) == id) ?? throw new BackupStoreException(
            keys.Count == 0 ? $"{name} is encrypted: --backup-key-file is required" : $"{name} is encrypted with a key that is not in the key file");
        var content = new byte[bytes.Length - HeaderBytes];
        using var cipher = new AesGcm(key, HeaderBytes - TagAt);
        try
        {
            cipher.Decrypt(
                bytes.AsSpan(NonceAt, TagAt - NonceAt), bytes.AsSpan(HeaderBytes), bytes.AsSpan(TagAt, HeaderBytes - TagAt), content,
                Encoding.UTF8.GetBytes(name));
            return content;
        }
        catch (AuthenticationTagMismatchException)
        {
            throw new InvalidDataException($"{name} is damaged, or was replaced");
        }
    }
}
