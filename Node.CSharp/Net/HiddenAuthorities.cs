using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.Common.Platform;

namespace Kv.Node.Net;

/// <summary>Finds single certificates among the <see cref="SystemAuthorities"/> after they were hidden from
/// .NET. Some companies install their intermediate authorities there.</summary>
internal static class HiddenAuthorities
{
    private static readonly Lazy<Entry[]> Entries = new(() =>
    [
        .. SystemAuthorities.ListFiles()
            .SelectMany(Read)
            .DistinctBy(Convert.ToBase64String)
            .Select(static bytes => new Entry(bytes)),
    ]);

    /// <summary>Returns the system's authorities that have the name of an issuer of the certificates, and
    /// their own issuers. The result is empty if the authorities are not hidden.</summary>
    /// <param name="known">The search ends at the roots in this collection.</param>
    public static X509Certificate2Collection FindIssuers(
        IEnumerable<X509Certificate2> certificates, X509Certificate2Collection? known)
    {
        X509Certificate2Collection found = [];
        if (!SystemAuthorities.AreHidden)
        {
            return found;
        }

        var searched = (known ?? [])
            .Where(static one => one.Subject == one.Issuer)
            .Select(static root => root.Subject)
            .ToHashSet();
        var waiting = new Queue<X509Certificate2>(certificates);
        while (waiting.TryDequeue(out var certificate))
        {
            if (!searched.Add(certificate.Issuer))
            {
                continue;
            }

            var name = certificate.IssuerName.RawData;
            var issuers = Entries.Value.Select(entry => entry.Match(name)).OfType<X509Certificate2>();
            foreach (var issuer in issuers)
            {
                found.Add(issuer);
                waiting.Enqueue(issuer);
            }
        }

        return found;
    }

    /// <summary>Returns the encoded certificates of a file in PEM or DER format.</summary>
    private static List<byte[]> Read(string path)
    {
        byte[] content;
        try
        {
            content = File.ReadAllBytes(path);
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // .NET also skips such files.
            return [];
        }

        List<byte[]> certificates = [];
        var rest = content.AsSpan();
        while (PemEncoding.TryFindUtf8(rest, out var fields))
        {
            if (rest[fields.Label].EndsWith("CERTIFICATE"u8))
            {
                certificates.Add(Convert.FromBase64String(Encoding.ASCII.GetString(rest[fields.Base64Data])));
            }

            rest = rest[fields.Location.End..];
        }

        return rest.Length == content.Length ? [content] : certificates;
    }

    /// <summary>Parsing is the expensive step, so an entry is parsed only if it contains a wanted name, and
    /// at most once.</summary>
    private sealed class Entry(byte[] bytes)
    {
        private readonly Lazy<X509Certificate2?> _parsed = new(() => Parse(bytes));

        public X509Certificate2? Match(byte[] subject) =>
            bytes.AsSpan().IndexOf(subject) >= 0
            && _parsed.Value is { } certificate
            && certificate.SubjectName.RawData.AsSpan().SequenceEqual(subject)
                ? certificate
                : null;

        private static X509Certificate2? Parse(byte[] bytes)
        {
            try
            {
                return X509CertificateLoader.LoadCertificate(bytes);
            }
            catch (CryptographicException)
            {
                return null;
            }
        }
    }
}
