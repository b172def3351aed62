using System.Runtime.Versioning;

namespace Kv.Common.Platform;

/// <summary>On Linux, .NET parses all of the system's certificate authorities before it builds its first
/// chain, even if it must not trust them.</summary>
internal static class SystemAuthorities
{
    /// <summary>Where distributions keep them.</summary>
    private static readonly string[] Bundles =
        ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"];

    public static bool AreHidden { get; private set; }

    /// <summary>Hides them from this process for good. Call this before the first use of TLS.</summary>
    [SupportedOSPlatform("linux")]
    public static void Hide()
    {
        foreach (var name in new[] { "SSL_CERT_FILE", "SSL_CERT_DIR" })
        {
            // This makes .NET copy the environment, and child processes get that copy.
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
            _ = NativeEnvironment.TrySet(name, "/dev/null");
        }

        AreHidden = true;
    }

    /// <summary>Returns the files that may contain authorities. Some of the files may not exist.</summary>
    public static IEnumerable<string> ListFiles()
    {
        var folders = (Environment.GetEnvironmentVariable("SSL_CERT_DIR") ?? "/etc/ssl/certs").Split(':');
        var bundles = Environment.GetEnvironmentVariable("SSL_CERT_FILE") is { } file ? [file] : Bundles;
        return bundles.Concat(folders
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.GetFiles(folder, "*", new EnumerationOptions())));
    }
}
