using System.Text;

namespace Kv.Client.Core.Secrets;

/// <summary>The rules and messages about the saved file with data keys, for all commands.</summary>
internal static class DataKeyFile
{
    public const string CtlCommand = "\"kvctl data-key save FILE\"";

    public const string NoKey =
        "The member has returned no data key, so nothing was saved. Upgrade it, or write a secret first.";

    public const string Unfinished =
        "A new data key may already be in use, so a saved file with the data keys may be outdated. Repeat "
        + "the command to finish the replacement, and then save the file again.";

    public const string Continued =
        "This command has finished an earlier replacement, and has created no further key. If the key of "
        + "that replacement may have been stolen, repeat the command.";

    public const string InBackup =
        "The backup key also opens the new data key. If a stolen machine has the current backup key, "
        + "change that key, as with Enable-KvBackup -NewKey, and then repeat this command.";

    /// <summary>More than the file of a cluster with the maximum number of keys.</summary>
    private const int BytesMax = 1 << 20;

    /// <summary>Says which further file the restore of a snapshot or a backup needs.</summary>
    /// <param name="command">The command that saves the file.</param>
    public static string Notice(string source, string dataKeys, string command) =>
        $"{source} has encrypted secrets, but not their data key {dataKeys}. A restore on other machines "
        + $"also needs the file that {command} saves. Keep that file in another place.";

    /// <param name="command">The command that saves the file.</param>
    public static string Outdated(string command) =>
        $"A saved file with the data keys is now outdated. Save it again with {command}.";

    public static string IsForeign(string path) =>
        $"{path} contains something other than the data keys of this cluster: choose another file";

    public static bool HasKeys(byte[] content) => KeysIn(Encoding.UTF8.GetString(content)).Any();

    /// <summary>Returns true if new content has everything that a file has. Any other file may be the last
    /// copy of another cluster's keys.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static bool MayReplace(string path, byte[] content)
    {
        // A pipe or a device has no length, and is not read.
        var file = new FileInfo(path);
        if (!file.Exists || file.Length == 0)
        {
            return true;
        }

        return file.Length <= BytesMax
            && !KeysIn(File.ReadAllText(path)).Except(KeysIn(Encoding.UTF8.GetString(content))).Any();
    }

    /// <summary>Returns the lines that are neither empty nor comments.</summary>
    public static IEnumerable<string> KeysIn(string text) =>
        text.Split('\n').Select(line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#');
}
