// Creates folders for secrets. On Windows they inherit the permissions of their parent, which is private in the user's profile.

using System.IO;

namespace Kv.PowerShell.Local;

internal static class PrivateFolder
{
    public static string Create(string path)
    {
        Directory.CreateDirectory(path);
        return NodeProcess.IsWindows || UnixNative.ChangeMode(path, UnixNative.PrivateFolderMode) == 0
            ? path
            : throw new IOException($"The permissions of '{path}' could not be restricted.");
    }
}
