using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Storage;

/// <summary>Marks the empty directory of a node that replaces a learner that was added by hand. Between the removal of that learner
/// and the addition of its successor, nothing else shows that the node must not become a voter.</summary>
internal static class LearnerMarker
{
    public static bool Exists(NodeOptions options, IDisk disk)
    {
        var exists = disk.Exists(PathIn(options));
        if (exists)
        {
            // The node acts on the mark only after this call, so it becomes durable here.
            disk.SyncDirectory(options.DataDir);
        }

        return exists;
    }

    public static void Create(NodeOptions options, IDisk disk) => disk.Create(PathIn(options)).Dispose();

    /// <summary>Removes the mark, if any, once the directory has a log.</summary>
    public static void Remove(NodeOptions options, IDisk disk)
    {
        if (options.Joins && disk.Exists(PathIn(options)))
        {
            disk.Delete(PathIn(options));
        }
    }

    private static string PathIn(NodeOptions options) => Path.Combine(options.DataDir, "learner.unfinished");
}
