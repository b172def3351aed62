using System.Runtime.Versioning;

namespace Kv.Node.Platform;

/// <summary>On Linux, .NET parses all of the system's certificate authorities before it builds its first
/// chain, even if it must not trust them.</summary>
[SupportedOSPlatform("linux")]
internal static class SystemAuthorities
{
    /// <summary>Hides them from this process for good. Call this before the first use of TLS.</summary>
    public static void Hide()
    {
        foreach (var name in new[] { "SSL_CERT_FILE", "SSL_CERT_DIR" })
        {
            // This makes .NET copy the environment, and child processes get that copy.
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
            _ = NativeEnvironment.TrySet(name, "/dev/null");
        }
    }
}
