using System.Text;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Storage;

/// <summary>Keeps a member that has lost confirmed entries from starting again. Only the leader that received the confirmations can
/// detect the loss, so a service that keeps restarting would eventually vote with its old data.</summary>
internal static class OutdatedData
{
    public static void Mark(IDisk disk, NodeOptions options, OutdatedDataException finding) =>
        disk.Replace(DataDirectory.Outdated(options), DataDirectory.Outdated(options) + ".new", Encoding.UTF8.GetBytes(finding.Message));

    /// <exception cref="DataDirectoryException">The data directory has the mark.</exception>
    public static void Refuse(NodeOptions options)
    {
        var mark = DataDirectory.Outdated(options);
        if (File.Exists(mark))
        {
            throw new DataDirectoryException($"{File.ReadAllText(mark)}. If this is the only copy left, delete {mark} instead");
        }
    }
}

/// <summary>The log lacks entries that this member has confirmed.</summary>
internal sealed class OutdatedDataException(string message) : Exception(message);
