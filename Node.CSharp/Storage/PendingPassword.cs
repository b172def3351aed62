using System.Text;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Storage;

/// <summary>The new root password that <c>kvnode reset-password</c> leaves for the next start, as a file with its
/// bcrypt hash. The node changes it through the cluster, so that all members have the same users.</summary>
internal static class PendingPassword
{
    private const string FileName = "root-password.unfinished";

    private const int HashBytesMax = 128;

    private const string WritingSuffix = ".unfinished";

    /// <summary>Returns the hash; null if no password change is pending.</summary>
    public static string? Read(IDisk disk, NodeOptions options)
    {
        var path = PathIn(options);
        if (!disk.Exists(path))
        {
            return null;
        }

        using var file = disk.OpenRead(path);
        var bytes = new byte[HashBytesMax];
        return Encoding.ASCII.GetString(bytes, 0, file.Read(bytes, 0));
    }

    /// <summary>Durably stores a hash for the next start, replacing any earlier one.</summary>
    /// <returns>The path of the file.</returns>
    public static string Write(IDisk disk, NodeOptions options, string hash)
    {
        var path = PathIn(options);
        disk.Replace(path, path + WritingSuffix, Encoding.ASCII.GetBytes(hash));
        return path;
    }

    /// <summary>Call this when the password was set or cannot be set.</summary>
    public static void Remove(IDisk disk, NodeOptions options)
    {
        disk.Delete(PathIn(options));
        disk.SyncDirectory(options.DataDir);
    }

    private static string PathIn(NodeOptions options) => Path.Combine(options.DataDir, FileName);
}
