using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Kv.Common.Net;
using Kv.PowerShell.Certificates;

namespace Kv.PowerShell.Remote;

/// <summary>The files of one machine's certificate. This computer only sorts them. kvnode on the machine
/// reads the private key, which Windows PowerShell cannot.</summary>
internal sealed class CertificateInput
{
    private const string CertificateStart = "-----BEGIN CERTIFICATE-----";
    private const string PfxName = "server.pfx";
    private const string ChainName = "server.crt";
    private const string KeyName = "server.key";
    private const string PasswordName = "password";

    private static readonly Regex KeyBlock = new(
        "-----BEGIN ([A-Z ]*)PRIVATE KEY-----.*?-----END \\1PRIVATE KEY-----", RegexOptions.Singleline);

    /// <summary>The user's names of the files, by their names on the machine.</summary>
    private readonly Dictionary<string, string> _origins = [];

    /// <param name="paths">A PFX file, or a certificate and its key; and any files with authorities.</param>
    /// <param name="password">Null if there is none.</param>
    /// <exception cref="IOException">A file is unreadable, or there is not exactly one key.</exception>
    public CertificateInput(string[] paths, string? password)
    {
        foreach (var path in paths)
        {
            Add(path);
        }

        var sibling = Path.ChangeExtension(paths[0], ".key");
        if (Files.Count == 0 && File.Exists(sibling))
        {
            Add(sibling);
        }

        if (Files.Count == 0)
        {
            throw new IOException($"{paths.Names()}: there is no private key. Add the key's PEM file, or "
                + "specify a PFX file whose name ends with .pfx or .p12.");
        }

        if (Files.ContainsKey(KeyName))
        {
            Files[ChainName] = Certificates.Count > 0
                ? Authorities.ToPem(Certificates)
                : throw new IOException($"{paths.Names()}: there is no certificate. Add its file.");
        }

        if (password is not null)
        {
            Files[PasswordName] = Encoding.UTF8.GetBytes(password);
        }
    }

    /// <summary>The content of the files, by their names on the machine.</summary>
    public Dictionary<string, byte[]> Files { get; } = [];

    /// <summary>The certificates outside of a PFX file, in DER.</summary>
    public List<byte[]> Certificates { get; } = [];

    public string CertificateName => Files.ContainsKey(PfxName) ? PfxName : ChainName;

    public string? KeyFileName => Files.ContainsKey(KeyName) ? KeyName : null;

    public string? PasswordFileName => Files.ContainsKey(PasswordName) ? PasswordName : null;

    /// <summary>Replaces kvnode's flags and temporary files in a message with what the user has
    /// typed.</summary>
    public string Translate(string problem, string folder) => Regex.Replace(
        Regex.Replace(problem, "^--[a-z-]+ ", string.Empty),
        Regex.Escape(folder) + @"[\\/](server\.\w+)",
        file => _origins[file.Groups[1].Value]).Replace("--cert-password-file", "-CertificatePassword");

    private static byte[] Read(string path)
    {
        var content = BoundedInput.ReadBytes(path);
        return content.Length > 0 ? content : throw new IOException($"{path} is empty.");
    }

    private static IEnumerable<byte[]> Parse(string path, byte[] content, string text)
    {
        try
        {
            var all = new X509Certificate2Collection();
            if (Path.GetExtension(path).Equals(".p7b", StringComparison.OrdinalIgnoreCase))
            {
                // Windows also labels such a bundle as a certificate.
                var body = Regex.Match(text, "-----BEGIN [^-]*-----([^-]*)-----END");
                all.Import(body.Success ? Convert.FromBase64String(body.Groups[1].Value) : content);
            }
            else if (text.Contains(CertificateStart)
                || X509Certificate2.GetCertContentType(content) == X509ContentType.Cert)
            {
                all.AddRange(CertificateFiles.Authorities(content));
            }

            return all.Count > 0
                ? [.. all.Cast<X509Certificate2>().Select(one => one.RawData)]
                : throw new FormatException("It has another format.");
        }
        catch (Exception problem) when (problem is CryptographicException or FormatException)
        {
            throw new IOException(
                $"{path} is neither a certificate nor a private key in PEM, and its name does not end with "
                + $".pfx, .p12 or .p7b. {problem.Message}",
                problem);
        }
    }

    private void Add(string path)
    {
        var content = Read(path);
        if (Path.GetExtension(path).ToLowerInvariant() is ".pfx" or ".p12")
        {
            AddKey(PfxName, path, content);
            return;
        }

        var text = CertificateFiles.Text(content);
        var keys = KeyBlock.Matches(text);
        foreach (Match key in keys)
        {
            AddKey(KeyName, path, Encoding.ASCII.GetBytes(key.Value));
        }

        if (keys.Count == 0 || text.Contains(CertificateStart))
        {
            Certificates.AddRange(Parse(path, content, text));
            _origins[ChainName] = _origins.TryGetValue(ChainName, out var first) ? first : path;
        }
    }

    private void AddKey(string name, string path, byte[] content)
    {
        if (Files.Count > 0)
        {
            throw new IOException($"{path} has a second private key. To give each machine its own "
                + "certificate, pass a table: -CertificateFile @{ a = 'a.pfx'; b = 'b.pfx' }.");
        }

        (Files[name], _origins[name]) = (content, path);
    }
}
