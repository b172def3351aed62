using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Settings;

/// <summary>Combines the keys of several prefixes, for kvctl exec and for .NET's configuration.</summary>
internal static class PrefixLayers
{
    /// <summary>Returns the values that count. The key of each is without its prefix, which is its source. A
    /// later prefix wins.</summary>
    /// <exception cref="InvalidDataException">The prefixes cannot be combined.</exception>
    public static List<Setting> Combine(IReadOnlyList<(string Prefix, List<KeyValue> Rows)> layers)
    {
        var trees = layers.Select(
            layer => new SettingTree(layer.Rows.Select(row => SettingOf(row, layer.Prefix))));
        if (layers.Count > 1)
        {
            trees = trees.Select(tree => tree.WithLists());
        }

        var combined = trees.Aggregate(
            (earlier, later) => earlier.Overlay(later, replacement => RequireSameKind(replacement, later)));
        return combined.Settings.FindAll(setting => setting.Row is not null);
    }

    private static Setting SettingOf(KeyValue row, string prefix) =>
        new(KvText.Decode(row.Key).Substring(prefix.Length), SettingKind.Value, prefix) { Row = row };

    /// <summary>The author of a file writes a value over a section on purpose. Two prefixes often have
    /// different authors, and one new key would silently take a whole section from a program.</summary>
    private static void RequireSameKind(Replacement replacement, SettingTree later)
    {
        var isSameKind =
            replacement.Place == Place.Same && replacement.Earlier.Kind == replacement.Later.Kind;
        if (!isSameKind && later.ListOf(replacement.Earlier.Key) is null)
        {
            throw new InvalidDataException(
                $"{replacement.Subjects} disagree on whether a setting is a value, a list or a section. "
                + "Remove one of them, or combine their files below one prefix with Sync-KvKey.");
        }
    }
}
