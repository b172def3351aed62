// Reads certificates from the files that etcd's tools use (PEM with a separate key file, or PFX) and from the
// system's stores. .NET Standard 2.0 cannot read PEM keys, so the method of PowerShell 7's runtime is called by reflection.

using System;
using System.IO;
using System.Linq;
using System.Linq.Expressions;
using System.Management.Automation;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Kv.Common.Net;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Certificates;

internal static class CertificateFiles
{
    private static readonly Regex Block = new(
        "-----BEGIN CERTIFICATE-----(?<body>[^-]*)-----END CERTIFICATE-----", RegexOptions.CultureInvariant);

    /// <summary>Reads all certificates of a PEM or DER file.</summary>
    /// <exception cref="KvConnectionException">The file cannot be read or contains no certificate.</exception>
    public static X509Certificate2[] Authorities(string path) =>
        Read(path, () => Authorities(BoundedInput.ReadBytes(path)));

    public static X509Certificate2[] Authorities(byte[] bytes)
    {
        var found = Block.Matches(Text(bytes)).Cast<Match>()
            .Select(static m => new X509Certificate2(Convert.FromBase64String(m.Groups["body"].Value))).ToArray();
        return found.Length > 0 ? found : [new X509Certificate2(bytes)];
    }

    /// <summary>Reads a certificate with its private key from a PEM or PFX file. Without a key path, the same file contains the
    /// key.</summary>
    /// <exception cref="KvConnectionException">A file is unreadable or incomplete, or this PowerShell cannot read PEM
    /// keys.</exception>
    public static X509Certificate2 WithKey(string path, string? keyPath) => Read(path, () =>
    {
        var bytes = BoundedInput.ReadBytes(path);
        var text = Text(bytes);
        if (keyPath is null && !Block.IsMatch(text))
        {
            var pfx = FromPfx(bytes);
            return pfx.HasPrivateKey ? pfx : throw Invalid(path, "it has no private key; also specify the key file", null);
        }

        var reader = FindPemReader()
            ?? throw Invalid(path, "Windows PowerShell cannot read PEM keys; use a PFX file or -Certificate", null);
        try
        {
            var pem = reader(text, keyPath is null ? text : BoundedInput.ReadText(keyPath));
            if (!RuntimeInformation.IsOSPlatform(OSPlatform.Windows))
            {
                return pem;
            }

            // TLS on Windows requires a persisted key.
            using (pem)
            {
                return FromPfx(pem.Export(X509ContentType.Pfx));
            }
        }
        catch (Exception inner) when (inner is ArgumentException || IsFileProblem(inner))
        {
            throw Invalid(path, keyPath is null ? inner.Message : $"with the key '{keyPath}': {inner.Message}", inner);
        }
    });

    /// <summary>In a session of WinRM, or of SSH with a key, Windows can store a key only for the machine.</summary>
    public static X509Certificate2 FromPfx(byte[] bytes)
    {
        try
        {
            return new X509Certificate2(bytes);
        }
        catch (CryptographicException) when (RuntimeInformation.IsOSPlatform(OSPlatform.Windows))
        {
            return new X509Certificate2(bytes, (string?)null, X509KeyStorageFlags.MachineKeySet);
        }
    }

    /// <summary>Reads the other certificates in the PEM or PFX file of a certificate.</summary>
    public static X509Certificate2Collection Issuers(string path, X509Certificate2 own) => Read(path, () =>
    {
        var all = new X509Certificate2Collection();
        var bytes = BoundedInput.ReadBytes(path);
        if (Block.IsMatch(Text(bytes)))
        {
            all.AddRange(Authorities(bytes));
        }
        else
        {
            all.Import(bytes);
        }

        return new X509Certificate2Collection(all.Cast<X509Certificate2>().Where(other => other.Thumbprint != own.Thumbprint).ToArray());
    });

    /// <summary>Finds a certificate with its private key in the My store of the user or the machine.</summary>
    /// <exception cref="KvConnectionException">No certificate has this thumbprint.</exception>
    public static X509Certificate2 FromStore(string thumbprint)
    {
        StoreLocation[] locations = [StoreLocation.CurrentUser, StoreLocation.LocalMachine];
        var found = locations.SelectMany(location => InStore(StoreName.My, location)
            .Find(X509FindType.FindByThumbprint, thumbprint, false).Cast<X509Certificate2>());
        return found.FirstOrDefault(static c => c.HasPrivateKey) ?? throw Invalid(
            thumbprint, "the store My has no certificate with this thumbprint and a private key", null);
    }

    public static X509Certificate2Collection InStore(StoreName name, StoreLocation location)
    {
        try
        {
            using var store = new X509Store(name, location);
            store.Open(OpenFlags.ReadOnly | OpenFlags.OpenExistingOnly);
            return store.Certificates;
        }
        catch (CryptographicException)
        {
            // Some systems have only some of the stores.
            return [];
        }
    }

    /// <summary>Follows a byte order mark: Windows PowerShell saves text as UTF-16.</summary>
    public static string Text(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes));
        return reader.ReadToEnd();
    }

    /// <summary>Returns X509Certificate2.CreateFromPem, or null in Windows PowerShell. Reflection cannot
    /// pass the spans that this method takes, but a compiled expression can.</summary>
    private static Func<string, string, X509Certificate2>? FindPemReader()
    {
        var method = typeof(X509Certificate2).GetMethods()
            .FirstOrDefault(static m => m.Name == "CreateFromPem" && m.GetParameters().Length == 2);
        if (method is null)
        {
            return null;
        }

        var span = method.GetParameters()[0].ParameterType;
        var certificate = Expression.Parameter(typeof(string));
        var key = Expression.Parameter(typeof(string));
        var call = Expression.Call(
            method, Expression.Convert(certificate, span), Expression.Convert(key, span));
        return Expression.Lambda<Func<string, string, X509Certificate2>>(call, certificate, key).Compile();
    }

    private static bool IsFileProblem(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or CryptographicException or FormatException;

    private static T Read<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (IsFileProblem(exception))
        {
            throw Invalid(path, exception.Message, exception);
        }
    }

    private static KvConnectionException Invalid(string path, string reason, Exception? inner) => new(
        KvErrorId.CertificateInvalid, ErrorCategory.InvalidData, $"The certificate '{path}' cannot be used: {reason.TrimEnd('.')}.", inner)
    {
        EndsCommand = true,
    };
}
