using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Platform;
using Kv.Node.Net;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary>The files of commands that create a certificate, and the flags that select them.</summary>
internal sealed class CertificateOutput
{
    private bool _withPfx;
    private bool _mayReplace;

    public IEnumerable<CommandFlag> Flags =>
    [
        new("pfx", "", "Also write both to a PFX file without a password, for .NET and Windows.", text => _withPfx = FlagValue.Boolean(text)),
        new("force", "", "Replace existing files.", text => _mayReplace = FlagValue.Boolean(text)),
    ];

    /// <exception cref="OptionsException">Two of the files would have the same name.</exception>
    /// <exception cref="IOException">A file exists and must not be replaced.</exception>
    public void Check(string path)
    {
        string[] files = [path, KeyPath(path), .. _withPfx ? [PfxPath(path)] : Array.Empty<string>()];
        if (files.Distinct().Count() < files.Length)
        {
            throw new OptionsException($"the certificate cannot be written to {path}, which is the name of its key file; use .crt or .pem");
        }

        // The private key of a user named kv would replace kv.key.
        if (files.FirstOrDefault(IsClusterKey) is { } clusterKey)
        {
            throw new IOException($"{clusterKey} is a cluster key and is never replaced; choose another file for the certificate");
        }

        if (!_mayReplace && files.FirstOrDefault(File.Exists) is { } existing)
        {
            throw new IOException($"{existing} already exists; use --force to replace it");
        }
    }

    /// <exception cref="IOException">A file cannot be written.</exception>
    public void Write(string path, X509Certificate2 certificate, ECDsa key)
    {
        CertificateFactory.Write(path, KeyPath(path), certificate, key);
        if (_withPfx)
        {
            CertificateFactory.WriteSecret(PfxPath(path), certificate.Export(X509ContentType.Pfx));
        }

        System.Console.Out.WriteLine(
            $"created {path} and {KeyPath(path)}: {certificate.Subject}, valid until {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}");
    }

    private static string KeyPath(string path) => Path.ChangeExtension(path, ".key");

    private static string PfxPath(string path) => Path.ChangeExtension(path, ".pfx");

    private static bool IsClusterKey(string path)
    {
        try
        {
            return File.Exists(path) && NativeFiles.IsRegular(path) && ClusterKey.Read(path) is not null;
        }
        catch (OptionsException)
        {
            return false;
        }
    }
}
