using System.Runtime.InteropServices;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>The calls to MIT's GSSAPI library (RFC 2744 and 6680). The first call loads the
/// library.</summary>
internal static unsafe partial class Gss
{
    public const string Library = "libgssapi_krb5.so.2";

    public const uint Complete = 0;
    public const int ForAccepting = 2;
    public const int MajorCode = 1;
    public const int MinorCode = 2;

    [LibraryImport(Library, EntryPoint = "gss_acquire_cred_from")]
    public static partial uint AcquireCredentials(
        out uint minor, nint name, uint time, nint mechanisms, int usage, in Store store,
        out nint credentials, nint actualMechanisms, nint actualTime);

    [LibraryImport(Library, EntryPoint = "gss_accept_sec_context")]
    public static partial uint Accept(
        out uint minor, ref nint context, nint credentials, in Buffer token, nint bindings, out nint client,
        nint mechanism, out Buffer reply, nint flags, out uint seconds, nint delegated);

    [LibraryImport(Library, EntryPoint = "gss_display_name")]
    public static partial uint DisplayName(out uint minor, nint name, out Buffer text, nint type);

    [LibraryImport(Library, EntryPoint = "gss_get_name_attribute")]
    public static partial uint GetAttribute(
        out uint minor, nint name, in Buffer attribute, out int isAuthenticated, out int isComplete,
        out Buffer value, nint text, ref int more);

    [LibraryImport(Library, EntryPoint = "gss_display_status")]
    public static partial uint DisplayStatus(
        out uint minor, uint status, int type, nint mechanism, ref uint more, out Buffer text);

    [LibraryImport(Library, EntryPoint = "gss_release_cred")]
    public static partial uint ReleaseCredentials(out uint minor, ref nint credentials);

    [LibraryImport(Library, EntryPoint = "gss_release_name")]
    public static partial uint ReleaseName(out uint minor, ref nint name);

    [LibraryImport(Library, EntryPoint = "gss_delete_sec_context")]
    public static partial uint DeleteContext(out uint minor, ref nint context, nint token);

    /// <summary>Copies and releases a buffer that the library has filled.</summary>
    public static byte[] Take(Buffer buffer)
    {
        var bytes = new ReadOnlySpan<byte>(buffer.Start, (int)buffer.Length).ToArray();
        _ = ReleaseBuffer(out _, ref buffer);
        return bytes;
    }

    [LibraryImport(Library, EntryPoint = "gss_release_buffer")]
    private static partial uint ReleaseBuffer(out uint minor, ref Buffer buffer);

    [StructLayout(LayoutKind.Sequential)]
    public readonly struct Buffer(byte* start, int length)
    {
        public readonly nuint Length = (nuint)length;
        public readonly byte* Start = start;
    }

    /// <summary>Settings as pairs of C strings: a key, and then its value.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly struct Store(byte** pairs, int count)
    {
        public readonly uint Count = (uint)count;
        public readonly byte** Pairs = pairs;
    }
}
