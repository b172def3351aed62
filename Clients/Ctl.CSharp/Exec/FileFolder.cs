using Kv.Client.Settings;
using Kv.Ctl.CommandLine;

namespace Kv.Ctl.Exec;

/// <summary>One --files flag: a folder whose keys become the files of a directory.</summary>
/// <param name="Folder">Relative to the prefixes, with its final slash. Empty for all their keys.</param>
/// <param name="Directory">A full path.</param>
internal sealed record FileFolder(string Folder, string Directory)
{
    /// <exception cref="CtlException">The text does not have the form FOLDER=DIRECTORY.</exception>
    public static FileFolder Parse(string text)
    {
        var parts = text.Split('=', 2);
        Invocation.Require(
            parts is [{ Length: > 0 }, { Length: > 0 }],
            "--files takes a folder below the prefix and a directory, such as tls/=/run/web");
        var folder = parts[0].Trim('/');
        var directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(parts[1]));
        return new(folder.Length == 0 ? "" : folder + "/", directory);
    }

    public bool Contains(LoadedSetting setting) => setting.Name.StartsWith(Folder, StringComparison.Ordinal);

    /// <summary>Returns the content of each file by its path within the directory.</summary>
    /// <exception cref="InvalidDataException">There is no file, or a key is not a plain path.</exception>
    public Dictionary<string, byte[]> FilesOf(IEnumerable<LoadedSetting> settings)
    {
        var files = settings.Where(setting => Contains(setting) && setting.Name != Folder)
            .ToDictionary(NameOf, setting => setting.Value);
        foreach (var name in files.Keys)
        {
            for (var end = name.IndexOf('/'); end >= 0; end = name.IndexOf('/', end + 1))
            {
                if (files.ContainsKey(name[..end]))
                {
                    throw new InvalidDataException(
                        $"the key {Folder}{name[..end]} cannot be a file, because the key {Folder}{name} "
                        + "needs a directory with that name; rename one of them");
                }
            }
        }

        return files.Count > 0
            ? files
            : throw new InvalidDataException(
                $"there are no keys for --files {Folder}; the folder must be relative to --prefix");
    }

    private string NameOf(LoadedSetting setting)
    {
        var name = setting.Name[Folder.Length..];
        return FileDirectory.IsPlainPath(name)
            ? name
            : throw new InvalidDataException(
                $"the key {setting.Key} cannot be a file in {Directory}; rename the key");
    }
}
