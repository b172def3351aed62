using System.Collections.Generic;
using System.IO;
using System.Linq;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>The entries of one file or folder of keys, with their full keys.</summary>
internal sealed record KeyLayer(
    string Path, List<FileEntry> Entries, bool IsExact = false, long Revision = 0);

/// <summary>Combines files in their order.</summary>
internal sealed class KeyLayers(string separator)
{
    public SettingTree Tree { get; private set; } = new([], separator);

    public List<(string Path, long Revision)> Files { get; } = [];

    /// <summary>The resulting values by their keys. Read this after all files have been added.</summary>
    public Dictionary<string, Setting> Values => field ??= Tree.Settings
        .Where(static setting => setting.Row is not null)
        .GroupBy(static setting => setting.Key)
        .ToDictionary(static same => same.Key, static same => same.Last());

    /// <summary>Adds files that have no order among themselves, such as the matches of a wildcard.</summary>
    /// <exception cref="Errors.KvValueException">Files disagree, or are ambiguous.</exception>
    public void Add(List<KeyLayer> files)
    {
        try
        {
            var trees = files.ConvertAll(TreeOf);
            RequireAgreement(trees);
            RequireAgreement(Enumerable.Reverse(trees));
            foreach (var (file, tree) in files.Zip(trees, static (file, tree) => (file, tree)))
            {
                var blanks = file.Entries.Where(static entry => entry.Kind == EntryKind.Blank)
                    .ToLookup(static entry => entry.Key);
                Tree = Tree.Overlay(tree, replacement => RequireNoBlankOverSection(replacement, blanks));
                Files.Add((file.Path, file.Revision));
            }
        }
        catch (InvalidDataException problem)
        {
            throw KeyFile.Invalid(problem.Message);
        }
    }

    /// <summary>The resulting keys in the store's order.</summary>
    public List<KeyValue> Rows() =>
        [.. Values.Values.Select(static value => value.Row!).OrderBy(static row => row.Key, KeyBytes.Order)];

    private static SettingKind KindOf(FileEntry entry, KeyLayer file) => entry.Kind switch
    {
        EntryKind.Map => SettingKind.Map,
        EntryKind.List => SettingKind.List,
        EntryKind.Null or EntryKind.Blank => SettingKind.Null,
        EntryKind.Skipped => SettingKind.Skipped,
        _ when file.IsExact => SettingKind.WholeKey,
        _ => SettingKind.Value,
    };

    private static void RequireSameValue(Replacement replacement)
    {
        var (earlier, later, place, _) = replacement;
        var isSame = place == Place.Same && later.Row?.Value.SequenceEqual(earlier.Row?.Value ?? []) == true;
        if (earlier.Row is not null && !isSame)
        {
            throw new InvalidDataException(
                $"{earlier.Source} and {later.Source} disagree about '{earlier.Key}', and a wildcard or a "
                + "pipeline defines no order. List the files in -Path, with the file that should win last.");
        }
    }

    private void RequireAgreement(IEnumerable<SettingTree> files) => _ = files.Aggregate(
        new SettingTree([], separator), static (earlier, later) => earlier.Overlay(later, RequireSameValue));

    private SettingTree TreeOf(KeyLayer file) => new(
        file.Entries.Select(entry => new Setting(entry.Key, KindOf(entry, file), file.Path)
        {
            Row = entry.Value is null ? null : FileEntry.Row(entry.Key, entry.Value),
        }),
        separator);

    /// <summary>A section whose entries are all commented out is a null for YAML, but its author rarely means
    /// to remove the entries of earlier files.</summary>
    private void RequireNoBlankOverSection(Replacement replacement, ILookup<string, FileEntry> blanks)
    {
        if (replacement is { Place: Place.Below, Earlier: { Row: not null } earlier, Later: var later }
            && blanks[later.Key].FirstOrDefault() is { } blank)
        {
            var conflict = Tree.Settings.Exists(one => one.Kind == SettingKind.List && one.Key == blank.Key)
                ? $"is a list in {earlier.Source}. Write [] to remove its items, or delete the line to keep "
                    + "them."
                : $"is a map in {earlier.Source}. Write null to remove the entries of that map, or {{}} to "
                    + "keep them.";
            throw new InvalidDataException(
                $"{later.Source}, line {blank.Line}: '{blank.Key}' has no value, but {conflict}");
        }
    }
}
