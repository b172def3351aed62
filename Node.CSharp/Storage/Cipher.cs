using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Kv.Node.Storage;

/// <summary>Encrypts backups and secrets with AES-256-GCM. Encrypted bytes start with a header that names
/// their key.</summary>
internal static class Cipher
{
    public const int KeyBytes = 32;

    /// <summary>Magic, key id, nonce and tag.</summary>
    public const int HeaderBytes = 44;

    private const int KeyIdAt = 8;

    private const int NonceAt = 16;

    private const int TagAt = 28;

    /// <summary>The last digit is the format version.</summary>
    private static ReadOnlySpan<byte> Magic => "kvcrypt1"u8;

    /// <summary>Identifies a key without revealing it.</summary>
    public static ulong IdOf(byte[] key) =>
        BinaryPrimitives.ReadUInt64LittleEndian(HMACSHA256.HashData(key, Magic));

    public static ulong IdIn(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[KeyIdAt..]);

    public static bool IsEncrypted(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeaderBytes && bytes.StartsWith(Magic);

    /// <param name="name">Authenticated with the content, so that contents cannot be exchanged.</param>
    /// <param name="bytes">Receives the header and the encrypted content, and has exactly that size.</param>
    /// <param name="fillRandom">Creates the nonce.</param>
    public static void Encrypt(
        byte[] key, ReadOnlySpan<byte> name, ReadOnlySpan<byte> content, Span<byte> bytes,
        Action<Span<byte>> fillRandom)
    {
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[KeyIdAt..], IdOf(key));
        fillRandom(bytes[NonceAt..TagAt]);
        using var cipher = new AesGcm(key, HeaderBytes - TagAt);
        cipher.Encrypt(bytes[NonceAt..TagAt], content, bytes[HeaderBytes..], bytes[TagAt..HeaderBytes], name);
    }

    /// <param name="content">May be the part of the bytes after their header.</param>
    /// <returns>False if the bytes are damaged, or have another name.</returns>
    public static bool TryDecrypt(
        byte[] key, ReadOnlySpan<byte> name, ReadOnlySpan<byte> bytes, Span<byte> content)
    {
        using var cipher = new AesGcm(key, HeaderBytes - TagAt);
        try
        {
            var tag = bytes[TagAt..HeaderBytes];
            cipher.Decrypt(bytes[NonceAt..TagAt], bytes[HeaderBytes..], tag, content, name);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }
}
