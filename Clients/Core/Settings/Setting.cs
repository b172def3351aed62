using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Settings;

internal enum SettingKind
{
    Value,

    /// <summary>A value from a source without sections, such as the format Exact. It states nothing about
    /// the keys above and below it.</summary>
    WholeKey,
    Null,
    Map,
    List,

    /// <summary>A key or section that the source has left out on purpose.</summary>
    Skipped,
}

/// <summary>One statement of a file or a prefix.</summary>
/// <param name="Key">The name as its source spells it.</param>
/// <param name="Source">The file or prefix.</param>
internal sealed record Setting(string Key, SettingKind Kind, string Source = "")
{
    /// <summary>Null unless the setting has a value.</summary>
    public KeyValue? Row { get; init; }

    /// <summary>True for a list of keys such as Hosts__0. Such a key may as well stand for one item of an
    /// earlier list.</summary>
    public bool IsDoubtful { get; init; }

    public static Setting WholeKey(KeyValue row) =>
        new(KvText.Decode(row.Key), SettingKind.WholeKey) { Row = row };
}
