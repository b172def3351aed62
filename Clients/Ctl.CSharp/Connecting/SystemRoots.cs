using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Client.Transport;
using Kv.Common.Platform;

namespace Kv.Ctl.Connecting;

/// <summary>On Linux, loading the system's authorities would take most of a command's time.</summary>
internal static class SystemRoots
{
    /// <summary>Hides them from this process unless the cluster or GitHub needs them. Call this before the first connection.</summary>
    public static ClientSettings HideFor(ClientSettings settings)
    {
        if (!OperatingSystem.IsLinux() || settings.AuthorityFile.Length == 0 || settings.Identity is { IsGitHub: true })
        {
            return settings;
        }

        SystemAuthorities.Hide();

        // Some companies install their intermediate authorities there.
        var issuers = new Lazy<X509Certificate2Collection>(Read);
        return settings with { Issuers = () => issuers.Value };
    }

    private static X509Certificate2Collection Read()
    {
        var found = new X509Certificate2Collection();
        foreach (var path in SystemAuthorities.ListFiles())
        {
            try
            {
                found.ImportFromPemFile(path);
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
            {
                // .NET also skips such files.
            }
        }

        return [.. found.Where(one => one.Subject != one.Issuer)];
    }
}
