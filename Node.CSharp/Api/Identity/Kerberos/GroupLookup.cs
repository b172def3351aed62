using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Principal;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>Asks the system for the SID of a group's name. On Linux, the machine must have joined the domain
/// with SSSD or Winbind. A lookup may wait for a domain controller.</summary>
internal static unsafe partial class GroupLookup
{
    private const int SidBytesMax = 68;

    /// <summary>Explains why <see cref="FindSid"/> has returned null.</summary>
    public static string Explain(string name) =>
        $"cannot look up the group {name}. Check the name, and that this machine has joined the domain"
        + (OperatingSystem.IsWindows() ? "" : " with SSSD or Winbind")
        + ". A rule with the group's SID needs no lookup";

    /// <param name="name">DOMAIN\NAME.</param>
    /// <returns>Null if the group is unknown, or if nothing responds.</returns>
    public static string? FindSid(string name) => OperatingSystem.IsWindows()
        ? FromWindows(name)
        : IfInstalled(FromSssd, name) ?? IfInstalled(FromWinbind, name);

    private static string? IfInstalled(Func<string, string?> find, string name)
    {
        try
        {
            return find(name);
        }
        catch (DllNotFoundException)
        {
            return null;
        }
    }

    [SupportedOSPlatform("windows")]
    private static string? FromWindows(string name)
    {
        try
        {
            return new NTAccount(name).Translate(typeof(SecurityIdentifier)).Value;
        }
        // An unknown name and a broken trust throw different types.
        catch (SystemException)
        {
            return null;
        }
    }

    private static string? FromSssd(string name)
    {
        if (SssdSidByName(name, out var text, out _) != 0)
        {
            return null;
        }

        var sid = Marshal.PtrToStringUTF8(text);
        NativeMemory.Free((void*)text);
        return sid;
    }

    private static string? FromWinbind(string name)
    {
        var parts = name.Split('\\', 2);
        var sid = stackalloc byte[SidBytesMax];
        return WinbindLookup(parts[0], parts[1], sid, out _) == 0
            ? LogonInfo.FormatSid(new(sid, SidBytesMax))
            : null;
    }

    [LibraryImport(
        "libsss_nss_idmap.so.0", EntryPoint = "sss_nss_getsidbyname",
        StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SssdSidByName(string name, out nint sid, out int type);

    [LibraryImport(
        "libwbclient.so.0", EntryPoint = "wbcLookupName", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int WinbindLookup(string domain, string name, byte* sid, out int type);
}
