using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>Reads PKCS #12 files.</summary>
internal static class PfxFile
{
    /// <summary>ERROR_INVALID_PASSWORD, which .NET reports on all systems.</summary>
    private const int WrongPassword = unchecked((int)0x80070056);

    /// <param name="passwordFlag">The flag to name if the password is missing.</param>
    /// <exception cref="FormatException">The content or the password is wrong.</exception>
    public static X509Certificate2Collection Read(byte[] content, string? password, string passwordFlag)
    {
        // TlsIdentity stores the one key that Windows needs. macOS has no keys that stay in memory.
        var storage = OperatingSystem.IsMacOS()
            ? X509KeyStorageFlags.Exportable
            : X509KeyStorageFlags.Exportable | X509KeyStorageFlags.EphemeralKeySet;
        try
        {
            return X509CertificateLoader.LoadPkcs12Collection(content, password, storage);
        }
        catch (CryptographicException problem)
        {
            throw new FormatException(
                problem.HResult != WrongPassword ? $"it is not a readable PFX file: {problem.Message}"
                : password is null ? $"the PFX file has a password: specify it with {passwordFlag}"
                : "the password of the PFX file is wrong",
                problem);
        }
    }

    /// <exception cref="FormatException">The file does not have exactly one private key.</exception>
    public static X509Certificate2 FindOwn(X509Certificate2Collection all) =>
        all.Where(certificate => certificate.HasPrivateKey).ToArray() switch
        {
            [var only] => only,
            [] => throw new FormatException("the PFX file has no private key: export it again with the key"),
            _ => throw new FormatException("the PFX file has several private keys: export only one"),
        };
}
