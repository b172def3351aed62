using System.IO;

namespace Kv.PowerShell.Local;

/// <summary>The owner and the permissions of a file, for the file that replaces it.</summary>
internal abstract class FilePermissions
{
    /// <summary>Returns null if the file does not exist.</summary>
    /// <exception cref="IOException">The permissions cannot be read.</exception>
    public static FilePermissions? Of(string path) =>
        !File.Exists(path) ? null
        : NodeProcess.IsWindows ? WindowsPermissions.Read(path)
        : UnixPermissions.Read(path);

    public static IOException OwnerNotKept(string path) => new(
        $"'{path}' was not replaced, because you cannot give the new file the same owner and group. "
        + "Run the command as the file's owner or as root, or remove the file first.");

    /// <summary>Gives a private file these permissions. Returns false, and leaves the file private, if it
    /// cannot get the owner or the group.</summary>
    /// <exception cref="IOException">The permissions cannot be set.</exception>
    public abstract bool TryApply(string path);
}
