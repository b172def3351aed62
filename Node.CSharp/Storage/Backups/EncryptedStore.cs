using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using static Kv.Node.Storage.Cipher;

namespace Kv.Node.Storage.Backups;

/// <summary>Encrypts objects before they leave this machine, with AES-256-GCM. The name of an object is authenticated with
/// its content, so objects cannot be exchanged. Objects written before encryption was enabled can still be read.</summary>
/// <param name="keys">The first key encrypts, all of them decrypt. Empty to only recognize encrypted objects.</param>
internal sealed class EncryptedStore(IBackupStore store, IReadOnlyList<byte[]> keys) : IBackupStore
{
    public string Address => store.Address;

    public IReadOnlyList<string> Keys { get; } = [.. keys.Select(key => $"{IdOf(key):x16}")];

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

    public IBackupStore WithKey(string key) => new EncryptedStore(store, key == BackupNames.NoKey ? [] : [keys.First(known => $"{IdOf(known):x16}" == key)]);

    public Task<long?> FreeBytesAsync(CancellationToken token) => store.FreeBytesAsync(token);

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) => store.PutAsync(name, Encrypt(name, content), token);

    public async Task PutVerifiedAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        if (keys.Count == 0)
        {
            await store.PutVerifiedAsync(name, content, token);
            return;
        }

        // Not returned after a failure, because the store may still read it.
        var buffer = ArrayPool<byte>.Shared.Rent(HeaderBytes + content.Length);
        var bytes = Encrypt(name, content, buffer);
        try
        {
            await store.PutVerifiedAsync(name, bytes, token);
        }
        catch (BackupStoreException failure) when (failure.IsChanged)
        {
            // Another member may just have stored the same content, with its own nonce.
            if (await store.GetAsync(name, token) is { } stored && DecryptsTo(name, stored, content.Span))
            {
                return;
            }

            throw;
        }

        Decrypt(name, bytes.Span, bytes.Span[HeaderBytes..]);
        var isEqual = bytes.Span[HeaderBytes..].SequenceEqual(content.Span);
        ArrayPool<byte>.Shared.Return(buffer);
        if (!isEqual)
        {
            throw BackupStoreException.Changed(Address, name);
        }
    }

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        store.TryCreateAsync(name, Encrypt(name, content), token);

    public async Task<byte[]?> GetAsync(string name, CancellationToken token) =>
        await store.GetAsync(name, token) is { } content ? Decrypt(name, content) : null;

    public async Task<string> KeyOfAsync(string name, CancellationToken token) =>
        await store.RequireAsync(name, token) is var bytes && IsEncrypted(bytes) ? $"{IdIn(bytes):x16}" : BackupNames.NoKey;

    public Task<bool> ExistsAsync(string name, CancellationToken token) => store.ExistsAsync(name, token);

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token) => store.ListAsync(folder, token);

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token) => store.DeleteAsync(names, token);

    public void Dispose() => store.Dispose();

    private static byte[] ParseKey(string text)
    {
        var key = new byte[KeyBytes];
        var isKey = text.Length == 2 * KeyBytes
            ? Convert.FromHexString(text, key, out _, out var length) == OperationStatus.Done
            : Convert.TryFromBase64String(text, key, out length);
        return isKey && length == KeyBytes ? key : throw new FormatException("expected keys of 32 bytes, as from \"openssl rand -base64 32\"");
    }

    /// <summary>The two copies of an object can replace each other.</summary>
    private static byte[] Authenticated(string name) =>
        Encoding.UTF8.GetBytes(name.StartsWith(BackupNames.Copies, StringComparison.Ordinal) ? name[BackupNames.Copies.Length..] : name);

    private ReadOnlyMemory<byte> Encrypt(string name, ReadOnlyMemory<byte> content) =>
        keys.Count == 0 ? content : Encrypt(name, content, new byte[HeaderBytes + content.Length]);

    /// <summary>Returns the part of the buffer that contains the encrypted object.</summary>
    private Memory<byte> Encrypt(string name, ReadOnlyMemory<byte> content, byte[] bytes)
    {
        var used = bytes.AsMemory(0, HeaderBytes + content.Length);
        Cipher.Encrypt(keys[0], Authenticated(name), content.Span, used.Span, RandomNumberGenerator.Fill);
        return used;
    }

    /// <summary>Returns true if the object has this content, encrypted with the current key.</summary>
    private bool DecryptsTo(string name, byte[] bytes, ReadOnlySpan<byte> content)
    {
        try
        {
            return IsEncrypted(bytes) && IdIn(bytes) == IdOf(keys[0]) && content.SequenceEqual(Decrypt(name, bytes));
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private byte[] Decrypt(string name, byte[] bytes)
    {
        if (!IsEncrypted(bytes))
        {
            return bytes;
        }

        var content = new byte[bytes.Length - HeaderBytes];
        Decrypt(name, bytes, content);
        return content;
    }

    /// <param name="content">May be the part of the object after its header.</param>
    private void Decrypt(string name, ReadOnlySpan<byte> bytes, Span<byte> content)
    {
        var id = IdIn(bytes);
        var key = keys.FirstOrDefault(known => IdOf(known) == id) ?? throw BackupStoreException.KeyMissing(this, name, $"{id:x16}");
        if (!TryDecrypt(key, Authenticated(name), bytes, content))
        {
            throw new InvalidDataException($"{name} is damaged, or was replaced");
        }
    }
}
