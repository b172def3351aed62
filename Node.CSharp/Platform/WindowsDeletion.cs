namespace Kv.Node.Platform;

/// <summary>Deletes files so that their names disappear immediately, as on Unix. Some versions and file systems of Windows keep a
/// deleted file until its last reader closes it. After a crash, an old log segment could then exist without its successors.</summary>
internal static class WindowsDeletion
{
    private const string Suffix = ".kv-deleted";

    public static void Delete(string path)
    {
        if (File.Exists(path))
        {
            var renamed = $"{path}.{Guid.NewGuid():N}{Suffix}";
            File.Move(path, renamed);
            Finish(renamed);
        }
    }

    /// <summary>Finishes the interrupted deletions among these files, and returns the other files.</summary>
    public static IEnumerable<string> Sweep(string[] paths)
    {
        var deleted = Array.FindAll(paths, path => path.EndsWith(Suffix, StringComparison.Ordinal));
        Array.ForEach(deleted, Finish);
        return paths.Except(deleted);
    }

    private static void Finish(string renamed)
    {
        try
        {
            File.Delete(renamed);
        }
        catch (Exception cause) when (PhysicalDisk.IsFailure(cause))
        {
            // The next sweep tries again.
        }
    }
}
