using System.Collections.Generic;
using System.Linq;

namespace Kv.Common.Yaml;

internal abstract record YamlValue(long Line)
{
    /// <summary>Whether the value has an anchor (&amp;name) that aliases can refer to.</summary>
    public bool IsAnchor { get; init; }

    /// <summary>The full name of the value's tag; null if it has none.</summary>
    public string? Tag { get; init; }
}

/// <summary>A string, number or boolean as written.</summary>
/// <param name="IsPlain">Whether the value is written without quotes.</param>
internal sealed record YamlScalar(long Line, string Text, bool IsPlain) : YamlValue(Line)
{
    public bool IsNull => Tag == YamlReader.StandardTags + "null"
        || (Tag is null && IsPlain && Text is "" or "~" or "null" or "Null" or "NULL");
}

internal sealed record YamlList(long Line, IReadOnlyList<YamlValue> Items) : YamlValue(Line);

/// <summary>Keys and values in their original order. Keys may occur more than once.</summary>
internal sealed record YamlMap(long Line, IReadOnlyList<(YamlScalar Key, YamlValue Value)> Entries)
    : YamlValue(Line)
{
    /// <summary>Returns the last value of a key; null if there is none.</summary>
    public YamlValue? Find(string key) => Entries.LastOrDefault(entry => entry.Key.Text == key).Value;
}
