using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Kv.PowerShell.Local;

/// <summary>Recognizes symbolic links and junctions. On Windows, the attribute ReparsePoint is not enough,
/// because ordinary files also have it: in OneDrive, in containers, and after a deduplication.</summary>
internal static class FileLinks
{
    /// <summary>The bit of the reparse tags that stand for another file or folder.</summary>
    private const uint NameSurrogate = 0x2000_0000;

    /// <summary>The size of WIN32_FIND_DATAW, and the position of its reparse tag, in 32-bit words.</summary>
    private const int FindDataWords = 148;

    private const int TagWord = 9;

    /// <exception cref="IOException">The kind of the entry cannot be read.</exception>
    public static bool IsLink(FileSystemInfo entry) =>
        (entry.Attributes & FileAttributes.ReparsePoint) != 0
        && (!NodeProcess.IsWindows || IsLinkTag(ReadTag(entry.FullName)));

    public static bool IsLinkTag(uint tag) => (tag & NameSurrogate) != 0;

    private static uint ReadTag(string path)
    {
        var data = new uint[FindDataWords];
        var search = FindFirstFile(WithoutLengthLimit(path), data);
        if (search == new IntPtr(-1))
        {
            var reason = new Win32Exception(Marshal.GetLastWin32Error()).Message;
            throw new IOException($"The kind of '{path}' cannot be read: {reason}");
        }

        _ = FindClose(search);
        return data[TagWord];
    }

    private static string WithoutLengthLimit(string path) => path switch
    {
        _ when path.StartsWith(@"\\?\", StringComparison.Ordinal) => path,
        _ when path.StartsWith(@"\\", StringComparison.Ordinal) => @"\\?\UNC" + path.Substring(1),
        _ => @"\\?\" + path,
    };

    [DllImport("kernel32", EntryPoint = "FindFirstFileW", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern IntPtr FindFirstFile(string path, [Out] uint[] data);

    [DllImport("kernel32")]
    private static extern bool FindClose(IntPtr search);
}
