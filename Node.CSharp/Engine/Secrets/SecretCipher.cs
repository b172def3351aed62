using System.Text;
using Kv.Core;
using Kv.Core.Secrets;
using Kv.Node.Protocol;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Secrets;

/// <summary>A secret in plain form. It never leaves the member that serves the call.</summary>
internal readonly record struct SecretContent(ReadOnlyMemory<byte> Value, string Type)
{
    /// <inheritdoc cref="SecretFacts.RotateBy"/>
    public long RotateBy { get; init; }
}

/// <summary>Encrypts and decrypts the versions of secrets. Methods throw <see cref="EtcdException"/> if this
/// member lacks the data key.</summary>
internal sealed class SecretCipher(DataKeyRing ring, Action<Span<byte>> fillRandom)
{
    /// <summary>The content is padded to a multiple of this size, which hides the length of a
    /// password.</summary>
    private const int BlockBytes = 64;

    /// <summary>The maximum size of the lengths of the type and the value.</summary>
    private const int LengthsBytes = 6;

    /// <summary>Returns a version with a new id.</summary>
    public SecretVersion Encrypt(SecretContent content, ulong dataKey)
    {
        Span<byte> id = stackalloc byte[16];
        fillRandom(id);
        return Encrypt(new Guid(id), content, dataKey);
    }

    /// <summary>Returns the same version, encrypted with another key.</summary>
    public SecretVersion EncryptAgain(SecretVersion version, ulong dataKey) =>
        Encrypt(version.Id, Decrypt(version), dataKey);

    public SecretContent Decrypt(SecretVersion version)
    {
        var bytes = version.Cipher;
        var plain = new byte[Math.Max(0, bytes.Length - Cipher.HeaderBytes)];
        if (!Cipher.IsEncrypted(bytes)
            || !Cipher.TryDecrypt(KeyOf(version.DataKey), version.Id.ToByteArray(), bytes, plain))
        {
            throw SecretErrors.Damaged;
        }

        var reader = new FieldReader(plain);
        var type = reader.Text();
        return new(reader.Bytes(), type);
    }

    private SecretVersion Encrypt(Guid id, SecretContent content, ulong dataKey)
    {
        var size = LengthsBytes + Encoding.UTF8.GetByteCount(content.Type) + content.Value.Length;
        var writer = new FieldWriter(size + BlockBytes);
        writer.Text(content.Type);
        writer.Bytes(content.Value.Span);
        writer.Extend(BlockBytes - (writer.Length % BlockBytes));
        var bytes = new byte[Cipher.HeaderBytes + writer.Length];
        Cipher.Encrypt(KeyOf(dataKey), id.ToByteArray(), writer.Written, bytes, fillRandom);
        return new(id, dataKey, bytes);
    }

    private byte[] KeyOf(ulong id) =>
        ring.Keys.GetValueOrDefault(id) ?? throw SecretErrors.DataKeyMissing(DataKeyText.NameOf(id));
}
