using System.Formats.Asn1;
using System.Security.Cryptography;

namespace Kv.Node.Options;

/// <summary>Reads an Ed25519 key in PEM format (RFC 8410). BouncyCastle's reader would add all of that
/// library's algorithms to the native build.</summary>
internal static class Ed25519Pem
{
    private const string Algorithm = "1.3.101.112";
    private const int KeyBytes = 32;

    /// <summary>Returns the first key of the text.</summary>
    /// <exception cref="CryptographicException">The text has no valid Ed25519 key.</exception>
    public static (byte[] Key, bool IsPrivate) Read(string text)
    {
        // Files that were joined can lack the line break between their blocks, which .NET requires.
        text = text.Replace("----------", "-----\n-----", StringComparison.Ordinal);
        if (!PemEncoding.TryFind(text, out var pem) || text[pem.Label] is not ("PRIVATE KEY" or "PUBLIC KEY"))
        {
            throw Invalid();
        }

        var isPrivate = text[pem.Label] == "PRIVATE KEY";
        try
        {
            var encoded = Convert.FromBase64String(text[pem.Base64Data]);
            var fields = new AsnReader(encoded, AsnEncodingRules.BER).ReadSequence();
            var key = isPrivate ? ReadPrivateKey(fields) : ReadPublicKey(fields);
            return key.Length == KeyBytes ? (key, isPrivate) : throw Invalid();
        }
        catch (AsnContentException)
        {
            throw Invalid();
        }
    }

    private static byte[] ReadPrivateKey(AsnReader fields)
    {
        // The version says only whether the public key follows.
        _ = fields.ReadInteger();
        RequireAlgorithm(fields);
        return new AsnReader(fields.ReadOctetString(), AsnEncodingRules.BER).ReadOctetString();
    }

    private static byte[] ReadPublicKey(AsnReader fields)
    {
        RequireAlgorithm(fields);
        return fields.ReadBitString(out _);
    }

    private static void RequireAlgorithm(AsnReader fields)
    {
        if (fields.ReadSequence().ReadObjectIdentifier() != Algorithm)
        {
            throw Invalid();
        }
    }

    private static CryptographicException Invalid() => new("not an Ed25519 key in PEM format");
}
