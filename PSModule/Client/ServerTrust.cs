// Validates server certificates and reports the reason for a refusal, which the HTTP stack does not. Without custom authorities,
// the system's decision applies.

using System;
using System.Linq;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Net;

namespace Kv.PowerShell.Client;

internal static class ServerTrust
{
    /// <summary>Creates the validation callback for these options. Its first argument is the host.</summary>
    /// <exception cref="CertificateRefusedException">The certificate is not trusted or not valid.</exception>
    public static Func<string, X509Certificate2?, X509Chain?, SslPolicyErrors, bool> For(KvClientOptions options) =>
        options.SkipCertificateCheck
            ? static (_, _, _, _) => true
            : (host, certificate, chain, errors) => Refusal(host, certificate, chain, errors, options.Authorities) is { } refusal
                ? throw refusal
                : true;

    private static CertificateRefusedException? Refusal(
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

        const X509ChainStatusFlags Authority = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;
        var problems = (chain?.ChainStatus ?? []).Where(static s => (s.Status & Authority) == 0 && s.Status != X509ChainStatusFlags.NoError)
            .Select(static s => s.StatusInformation.Trim().TrimEnd('.')).Distinct().ToList();
        return problems.Count > 0
            ? new CertificateRefusedException($"the certificate of the server ({certificate.Subject}) is not valid: {string.Join("; ", problems)}", null)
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
