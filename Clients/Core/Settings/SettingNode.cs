namespace Kv.Client.Core.Settings;

/// <summary>One name of a <see cref="SettingTree"/>, with all its spellings.</summary>
/// <param name="first">The first setting at or below this name.</param>
/// <param name="end">Where the name ends in the key of that setting.</param>
internal sealed class SettingNode(Setting? first, int end)
{
    private Dictionary<string, SettingNode>? _children;

    public List<Setting> Settings { get; } = [];

    public ICollection<string> Names => _children?.Keys ?? (ICollection<string>)[];

    /// <summary>The whole name, as its first setting spells it.</summary>
    public string Key => first?.Key.Substring(0, end) ?? "";

    public string Source => first?.Source ?? "";

    public bool Has(SettingKind kind) => Settings.Exists(setting => setting.Kind == kind);

    public SettingNode? Find(string name) =>
        _children is not null && _children.TryGetValue(name, out var child) ? child : null;

    public void Add(Setting setting, string separator)
    {
        var node = this;
        foreach (var (name, nameEnd) in SettingName.LevelsOf(setting.Key, separator))
        {
            node._children ??= new(SettingName.Comparer);
            node = node.Find(name) ?? (node._children[name] = new(setting, nameEnd));
        }

        node.Settings.Add(setting);
    }

    /// <summary>Uses no recursion, because a stored key can have any number of levels.</summary>
    public IEnumerable<SettingNode> Descendants()
    {
        for (Queue<SettingNode> waiting = new([this]); waiting.Count > 0;)
        {
            foreach (var child in waiting.Dequeue()._children?.Values ?? Enumerable.Empty<SettingNode>())
            {
                yield return child;
                waiting.Enqueue(child);
            }
        }
    }

    public IEnumerable<Setting> Content() => Descendants().SelectMany(node => node.Settings);
}
