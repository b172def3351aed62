namespace Kv.Client.Core.Settings;

/// <summary>The settings of a file or a prefix, or of several combined. Names that differ only in their
/// spelling share a node, but stay separate settings. A tree never changes.</summary>
/// <param name="separator">Joins the names of a key in its source.</param>
internal sealed class SettingTree(IEnumerable<Setting> settings, string separator = "/")
{
    public List<Setting> Settings { get; } = [.. settings];

    public string Separator => separator;

    private SettingNode Root => field ??= Build();

    /// <summary>Lays another tree over this one. Maps are merged. A value, a list or a null replaces
    /// everything at and below its name. A map replaces a value, and also a list unless it sets items by
    /// their numbers.</summary>
    /// <param name="replacing">Called for each setting of this tree that the result lacks.</param>
    /// <exception cref="InvalidDataException">The trees spell a setting differently.</exception>
    public SettingTree Overlay(SettingTree later, Action<Replacement> replacing)
    {
        var endedLists = new SettingTree(
            from list in Settings
            where list.Kind == SettingKind.List
            let found = later.FindReplacement(list)
            where found is not null
            select list with { Source = found.Later.Source },
            separator);
        List<Setting> kept = [];
        foreach (var setting in Settings)
        {
            var replacement = later.FindReplacement(setting) ?? endedLists.FindReplacement(setting);
            if (replacement is null)
            {
                kept.Add(setting);
            }
            else if (replacement.IsSpelledAlike)
            {
                replacing(replacement);
            }
            else
            {
                throw new InvalidDataException(replacement.DescribeSpelling());
            }
        }

        return new(kept.Concat(later.Settings), separator);
    }

    /// <summary>Returns the setting that <see cref="Overlay"/> would put in the place of a stored
    /// key.</summary>
    public Replacement? FindReplacement(string key) => FindReplacement(new Setting(key, SettingKind.Value));

    /// <summary>Adds the lists that the keys of a prefix imply, because keys cannot declare one.</summary>
    public SettingTree WithLists() => new(
        Root.Descendants()
            .Where(node => node.Names.Count > 0 && SettingName.AreItems(node.Names))
            .Select(node => new Setting(node.Key, SettingKind.List, node.Source)
            {
                IsDoubtful = !node.Content().All(item => IsBelow(item.Key, node.Key)),
            })
            .Concat(Settings),
        separator);

    /// <summary>Returns the outermost list of which a key is an item, or a part of an item.</summary>
    public string? ListOf(string key) => Steps(key)
        .Where(step => SettingName.IsItem(step.Name))
        .SelectMany(step => step.Section.Settings)
        .FirstOrDefault(one => one.Kind == SettingKind.List && IsBelow(key, one.Key))?.Key;

    /// <summary>Whether the tree states that a key does not exist: the key or its section is null, or its
    /// list has no such item.</summary>
    public bool RulesOut(string key) => Steps(key).Any(step => step.Node is { } node
        ? node.Names.Count == 0 && node.Settings.TrueForAll(one => one.Kind == SettingKind.Null)
        : step.Section.Has(SettingKind.List) && SettingName.IsItem(step.Name));

    /// <summary>Whether a key belongs to a file or subfolder that was not read.</summary>
    public bool IsSkipped(string key) => Steps(key)
        .SelectMany(step => step.Node?.Settings ?? [])
        .Any(one => one.Kind == SettingKind.Skipped && (one.Key == key || IsBelow(key, one.Key)));

    /// <summary>Returns the beginning of a key up to the first separator after a name that the tree lacks.
    /// The tree treats all keys with that beginning alike.</summary>
    public string? UnknownSectionOf(string key)
    {
        var last = Steps(key).Last();
        var end = key.IndexOf(separator, last.End, StringComparison.Ordinal);
        return last.Node is null && end >= 0 ? key.Substring(0, end + separator.Length) : null;
    }

    private Replacement? FindReplacement(Setting earlier)
    {
        Replacement? first = null;
        foreach (var (later, place) in earlier.Kind == SettingKind.Skipped ? [] : Contradicting(earlier))
        {
            var isAlike = place switch
            {
                Place.Same => earlier.Key == later.Key,
                Place.Below => IsBelow(earlier.Key, later.Key) && !later.IsDoubtful,
                _ => IsBelow(later.Key, earlier.Key),
            };
            if (isAlike)
            {
                return new(earlier, later, place, IsSpelledAlike: true);
            }

            first ??= new(earlier, later, place, IsSpelledAlike: false);
        }

        return first;
    }

    /// <summary>Returns the settings that leave no room for an earlier one. An equal key comes first, and
    /// then the outermost section.</summary>
    private IEnumerable<(Setting Later, Place Place)> Contradicting(Setting earlier)
    {
        var steps = Steps(earlier.Key).ToList();
        var own = steps[steps.Count - 1].Node;
        var keepsList = earlier.Kind == SettingKind.List && own?.Names.Any(SettingName.IsItem) == true;
        var isValue = earlier.Kind is not (SettingKind.Map or SettingKind.List);
        var same = (own?.Settings ?? []).FindAll(later => later.Kind switch
        {
            SettingKind.Skipped => false,
            SettingKind.WholeKey => isValue,
            SettingKind.Map => !keepsList,
            _ => true,
        });
        var around = steps.SelectMany(step => step.Section.Settings)
            .Where(later => later.Kind is SettingKind.Value or SettingKind.Null or SettingKind.List);
        var content = own is null || keepsList || earlier.Kind == SettingKind.Map ? [] : own.Content();
        return same.Where(later => later.Key == earlier.Key && later.Kind == earlier.Kind)
            .Select(later => (later, Place.Same))
            .Concat(around.Select(later => (later, Place.Below)))
            .Concat(same.Select(later => (later, Place.Same)))
            .Concat(content
                .Where(later => later.Kind is not (SettingKind.Skipped or SettingKind.WholeKey))
                .Select(later => (later, Place.Above)));
    }

    /// <summary>Follows a key through the tree, up to and including the first name that the tree
    /// lacks.</summary>
    private IEnumerable<(SettingNode Section, string Name, int End, SettingNode? Node)> Steps(string key)
    {
        var section = Root;
        foreach (var (name, end) in SettingName.LevelsOf(key, separator))
        {
            var node = section.Find(name);
            yield return (section, name, end, node);
            if (node is null)
            {
                yield break;
            }

            section = node;
        }
    }

    private bool IsBelow(string key, string section) =>
        key.StartsWith(section + separator, StringComparison.Ordinal);

    private SettingNode Build()
    {
        var root = new SettingNode(null, 0);
        Settings.ForEach(setting => root.Add(setting, separator));
        return root;
    }
}
