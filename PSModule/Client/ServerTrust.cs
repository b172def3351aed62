// Validates server certificates and reports the reason for a refusal, which the HTTP stack does not. Without custom authorities,
// the system's decision applies.

using System;
using System.Linq;
using System.Net.Security;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;

namespace Kv.PowerShell.Client;

internal static class ServerTrust
{
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";

    private static int _isPrepared;

    /// <summary>Creates the validation callback for these options. Its first argument is the host.</summary>
    /// <exception cref="CertificateRefusedException">The certificate is not trusted or not valid.</exception>
    public static Func<string, X509Certificate2?, X509Chain?, SslPolicyErrors, bool> For(KvClientOptions options) =>
        options.SkipCertificateCheck
            ? static (_, _, _, _) => true
            : (host, certificate, chain, errors) =>
                (certificate is null || options.AlsoAccepts?.Invoke(host, certificate, chain, errors) != true)
                && Refusal(host, certificate, chain, errors, options.Authorities) is not null
                && Refusal(host, certificate, chain, errors, options.CurrentAuthorities()) is { } refusal
                ? throw refusal
                : true;

    /// <summary>Starts to load the system's authorities, while the caller prepares its first connection. On
    /// Linux, the first handshake of a process reads all their files, even if it trusts none of
    /// them.</summary>
    public static void Prepare()
    {
        if (RuntimeInformation.IsOSPlatform(OSPlatform.Linux)
            && Interlocked.Exchange(ref _isPrepared, 1) == 0)
        {
            _ = Task.Run(static () =>
            {
                using var store = new X509Store(StoreName.Root, StoreLocation.LocalMachine);
                store.Open(OpenFlags.ReadOnly);
                return store.Certificates.Count;
            }).Observed();
        }
    }

    /// <summary>Returns why these authorities do not vouch for a certificate; null if they do.</summary>
    public static CertificateRefusedException? Refusal(
        string host, X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, X509Certificate2Collection roots)
    {
        if (certificate is null)
        {
            return new CertificateRefusedException("the server has no certificate", null);
        }

        if ((errors & SslPolicyErrors.RemoteCertificateNameMismatch) != 0)
        {
            return new CertificateRefusedException(
                $"the certificate of the server ({certificate.Subject}) is not valid for '{host}'",
                "Connect to a name or address that the certificate contains.");
        }

        using var own = new X509Chain();
        if (roots.Count > 0)
        {
            own.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
            own.ChainPolicy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
            own.ChainPolicy.ExtraStore.AddRange(roots);
            own.ChainPolicy.ExtraStore.AddRange(chain?.ChainElements.Cast<X509ChainElement>().Select(static sent => sent.Certificate).ToArray() ?? []);
            own.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerUsage));
            own.Build(certificate);
            if (own.LeadsTo(roots))
            {
                return null;
            }

            chain = own;
        }
        else if (errors == SslPolicyErrors.None)
        {
            return null;
        }

        return chain?.FindFault() is { } fault
            ? new CertificateRefusedException($"the certificate of the server ({certificate.Subject}) is not valid: {fault}", null)
            : new CertificateRefusedException(
                $"the certificate of the server was issued by '{certificate.Issuer}', which is not trusted",
                "Specify the certificate of the issuing authority with -CACertificateFile.");
    }
}

/// <param name="message">Why the certificate was refused.</param>
/// <param name="action">The recommended action, if there is one.</param>
internal sealed class CertificateRefusedException(string message, string? action) : AuthenticationException(message)
{
    public string? RecommendedAction { get; } = action;
}
