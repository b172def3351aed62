using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Kv.Common.Net;

/// <summary>Prepares a certificate with its private key for TLS. On Windows, handshakes run in a system process, which cannot use a
/// key that exists only in this process's memory, such as one from a PEM file.</summary>
internal static class TlsIdentity
{
    private static readonly Dictionary<string, X509Certificate2> Stored = [];

    /// <summary>Returns a copy that TLS accepts. Do not dispose it.</summary>
    public static X509Certificate2 Of(X509Certificate2 certificate) => OperatingSystem.IsWindows() ? Store(certificate) : new(certificate);

    /// <summary>Imports the key into the system's key storage, once per certificate, until the process exits.</summary>
    internal static X509Certificate2 Store(X509Certificate2 certificate)
    {
        lock (Stored)
        {
            if (!Stored.TryGetValue(certificate.Thumbprint, out var stored))
            {
                Stored[certificate.Thumbprint] = stored = Import(certificate.Export(X509ContentType.Pfx));
                // Finalizers do not run at exit, so the key's file would stay in the user's profile.
                AppDomain.CurrentDomain.ProcessExit += (_, _) => stored.Dispose();
            }

            return stored;
        }
    }

    private static X509Certificate2 Import(byte[] pfx)
    {
        try
        {
            return X509CertificateLoader.LoadPkcs12(pfx, null);
        }
        catch (CryptographicException)
        {
            // A session of WinRM, or of SSH with a key, lacks the password that protects the user's storage.
            return X509CertificateLoader.LoadPkcs12(pfx, null, X509KeyStorageFlags.MachineKeySet);
        }
    }
}
