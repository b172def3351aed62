using Kv.Client.Settings;

namespace Kv.Ctl.Exec;

/// <summary>What a program gets from one revision of its settings.</summary>
/// <param name="Files">The files for each --files flag.</param>
internal sealed record ProgramInput(
    LoadedSettings Settings, Dictionary<string, string> Variables, List<Dictionary<string, byte[]>> Files)
{
    /// <exception cref="InvalidDataException">A prefix has no keys, or a key cannot be passed on.</exception>
    public static ProgramInput Of(LoadedSettings settings, KeyVariables variables, FileFolder[] folders)
    {
        if (settings.EmptyPrefix is { } empty)
        {
            throw new InvalidDataException($"there are no keys below {empty}");
        }

        List<Dictionary<string, byte[]>> files =
            [.. folders.Select(folder => folder.FilesOf(settings.Items))];
        var others = settings.Items.Where(item => !Array.Exists(folders, folder => folder.Contains(item)));
        return new(settings, variables.Of(others), files);
    }

    public IEnumerable<string> Secrets => Settings.Items
        .Where(item => item.IsSecret).Select(item => KvText.Decode(item.Value)).Where(KvText.IsText);

    public bool HasSameVariables(ProgramInput other) => Variables.Count == other.Variables.Count
        && Variables.All(one => other.Variables.GetValueOrDefault(one.Key) == one.Value);

    public bool HasSameFiles(ProgramInput other) => Files.Zip(other.Files).All(
        pair => pair.First.Count == pair.Second.Count && pair.First.All(
            file => pair.Second.TryGetValue(file.Key, out var content) && content.SequenceEqual(file.Value)));
}
