using System.Text.RegularExpressions;

namespace Kv.Node.Storage.Backups;

/// <summary>Finds the backups that restores and repairs have begun next to each other. Restore-KvCluster
/// names them NAME-TIME, or kv-TIME within the root of a disk or bucket. The name does not prove that they
/// belong to one cluster: a copy for a test also gets such a name.</summary>
internal static partial class BackupNeighbors
{
    private const string NameInRoot = "kv";

    /// <summary>Returns the addresses of the other backups, oldest first.</summary>
    /// <param name="open">Opens an address.</param>
    /// <exception cref="BackupStoreException">A folder cannot be listed.</exception>
    public static async Task<List<string>> FindAsync(
        string address, Func<string, IBackupStore> open, CancellationToken token)
    {
        var parts = (address.Contains("://", StringComparison.Ordinal) ? Url() : Folder()).Match(address);
        var (parent, name) = (parts.Groups["parent"].Value, parts.Groups["name"].Value);
        var (query, stem) = (parts.Groups["query"].Value, Stamp().Replace(name, ""));
        var path = parent + name;
        List<string> candidates = [.. await NamedAsync(path.TrimEnd('/') + "/", NameInRoot)];

        // The root of a share has no parent to list.
        if (candidates.Count == 0 && parent.Length > 0 && name.Length > 0)
        {
            string[] root = stem == NameInRoot && name != stem ? [parent.TrimEnd('/', '\\')] : [];
            candidates = [.. root.Where(folder => folder.Length > 0), .. await NamedAsync(parent, stem)];
        }

        var found = new List<string>();
        foreach (var candidate in candidates.Where(candidate => candidate != path))
        {
            using var store = open(candidate + query);
            if (await MayHaveBackupAsync(store, token))
            {
                found.Add(candidate + query);
            }
        }

        return found;

        async Task<IEnumerable<string>> NamedAsync(string folder, string wanted)
        {
            using var store = open(folder + query);
            return from entry in await store.ListAsync("", token)
                   where entry.EndsWith('/') && Stamp().Replace(entry[..^1], "") == wanted
                   orderby entry.Length, entry
                   select folder + entry[..^1];
        }
    }

    /// <summary>One unreadable folder must not hide the others.</summary>
    private static async Task<bool> MayHaveBackupAsync(IBackupStore store, CancellationToken token)
    {
        try
        {
            return await store.HasBackupAsync(token);
        }
        catch (BackupStoreException)
        {
            return true;
        }
    }

    [GeneratedRegex(@"^(?<parent>[^/]*//[^/?]*([^?]*/(?=[^/?]))?)(?<name>[^/?]*)/*(?<query>\?.*)?$")]
    private static partial Regex Url();

    [GeneratedRegex(@"^(?<parent>.*[/\\](?=[^/\\]))?(?<name>.*?)[/\\]*$")]
    private static partial Regex Folder();

    [GeneratedRegex(@"-\d{8}-\d{6}$")]
    private static partial Regex Stamp();
}
